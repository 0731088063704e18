package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A secret driver that is a managed plug-in of the manager's Engine (docs/reference/dispatch/sessions-and-assignments.md, 2.3.2).
 */
@Tag("soak")
@Timeout(600)
class SecretPluginSoakTest {

  private static final String PLUGIN = "acme/vault";
  private static final String CONFIG = """
      {"description": "A value for each task", "entrypoint": ["/usr/bin/python3", "/driver.py"], "network": {"type": "host"},
       "interface": {"types": ["docker.secretprovider/1.0"], "socket": "vault.sock"}}
      """;
  private static final String DRIVER = """
      import base64, http.server, json, socketserver
      class Driver(http.server.BaseHTTPRequestHandler):
          def do_POST(self):
              asked = json.loads(self.rfile.read(int(self.headers['Content-Length'])))
              value = asked['SecretLabels']['path'] + ' for ' + asked['TaskID']
              self.send_response(200)
              self.end_headers()
              self.wfile.write(json.dumps({'Value': base64.b64encode(value.encode()).decode(), 'DoNotReuse': True}).encode())
          def log_message(self, *_):
              pass
      socketserver.ThreadingUnixStreamServer('/run/docker/plugins/vault.sock', Driver).serve_forever()
      """;

  @Test
  void eachTaskGetsItsOwnValueWhileThePluginIsEnabled() throws IOException {
    Machine.needPrograms();
    try (MachineSwarm machines = MachineSwarm.builder().managers(1).workers(1).executor(TaskExecutor.containers()).start()) {
      Swarmd manager = machines.leader();
      Swarm swarm = machines.swarm();
      install(manager, machines.directory().resolve("plugin"));
      String[] create = {"secret", "create", "--driver", PLUGIN, "--label", "path=shop/db", "password"};
      assertThat(manager.docker(create).text()).contains("plugin \"" + PLUGIN + "\" not found");

      manager.docker("plugin", "enable", PLUGIN).orFail();
      manager.docker(create).orFail();
      manager.docker("service", "create", "-d", "--no-resolve-image", "--name", "web", "--replicas", "3", "--secret", "password",
          "--label", "swarmd.secret-env=PASSWORD=password", "--stop-grace-period", "0s", "--restart-delay", "1s",
          PythonImage.NAME, "sleep", "10000").orFail();
      List<Task> first = checkValues(swarm, 3);
      assertThat(swarm.swarmctl().shows("service", "run", "web", "--", "bash", "-c", "echo $PASSWORD")).contains("shop/db for ");

      manager.docker("plugin", "disable", PLUGIN).orFail();
      manager.docker("service", "scale", "-d", "web=4").orFail();
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(manager.docker("service", "ps", "--no-trunc", "web").orFail())
          .contains("there is no secret driver"));
      manager.docker("plugin", "enable", PLUGIN).orFail();
      assertThat(checkValues(swarm, 4)).extracting(Task::getId).containsAll(first.stream().map(Task::getId).toList());
      for (Swarmd node : machines.nodes()) {
        assertThat(Files.readString(node.log())).doesNotContain("shop/db for");
      }
    }
  }

  private static void install(Swarmd node, Path directory) throws IOException {
    Path root = Files.createDirectories(directory.resolve("rootfs"));
    Files.writeString(directory.resolve("config.json"), CONFIG);
    Files.writeString(root.resolve("driver.py"), DRIVER);
    node.machine().run("bash", "-c", "export DOCKER_HOST=$0; docker export $(docker create $1 sh) | tar -x -C $2",
        node.dockerHost(), PythonImage.NAME, root.toString()).orFail();
    node.docker("plugin", "create", PLUGIN, directory.toString()).orFail();
  }

  private static List<Task> checkValues(Swarm swarm, int count) {
    List<Task> tasks = swarm.awaitRunning("web", count);
    for (Task task : tasks) {
      assertThat(swarm.swarmctl().shows("task", "exec", task.getId(), "bash", "-c", "echo $PASSWORD; cat /run/secrets/password")
          .lines()).containsExactly("shop/db for " + task.getId(), "shop/db for " + task.getId());
    }
    return tasks;
  }
}
