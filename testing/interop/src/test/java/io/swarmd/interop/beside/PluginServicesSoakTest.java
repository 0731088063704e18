package io.swarmd.interop.beside;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A plugin service installs rclone's volume plugin on swarmd's nodes and on a stock Engine (docs/services/plugins.md). */
@Tag("soak")
@Needs({"docker-registry", "rclone", "fusermount3", "curl"})
@Timeout(900)
class PluginServicesSoakTest {

  private static final String CONFIG = """
      {"description": "%s", "entrypoint": ["/usr/bin/rclone", "serve", "docker", "--base-dir", "/mnt"],
       "interface": {"types": ["docker.volumedriver/1.0"], "socket": "rclone.sock"}, "propagatedMount": "/mnt",
       "linux": {"capabilities": ["CAP_SYS_ADMIN"], "devices": [{"path": "/dev/fuse"}]},
       "mounts": [{"source": "%s", "destination": "/data", "type": "bind", "options": ["rbind"]}],
       "env": [{"name": "RCLONE_VERBOSE", "value": "0", "settable": ["value"]}, {"name": "HOME", "value": "/mnt/.home"}]}
      """;

  private PluginRegistry cluster;
  private Path data;
  private String first;
  private String second;
  private List<Engine> own;

  @Test
  void aVolumePluginIsInstalledChangedAndRemoved() throws IOException {
    Machine.needPrograms();
    try (PluginRegistry started = new PluginRegistry()) {
      cluster = started;
      own = cluster.engines().subList(0, 2);
      data = Files.createDirectories(cluster.directory().resolve("data"));
      Path plugin = cluster.pluginWith("rclone", "rclone", "fusermount", "fusermount3");
      first = cluster.push("rclone:1", plugin, CONFIG.formatted("first", data));
      second = cluster.push("rclone:2", plugin, CONFIG.formatted("second", data));

      failuresAppearInTheTasks();
      aPluginInstalledByHandIsLeftAlone();
      itIsInstalledEverywhere();
      itIsUpgradedAndConfigured();
      aFailedUpdateLeavesItEnabled();
      itIsEnabledAgainAfterAChangeByHand();
      itsVolumesOutliveTasksAndDaemons();
      aPluginThatDockerInstalledIsAdopted();
      itIsRemovedUnlessInUse();
    }
  }

  /** The manual's request does not grant the mount that this build of the plugin needs. */
  private void failuresAppearInTheTasks() throws IOException {
    String request = Files.readString(Checkout.file("docs/services/plugins.md")).split("```")[1];
    cluster.manager().machine().run("sh", "-c", request.replace("registry.example.com/rclone:1", first)
        .replace("/run/swarmd-docker.sock", cluster.managerSocket())).orFail();
    awaitError("m2", "requests these privileges: mount [\"" + data + "\"], device [\"/dev/fuse\"]");
    awaitError("stock", "incorrect privileges");
    cluster.manager().docker("service", "rm", "files").orFail();
  }

  private void aPluginInstalledByHandIsLeftAlone() {
    Engine worker = cluster.engineOf(cluster.worker());
    worker.docker("plugin", "install", "--grant-all-permissions", "--disable", "--alias", "files", first).orFail();
    String before = worker.docker("plugin", "inspect", "files").orFail();
    apply(second, "");
    awaitError("m2", "plugin already exists: files");
    await().atMost(Swarm.PATIENCE).until(() -> cluster.swarm().running("files").size() == 2);
    cluster.manager().docker("service", "rm", "files").orFail();
    awaitPlugins(List.of(own.getFirst(), cluster.stock()), "");
    assertThat(worker.docker("plugin", "inspect", "files").orFail()).isEqualTo(before);
    worker.docker("plugin", "rm", "files").orFail();
  }

