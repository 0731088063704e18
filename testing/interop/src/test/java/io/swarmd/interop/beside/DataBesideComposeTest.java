package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs each way to mount data with Compose on one machine, and with swarmd on two that have separate disks. */
@Tag("soak")
@Timeout(1200)
@Needs({Tools.ROOT, "ip", "nsenter", "dockerd", "docker", "docker-compose"})
class DataBesideComposeTest {

  private final List<Server> servers = new ArrayList<>();
  private Folder directory;
  private Lan lan;
  private TestRegistry registry;
  private Server compose;
  private Server manager;
  private Server worker;

  @BeforeEach
  void startMachines() throws IOException {
    directory = Folder.create();
    lan = new Lan(directory.path());
    Machine hub = lan.machine("registry");
    registry = TestRegistry.start(hub, lan.address(hub), directory.path().resolve("registry"));
    compose = new Server("compose");
    manager = new Server("m1");
    worker = new Server("w1");
    manager.swarmd.enter("init");
    manager.swarmd.swarm().awaitReady("m1");
    worker.swarmd.enter("join", "--token", manager.swarmd.swarm().tokens().getWorker(), manager.swarmd.address());
    manager.swarmd.swarm().awaitReady("w1");
    String image = registry.name() + "/declared:1";
    compose.engine.docker(EngineImage.archive(), "import", "--change", "VOLUME /data", "-", image).orFail();
    await("the registry answers").atMost(Swarm.PATIENCE).until(() -> compose.engine.docker("push", image).succeeded());
  }

  @AfterEach
  void stopMachines() throws IOException {
    servers.forEach(Server::powerOff);
    lan.close();
    directory.close();
  }

  @Test
  void dataIsTheSameAfterAnUpdateAndAReboot() {
    servers.forEach(server -> server.shell("mkdir -p existing bound").orFail());
    List.of(compose, worker).forEach(server -> server.shell("echo v0 | tee existing/log bound/log file").orFail());
    assertThat(deploy(1, "--dry-run")).contains("Would keep directory " + disk() + "/existing on w1", "Would pull ")
        .doesNotContain("Would not pin", "are unknown");

    up(1);
    List.of(compose, manager).forEach(server -> server.shell("echo challenge > shop/www/log").orFail());
    assertData("v1");
    assertThat(deploy(1, "--dry-run")).contains("Nothing would change");
    up(2);
    assertData("v1 v2");

    servers.forEach(Server::powerOff);
    servers.forEach(server -> server.boot(lan.restart(server.machine)));
    assertData("v1 v2");
    assertTaskWaitsForItsDisk();
    assertLostDirectoryIsNotReplaced();
  }

  private void assertTaskWaitsForItsDisk() {
    worker.shell("mv existing device; mkdir existing; mount --bind device existing").orFail();
    manager.swarmd.docker("service", "update", "--force", "shop_existing").orFail();
    worker.shell("umount -l existing").orFail();
    manager.swarmd.docker("service", "update", "-d", "--force", "shop_existing").orFail();
    await("status names the disk").atMost(Swarm.PATIENCE)
        .until(() -> manager.swarmd.swarm().swarmctl().run("status").text().contains("existing is no longer mounted"));
    worker.shell("test ! -e existing/log; mount --bind device existing").orFail();
    assertData("v1 v2");
  }

  private void assertLostDirectoryIsNotReplaced() {
    List<Server> homes = Stream.of(manager, worker).filter(server -> server.shell("mv new unmounted").succeeded()).toList();
    assertThat(homes).hasSize(1);
    manager.swarmd.docker("service", "update", "-d", "--force", "--update-failure-action", "pause", "shop_missing").orFail();
    await("the task is rejected").atMost(Swarm.PATIENCE).until(() -> manager.swarmd.swarm().tasks("shop_missing").stream()
        .anyMatch(task -> task.getStatus().getErr().contains("swarmd.create-host-path")));
    assertThat(manager.swarmd.swarm().swarmctl().run("volume", "ls", "--local").text())
        .contains(homes.getFirst().name + " has lost directory " + disk() + "/new/missing");
  }

