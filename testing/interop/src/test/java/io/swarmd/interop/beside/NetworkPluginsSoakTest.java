package io.swarmd.interop.beside;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Services use a third-party network driver with local scope; one with global scope is refused (docs/services/plugins.md). */
@Tag("soak")
@Needs({"docker-registry", "curl"})
@Timeout(900)
class NetworkPluginsSoakTest {

  private static final String CONFIG = """
      {"description": "Bridges", "entrypoint": ["/usr/bin/python3", "/driver.py", "%s"], "network": {"type": "host"},
       "linux": {"capabilities": ["CAP_NET_ADMIN"]}, "interface": {"types": ["docker.networkdriver/1.0"], "socket": "net.sock"}}
      """;
  /** Connects the containers of each network to a bridge. */
  private static final String DRIVER = """
      import http.server, json, socketserver, subprocess, sys
      def ip(line):
          subprocess.run(['/usr/bin/ip', *line.split()], check=True)
      def answer(method, asked):
          bridge, link = 'nb' + asked.get('NetworkID', '')[:9], asked.get('EndpointID', '')[:9]
          if method == 'GetCapabilities':
              return {'Scope': sys.argv[1]}
          if method == 'CreateNetwork':
              ip(f'link add {bridge} up type bridge')
          if method == 'DeleteNetwork':
              ip(f'link delete {bridge}')
          if method == 'Join':
              ip(f'link add h{link} up master {bridge} type veth peer name c{link}')
              return {'InterfaceName': {'SrcName': 'c' + link, 'DstPrefix': 'third'}}
          return {}
      class Driver(http.server.BaseHTTPRequestHandler):
          def do_POST(self):
              asked = json.loads(self.rfile.read(int(self.headers.get('Content-Length', 0))) or '{}') or {}
              reply = json.dumps(answer(self.path.split('.')[-1], asked))
              self.send_response(200)
              self.end_headers()
              self.wfile.write(reply.encode())
          def log_message(self, *_):
              pass
      socketserver.ThreadingUnixStreamServer('/run/docker/plugins/net.sock', Driver).serve_forever()
      """;

  private PluginRegistry cluster;
  private Swarmd manager;

  @Test
  void onlyLocalScopeIsAccepted() throws IOException {
    Machine.needPrograms();
    try (PluginRegistry started = new PluginRegistry()) {
      cluster = started;
      manager = cluster.manager();
      Path plugin = cluster.pluginWith("driver", "ip");
      Files.writeString(plugin.resolve("rootfs/driver.py"), DRIVER);
      manager.machine().run("bash", "-c",
          "export DOCKER_HOST=$0; docker export $(docker create $1 sh) | tar -x --skip-old-files -C $2",
          manager.dockerHost(), PythonImage.NAME, plugin.resolve("rootfs").toString()).orFail();
      aGlobalDriverIsRefused(cluster.push("mesh:1", plugin, CONFIG.formatted("global")));
      servicesUseALocalDriver(cluster.push("bridges:1", plugin, CONFIG.formatted("local")));
    }
  }

  private void aGlobalDriverIsRefused(String driver) {
    manager.docker("plugin", "install", "--grant-all-permissions", driver).orFail();
    String error = driver + " has global scope, which is not supported in swarm mode by swarmd";
    assertThat(manager.docker("network", "create", "-d", driver, "wide").text()).contains(error, "Use the overlay driver");
    assertThat(manager.docker("network", "create", "-d", driver, "--scope", "swarm", "wide").text()).contains(error);
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(
        cluster.swarm().swarmctl().run("network", "create", "--name", "wide", "--driver", driver).text()).contains(error));
    assertThat(manager.docker("network", "ls").orFail()).doesNotContain("wide", "probe");
  }

  private void servicesUseALocalDriver(String driver) throws IOException {
    assertThat(manager.docker("network", "create", "-d", driver, "--scope", "swarm", "near").text()).contains("not found");
    manager.docker("plugin", "install", "--grant-all-permissions", driver).orFail();
    manager.docker("network", "create", "-d", driver, "--scope", "swarm", "near").orFail();
    manager.docker("service", "create", "-d", "--no-resolve-image", "--name", "app", "--mode", "global", "--network", "near",
        "--stop-grace-period", "0s", PythonImage.NAME, "sleep", "10000").orFail();
    await().atMost(Swarm.PATIENCE).until(() -> cluster.swarm().running("app").size() == 1);
    await().atMost(Swarm.PATIENCE).untilAsserted(
        () -> assertThat(manager.docker("service", "ps", "--no-trunc", "app").orFail()).contains("missing plugin"));

    for (Engine engine : cluster.engines().subList(1, 3)) {
      engine.docker("plugin", "install", "--grant-all-permissions", driver).orFail();
    }
    cluster.swarm().awaitRunning("app", 3);
    for (Engine engine : cluster.engines()) {
      assertThat(engine.in(engine.container("app").orElseThrow(), "cat /proc/net/dev").orFail()).contains("third0");
    }

    // A new leader accepts the network, and a stack may define one.
    manager.stop();
    manager.start();
    Path file = Files.writeString(cluster.directory().resolve("compose.yaml"), """
        services:
          web: {image: "%s", command: sleep 10000, stop_grace_period: 0s, networks: [own, near]}
        networks:
          own: {driver: "%s"}
          near: {external: true}
        """.formatted(PythonImage.NAME, driver));
    await().atMost(Swarm.PATIENCE).until(() -> manager.docker("node", "ls").succeeded());
    cluster.swarm().swarmctl().shows("stack", "deploy", "-d", "-c", file.toString(), "shop");
    cluster.swarm().awaitRunning("shop_web", 1);

    manager.docker("service", "rm", "app", "shop_web").orFail();
    await("the nodes remove their networks").atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(cluster.engines())
        .allSatisfy(engine -> assertThat(engine.docker("network", "ls").orFail()).doesNotContain("near", "shop_own")));
  }
}