  private void itIsInstalledEverywhere() {
    apply(first, "'RCLONE_VERBOSE=1','RCLONE_TRANSFERS=2','ignored'");
    cluster.swarm().awaitRunning("files", 3);
    awaitPlugins(cluster.engines(), "files:latest first true");
    for (Engine engine : cluster.engines()) {
      assertThat(show(engine, "{{.PluginReference}} {{.Settings.Env}}"))
          .contains(first, "RCLONE_VERBOSE=1", "RCLONE_TRANSFERS=2", "HOME=/mnt/.home").doesNotContain("ignored");
    }
    assertThat(cluster.swarm().swarmctl().shows("service", "ls")).contains("files", first);
    assertThat(cluster.swarm().swarmctl().shows("service", "inspect", "files")).contains(first);
    assertThat(cluster.swarm().swarmctl().shows("service", "ps", "files")).contains("stock");
  }

  /** Docker applies variables only when it installs a plugin. */
  private void itIsUpgradedAndConfigured() {
    List<String> ids = ids();
    apply(second, "'RCLONE_TRANSFERS=2'");
    awaitPlugins(cluster.engines(), "files:latest second true");
    own.forEach(engine -> assertThat(show(engine, "{{.Settings.Env}}")).contains("RCLONE_VERBOSE=0", "RCLONE_TRANSFERS=2"));
    cluster.manager().docker("service", "rollback", "-d", "files").orFail();
    awaitPlugins(cluster.engines(), "files:latest first true");
    own.forEach(engine -> assertThat(show(engine, "{{.Settings.Env}}")).contains("RCLONE_VERBOSE=1"));
    cluster.apply("files", spec(first, "").replace("'name':'files'", "'name':'files','disabled':true"));
    awaitPlugins(cluster.engines(), "files:latest first false");
    apply(first, "");
    awaitPlugins(cluster.engines(), "files:latest first true");
    assertThat(ids()).isEqualTo(ids);
  }

  private void aFailedUpdateLeavesItEnabled() {
    apply(cluster.remote("rclone:missing"), "");
    awaitError("m2", "missing");
    assertThat(cluster.swarm().tasks("files")).noneMatch(task -> task.getStatus().getErr().contains("privileges"));
    awaitPlugins(own, "files:latest first true");
    apply(second, "'RCLONE_TRANSFERS=3'");
    awaitError("m2", "variable RCLONE_TRANSFERS of plugin files:latest is not settable");
    assertThat(show(own.getLast(), "{{.Config.Description}} {{.Enabled}}")).isEqualTo("first true");
    apply(first, "");
    awaitPlugins(cluster.engines(), "files:latest first true");
    awaitUpdate();
  }

  private void itIsEnabledAgainAfterAChangeByHand() {
    own.getLast().docker("plugin", "disable", "files").orFail();
    awaitError("m2", "plugin disabled");
    awaitPlugins(own, "files:latest first true");
    cluster.swarm().awaitRunning("files", 3);
    own.getLast().docker("plugin", "rm", "--force", "files").orFail();
    awaitPlugins(own, "files:latest first true");
    cluster.swarm().awaitRunning("files", 3);
  }

  private void itsVolumesOutliveTasksAndDaemons() {
    cluster.manager().docker("service", "create", "-d", "--no-resolve-image", "--name", "writer", "--mode", "global",
        "--stop-grace-period", "0s", "--hostname", "{{.Node.Hostname}}", "--mount",
        "type=volume,src=shared,dst=/shared,volume-driver=files,volume-opt=remote=/data,volume-nocopy=true", PythonImage.NAME,
        "bash", "-c", "echo written > /shared/$HOSTNAME; sleep 10000").orFail();
    await("each node writes through the plugin").atMost(Swarm.PATIENCE).untilAsserted(
        () -> List.of("m1", "m2", "stock").forEach(node -> assertThat(data.resolve(node)).hasContent("written")));

    cluster.worker().stop();
    cluster.worker().start();
    // The docker CLI crashes on a service without a container.
    cluster.swarm().swarmctl().shows("service", "update", "--force", "files");
    awaitUpdate();
    // A restart of the plugin would have broken the mount.
    for (Engine engine : own) {
      assertThat(engine.in(engine.container("writer").orElseThrow(), "cat /shared/$HOSTNAME").orFail()).contains("written");
    }
  }