  private void up(int version) {
    compose.inProject(version, compose.engine.address(), List.of("docker-compose", "up", "-d"));
    assertThat(deploy(version, "--wait").lines().filter(line -> line.startsWith("Warning")))
        .as("no registry has that image").allMatch(line -> line.contains(EngineImage.NAME));
  }

  private String deploy(int version, String flag) {
    List<String> command = new ArrayList<>(new BuiltProgram("swarmctl").command());
    command.addAll(List.of("-s", manager.swarmd.socket().toString(), "stack", "deploy", flag, "shop"));
    return manager.inProject(version, manager.swarmd.dockerHost(), command);
  }

  private void assertData(String versions) {
    Map<String, String> expected = Map.of("existing", "v0 " + versions, "file", "v0 " + versions, "bound", "v0 " + versions,
        "missing", versions, "parent", versions, "declared", versions, "socket", "up", "client", "up", "web", "challenge");
    await("both have the same data").atMost(Swarm.PATIENCE.multipliedBy(2)).pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> assertThat(data("com.docker.swarm.service.name", manager, worker)).isEqualTo(expected)
            .isEqualTo(data("com.docker.compose.service", compose)));
  }

  private static Map<String, String> data(String serviceLabel, Server... machines) {
    Map<String, String> data = new TreeMap<>();
    for (Server server : machines) {
      server.engine.docker("ps", "--format", "{{.Label \"" + serviceLabel + "\"}} {{.ID}}").orFail().lines()
          .map(line -> line.replace("shop_", "").split(" ", 2)).forEach(pair -> data.merge(pair[0],
              server.engine.in(pair[1], "echo $(cat /data/log /data/*/log 2> /dev/null)").text().strip(), String::concat));
    }
    return data;
  }

  /** Each machine mounts its own directory here. */
  private Path disk() {
    return directory.path().resolve("disk");
  }

  private final class Server {

    private final String name;
    private Machine machine;
    private Engine engine;
    /** Null on the machine of Compose. */
    private Swarmd swarmd;

    Server(String name) {
      this.name = name;
      servers.add(this);
      boot(lan.machine(name));
      EngineImage.importInto(engine);
      if (!name.equals("w1")) {
        shell("mkdir -p shop/www").orFail();
        machine.run("cp", Path.of("src/test/resources/data-patterns.yaml").toAbsolutePath().toString(),
            disk() + "/shop/compose.yaml").orFail();
      }
    }

    void boot(Machine started) {
      machine = started;
      Path own = directory.path().resolve(name);
      // A real machine has the Engine's runtime files in memory.
      machine.run("bash", "-ec", "rm -rf $0/e/exec $0/e/pid; mkdir -p $0/disk $1; mount --bind $0/disk $1", own.toString(),
          disk().toString()).orFail();
      engine = new Engine(machine, own.resolve("e"), Engine.program("--insecure-registry", registry.name()));
      if (!name.equals("compose")) {
        swarmd = new Swarmd(machine, lan.address(machine), own, "--executor", "docker", "--engine-addr", engine.address(),
            "--listen-engine-api", "unix://" + own.resolve("docker.sock"));
      }
    }

    void powerOff() {
      if (swarmd != null) {
        swarmd.close();
      }
      machine.close();
    }

    Output shell(String line) {
      return machine.run("env", "-C", disk().toString(), "bash", "-ec", line);
    }

    String inProject(int version, String dockerHost, List<String> command) {
      List<String> line = new ArrayList<>(List.of("env", "-C", disk() + "/shop", "VERSION=" + version, "DISK=" + disk(),
          "REGISTRY=" + registry.name(), "DOCKER_HOST=" + dockerHost, "DOCKER_CONFIG=" + directory.path()));
      line.addAll(command);
      return Output.of(machine.command(line), new byte[0], Duration.ofMinutes(5)).orFail();
    }
  }
}
