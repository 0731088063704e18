package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.model.release.Release;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.program.BuiltProgram;
import io.swarmd.testtools.program.ReleasedBuild;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Upgrades a swarm from the previous release node by node, as described in docs/operate/upgrade.md. A Docker
 * Engine is among its workers. No task ends because of that, and meanwhile nodes of both versions join and work together.
 */
@Tag("soak")
@Timeout(900)
class UpgradeSoakTest {

  private static final List<String> SERVICES = List.of("web", "page", "knowing", "contained");
  private static final int PORT = 8080;

  private final List<Swarmd> nodes = new ArrayList<>();
  private Folder directory;
  private Lan lan;
  private Machine client;

  @BeforeEach
  void plugIn() throws IOException {
    Machine.needPrograms();
    directory = Folder.create();
    lan = new Lan(directory.path());
    client = lan.machine("client");
  }

  @AfterEach
  void unplug() throws IOException {
    nodes.forEach(Swarmd::close);
    if (lan != null) {
      lan.close();
      directory.close();
    }
  }

  private Swarmd node(BuiltProgram program, String name, String... flags) {
    Machine machine = lan.machine(name);
    Swarmd node = new Swarmd(program, machine, lan.address(machine), directory.path().resolve(name), Stream.concat(
        Stream.of("--hostname", name, "--executor", "process", "--election-tick", "40"), Stream.of(flags))
        .toArray(String[]::new));
    nodes.add(node);
    return node;
  }

  private Swarmd join(BuiltProgram program, String name, Swarmd through, String token) {
    Swarmd node = node(program, name, "--join-addr", through.address(), "--join-token", token);
    swarm().awaitReady(name);
    return node;
  }

  private Swarm swarm() {
    return nodes.getFirst().swarm();
  }

  private void create(Swarmd through, String name, int replicas, String... more) {
    List<String> line = new ArrayList<>(List.of("service", "create", "--name", name, "--replicas", "" + replicas));
    line.addAll(List.of(more));
    through.swarm().swarmctl().shows(line.toArray(String[]::new));
    through.swarm().awaitRunning(name, replicas);
  }

  private Set<String> tasks() {
    return SERVICES.stream().flatMap(service -> swarm().running(service).stream()).map(Task::getId)
        .collect(Collectors.toSet());
  }

  private boolean responds(String machine) {
    return nodes.stream().filter(node -> node.machine().name().equals(machine)).allMatch(node -> client.run("curl", "-s",
        "-m", "5", "http://" + lan.address(node.machine()) + ":" + PORT).succeeded());
  }

  /** The order of the upgrade: followers, the leader, then workers. */
  private List<Swarmd> inOrder() {
    String leader = swarm().nodes().stream().filter(node -> node.getManagerStatus().getLeader()).findFirst().orElseThrow()
        .getDescription().getHostname();
    return nodes.stream().sorted((one, other) -> Integer.compare(upgradeRank(one, leader), upgradeRank(other, leader))).toList();
  }

  private static int upgradeRank(Swarmd node, String leader) {
    String name = node.machine().name();
    return name.equals(leader) ? 1 : name.startsWith("m") ? 0 : 2;
  }

  @Test
  void tasksKeepRunningDuringTheUpgrade() throws IOException, InterruptedException {
    BuiltProgram released = ReleasedBuild.program(Release.PREVIOUS.commit(), "swarmd");
    Swarmd first = node(released, "m1", "--autolock");
    swarm().awaitReady("m1");
    // As the manual says for slow machines.
    swarm().swarmctl().shows("cluster", "update", "default", "--heartbeatperiod", "60s");
    String manager = swarm().tokens().getManager();
    String worker = swarm().tokens().getWorker();
    join(released, "m2", first, manager);
    join(released, "m3", first, manager);
    join(released, "w1", first, worker);
    join(released, "w2", first, worker);
    String key = swarm().swarmctl().shows("cluster", "unlock-key", "default").replaceAll("(?s).*(SWMKEY\\S+).*", "$1");
    try (Engine engine = new Engine(lan.machine("e1"), directory.path().resolve("engine"))) {
      EngineImage.importInto(engine);
      engine.join(worker, lan.address(engine.machine()), first.address()).orFail();
      swarm().awaitReady("e1");
      Path word = directory.path().resolve("word");
      swarm().swarmctl().shows("secret", "create", "word", "--file", write(word));
      create(first, "web", 5, "--image", "host", "--args", "sleep,10000", "--constraint", "node.hostname!=e1");
      create(first, "page", 2, "--image", "host", "--args", "python3,-m,http.server," + PORT, "--ports",
          "http:" + PORT + ":" + PORT, "--constraint", "node.hostname!=e1");
      create(first, "knowing", 3, "--image", "host", "--args", "sleep,10000", "--secret", "word", "--constraint",
          "node.hostname!=e1");
      create(first, "contained", 2, "--image", EngineImage.NAME, "--args", "sleep,10000", "--constraint", "node.hostname==e1");
      Path backup = directory.path().resolve("before.backup");
      String restoreKey = swarm().swarmctl().shows("cluster", "backup", "--output", backup.toString())
          .replaceAll("(?s).*(SWMKEY\\S+).*", "$1");
      Set<String> before = tasks();
      List<String> pages = swarm().running("page").stream().map(task -> swarm().nodes().stream()
          .filter(node -> node.getId().equals(task.getNodeId())).findFirst().orElseThrow().getDescription().getHostname())
          .toList();

      for (Swarmd node : inOrder()) {
        upgrade(node, key);
        assertThat(tasks()).as("tasks once " + node.machine().name() + " is today's").isEqualTo(before);
        assertThat(pages).allMatch(this::responds);
        nodes.stream().filter(each -> each.machine().name().startsWith("m")).forEach(each ->
            create(each, "by-" + each.machine().name() + "-after-" + node.machine().name(), 1, "--image", "host", "--args",
                "sleep,10000", "--constraint", "node.hostname!=e1"));
        if (nodes.size() == 5) {
          // Most managers still run the older release.
          join(new BuiltProgram("swarmd"), "w3", nodes.get(1), worker);
          join(released, "w4", node, worker);
        }
      }
      restore(backup, restoreKey);
    }
  }

  private static String write(Path file) {
    try {
      return Files.writeString(file, "open sesame").toString();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Without --live-restore, a daemon keeps its tasks running only when it is killed. */
  private void upgrade(Swarmd node, String key) {
    node.kill();
    node.upgrade("--live-restore", "--unlock-key", key);
    Restarts.start(List.of(node));
    swarm().awaitReady(node.machine().name());
  }

  private void restore(Path backup, String key) {
    Swarmd restored = node(new BuiltProgram("swarmd"), "r1", "--restore", backup.toString(), "--restore-key", key);
    await("the backup's services").atMost(Swarm.PATIENCE).ignoreExceptions().until(
        () -> SERVICES.stream().allMatch(service -> restored.swarm().service(service).isPresent()));
  }
}