  private void aPluginThatDockerInstalledIsAdopted() throws IOException {
    List<String> ids = ids();
    try (Swarmd successor = replaceStockNode("successor")) {
      String nodeId = cluster.swarm().awaitReady("successor").getId();
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(cluster.swarm().running("files"))
          .extracting(Task::getNodeId).contains(nodeId));
      assertThat(ids()).isEqualTo(ids);
      successor.docker("swarm", "leave").orFail();
    }
  }

  /** The stock Engine is killed, as it would remove its plugins otherwise. Then swarmd joins with it. */
  private Swarmd replaceStockNode(String name) throws IOException {
    Engine stock = cluster.stock();
    String address = cluster.swarm().awaitReady("stock").getStatus().getAddr();
    stock.kill();
    Path state = stock.certificates().getParent();
    Files.move(state, state.resolveSibling("swarm.before"));
    stock.start();
    Path directory = cluster.directory().resolve(name);
    Swarmd node = new Swarmd(stock.machine(), address, directory, "--executor", "docker", "--engine-addr", stock.address(),
        "--hostname", name, "--listen-engine-api", "unix://" + directory.resolve("docker.sock"));
    node.enter("join", "--token", cluster.swarm().tokens().getWorker(), cluster.manager().address());
    return node;
  }

  private void itIsRemovedUnlessInUse() {
    Engine keeping = own.getFirst();
    Engine worker = own.getLast();
    cluster.manager().docker("service", "rm", "writer").orFail();
    await().atMost(Swarm.PATIENCE).until(() -> worker.docker("volume", "rm", "shared").succeeded());
    cluster.worker().stop();
    cluster.manager().docker("service", "rm", "files").orFail();
    cluster.worker().start();
    awaitPlugins(List.of(worker), "");
    await().atMost(Swarm.PATIENCE).until(() -> Files.readString(cluster.manager().log()).contains("files stays installed"));
    assertThat(keeping.docker("run", "--rm", "-v", "shared:/shared", PythonImage.NAME, "cat", "/shared/m1").orFail())
        .contains("written");
  }

  private void apply(String remote, String variables) {
    cluster.apply("files", spec(remote, variables));
  }

  private String spec(String remote, String variables) {
    String privileges = "[{'name':'mount','value':['" + data + "']},{'name':'device','value':['/dev/fuse']},"
        + "{'name':'capabilities','value':['CAP_SYS_ADMIN']}]";
    return "{'name':'files','remote':'" + remote + "','env':[" + variables + "],'privileges':" + privileges + "}";
  }

  private static String show(Engine engine, String format) {
    return engine.docker("plugin", "inspect", "-f", format, "files").orFail().strip();
  }

  private List<String> ids() {
    return cluster.engines().stream().map(engine -> show(engine, "{{.ID}}")).toList();
  }

  private void awaitPlugins(List<Engine> engines, String expected) {
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(engines).allSatisfy(engine -> assertThat(
        engine.docker("plugin", "ls", "--format", "{{.Name}} {{.Description}} {{.Enabled}}").orFail().strip())
        .isEqualTo(expected)));
  }

  private void awaitUpdate() {
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> {
      Service service = cluster.swarm().service("files").orElseThrow();
      assertThat(cluster.swarm().running("files")).hasSize(3)
          .allMatch(task -> task.getSpec().equals(service.getSpec().getTask()));
    });
  }

  private void awaitError(String node, String error) {
    String nodeId = cluster.swarm().awaitReady(node).getId();
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(cluster.swarm().tasks("files"))
        .filteredOn(task -> task.getNodeId().equals(nodeId)).extracting(task -> task.getStatus().getErr())
        .anySatisfy(reported -> assertThat(reported).contains(error)));
  }
}
