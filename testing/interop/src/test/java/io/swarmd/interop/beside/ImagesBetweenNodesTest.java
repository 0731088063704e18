package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.testtools.engine.Engine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Images that were built on one node run on all, without a registry. */
@Timeout(600)
@ExtendWith(SharedEngines.class)
@ResourceLock(SharedEngines.LOCK)
class ImagesBetweenNodesTest {

  private static final int MACHINES = SharedEngines.MACHINES;

  private static MachineSwarm machines;
  private static Swarmd manager;
  private static int builds;

  @BeforeAll
  static void start(MachineSwarm shared) {
    machines = shared;
    manager = machines.leader();
  }

  @AfterEach
  void removeServices() {
    machines.swarm().removeAll();
  }

  private static void build(Swarmd node, String name) {
    Engine engine = machines.engineOf(node);
    engine.docker("run", "--name", "building", PythonImage.NAME, "bash", "-c", "echo " + ++builds + " > /built").orFail();
    engine.docker("commit", "--change", "CMD [\"bash\", \"-c\", \"sleep 1000\"]", "building", name).orFail();
    engine.docker("rm", "building").orFail();
  }

  /** The builds that a service's containers run, on all machines. */
  private static Set<String> running(String service) {
    return machines.nodes().stream().map(machines::engineOf).flatMap(engine -> engine.containers(service).stream()
        .map(container -> engine.in(container, "cat /built").text().strip())).collect(Collectors.toSet());
  }

  private static String state(String service) {
    StringBuilder state = new StringBuilder(manager.docker("service", "ps", "--no-trunc", service).text());
    machines.nodes().forEach(node -> state.append(node.machine().run("tail", "-n", "12", node.log().toString()).text()));
    return state.toString();
  }

  private static void awaitBuild(String service, int build) {
    await("all run build " + build).atMost(Swarm.PATIENCE).untilAsserted(() -> {
      assertThat(running(service)).containsExactly(Integer.toString(build));
      assertThat(machines.swarm().running(service).size()).as(() -> state(service)).isEqualTo(MACHINES);
    });
  }

  @Test
  @Tag("images-between-nodes-1")
  @Tag("images-between-nodes-3")
  @Tag("images-between-nodes-4")
  @Tag("images-between-nodes-7")
  void imageBuiltOnOneNodeRunsOnAllAndRebuildUpdatesThem() {
    build(manager, "myapp:1");
    manager.docker("service", "create", "--name", "web", "--mode", "global", "--stop-grace-period", "0s", "myapp:1").orFail();
    awaitBuild("web", builds);
    for (Swarmd node : machines.nodes()) {
      assertThat(machines.engineOf(node).docker("ps", "--format", "{{.Image}}").orFail()).isEqualTo("myapp:1");
      assertThat(machines.engineOf(node).docker("images", "--format", "{{.Repository}}").orFail()).doesNotContain("127.0.0.1");
    }
    build(manager, "myapp:1");
    manager.docker("service", "update", "--image", "myapp:1", "web").orFail();
    awaitBuild("web", builds);
    manager.docker("service", "rollback", "web").orFail();
    awaitBuild("web", builds - 1);
  }

  /** Docker 29 and deployment tools send no digest. */
  @Test
  @Tag("on-change")
  void tagResolvesToManagersImageAtEachDeploy() {
    Engine engine = machines.engineOf(manager);
    build(manager, "release:1");
    engine.docker("tag", "release:1", "app:latest").orFail();
    manager.docker("service", "create", "-d", "--name", "app", "--mode", "global", "--stop-grace-period", "0s",
        "--update-parallelism", "0", "--update-monitor", "1h", "--no-resolve-image", "app:latest").orFail();
    awaitBuild("app", builds);

    build(manager, "app:latest");
    manager.docker("service", "update", "-d", "--no-resolve-image", "--image", "app:latest", "app").orFail();
    awaitBuild("app", builds);

    engine.docker("tag", "release:1", "app:latest").orFail();
    manager.docker("service", "update", "-d", "--force", "app").orFail();
    awaitBuild("app", builds - 1);
    assertThat(engine.docker("images", "-q", "app:latest").orFail())
        .isEqualTo(engine.docker("images", "-q", "release:1").orFail());
    assertThat(manager.docker("service", "inspect", "app").orFail()).doesNotContain("sha256");
  }

  @Test
  void scalingToTheSameCountDeploysNoNewBuild() {
    build(manager, "idle:1");
    manager.docker("service", "create", "-d", "--name", "idle", "--replicas", "0", "--no-resolve-image", "idle:1").orFail();
    String first = machines.swarm().service("idle").orElseThrow().getResolvedImage().getId();
    machines.engineOf(manager).docker("tag", PythonImage.NAME, "idle:1").orFail();
    manager.docker("service", "scale", "-d", "idle=0").orFail();
    assertThat(machines.swarm().service("idle").orElseThrow().getResolvedImage().getId()).isNotEmpty().isEqualTo(first);
    machines.swarm().swarmctl().run("service", "update", "--detach", "--image", "idle:1", "idle").orFail();
    assertThat(machines.swarm().service("idle").orElseThrow().getResolvedImage().getId()).isNotEmpty().isNotEqualTo(first);
  }

  /** Stack files are copied to nodes too, so this test reuses these machines. */
  @Test
  void filesBesideAComposeFileReachEveryNodeAndComeBackWithTheirVersion(@TempDir Path directory) throws IOException {
    Path script = Files.createDirectories(directory.resolve("conf/bin")).resolve("greet");
    Files.setAttribute(Files.writeString(script, "#!/bin/bash\necho one\n"), "unix:mode", 0755);
    Files.setAttribute(Files.writeString(directory.resolve("conf/key"), "hush"), "unix:mode", 0600);
    Files.createSymbolicLink(directory.resolve("conf/greet"), Path.of("bin/greet"));
    String file = Files.writeString(directory.resolve("compose.yaml"), """
        services:
          web:
            image: %s
            command: [bash, -c, "/conf/greet > /built; exec sleep 1000"]
            volumes: ["./conf:/conf:ro"]
            stop_grace_period: 0s
            deploy: {mode: global, update_config: {parallelism: 0, monitor: 0s}}
        """.formatted(PythonImage.NAME)).toString();
    machines.swarm().swarmctl().run("stack", "deploy", "-d", "--resolve-image", "never", "-c", file, "files").orFail();
    awaitGreeting("one");
    Engine engine = machines.engineOf(machines.nodes().getLast());
    assertThat(engine.in(engine.containers("files_web").getFirst(),
        "python3 -c 'import os; print(oct(os.stat(\"/conf/key\").st_mode))'; echo > /conf/key").text())
        .contains("0o100600", "Read-only file system");

    Files.writeString(script, "#!/bin/bash\necho two\n");
    machines.swarm().swarmctl().run("stack", "deploy", "-d", "--resolve-image", "never", "-c", file, "files").orFail();
    awaitGreeting("two");
    machines.swarm().swarmctl().run("service", "rollback", "--to", "1", "files_web").orFail();
    awaitGreeting("one");
    machines.swarm().swarmctl().run("stack", "rm", "files").orFail();
  }

  private static void awaitGreeting(String word) {
    await("all say " + word).atMost(Swarm.PATIENCE).untilAsserted(() -> {
      assertThat(running("files_web")).as(() -> state("files_web")).containsExactly(word);
      assertThat(machines.swarm().running("files_web")).hasSize(MACHINES);
    });
  }

  /** Volumes are copied between nodes like images, so this test reuses these machines. */
  @Test
  @Tag("soak")
  @Tag("automation-38")
  void drainsMoveVolumeWithoutDataLoss() {
    manager.docker("service", "create", "--detach", "--name", "counter", "--label", "swarmd.sticky=move", "--no-resolve-image",
        "--mount", "type=volume,target=/data", "--restart-delay", "0s", "--stop-grace-period", "0s", PythonImage.NAME,
        "bash", "-c", """
        cd /data; [ -e big ] || python3 -c 'import os; open("big", "wb").write(os.urandom(10**8))'
        n=0; [ -e lines ] && while read -r n; do last=$n; done < lines; n=${last:-0}
        while :; do echo $((++n)) >> lines; echo $n; sleep 0.05; done""").orFail();
    try {
      int counted = 0;
      for (int drains = 0; drains < MACHINES; drains++) {
        Task task = machines.swarm().awaitRunning("counter", 1).getFirst();
        Swarmd node = machines.nodes().stream()
            .filter(each -> machines.swarm().awaitReady(each.machine().name()).getId().equals(task.getNodeId())).findAny()
            .orElseThrow();
        Engine engine = machines.engineOf(node);
        String container = task.getStatus().getContainer().getContainerId();
        await("it counts").atMost(Swarm.PATIENCE).until(() -> !engine.docker("logs", container).orFail().isEmpty());
        assertThat(engine.docker("logs", container).orFail().lines().findFirst()).contains(Integer.toString(counted + 1));
        String files = engine.docker("inspect", "-f", "{{(index .Mounts 0).Source}}", container).orFail();
        List<String> lines = node.machine().run("cat", files + "/lines").orFail().lines().toList();
        assertThat(lines).isEqualTo(IntStream.rangeClosed(1, lines.size()).mapToObj(Integer::toString).toList());
        assertThat(node.machine().run("stat", "-c", "%s", files + "/big").orFail()).isEqualTo("100000000");
        if (drains < MACHINES - 1) {
          manager.docker("node", "update", "--availability", "drain", node.machine().name()).orFail();
          await("it runs elsewhere").atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(machines.swarm().running("counter"))
              .as(() -> state("counter")).anyMatch(next -> !next.getNodeId().equals(task.getNodeId())));
          counted = Integer.parseInt(node.machine().run("tail", "-n", "1", files + "/lines").orFail());
        }
      }
    } finally {
      machines.nodes().forEach(node -> manager.docker("node", "update", "--availability", "active", node.machine().name()));
    }
  }

  /**
   * The volume moves between two workers: first with the target killed, then back with the source killed, then without faults.
   */
  @Test
  @Tag("soak")
  @Tag("automation-39")
  @Timeout(900)
  void aVolumeArrivesWholeWhenADaemonIsKilledWhileItCopies() {
    Swarmd one = machines.nodes().get(1);
    Swarmd other = machines.nodes().get(2);
    try {
      availability(manager, "pause");
      availability(other, "pause");
      manager.docker("service", "create", "--detach", "--name", "large", "--label", "swarmd.sticky=move", "--no-resolve-image",
          "--mount", "source=large,target=/data", "--stop-grace-period", "0s", PythonImage.NAME, "bash", "-c", "sleep 1000")
          .orFail();
      machines.swarm().awaitRunning("large", 1);
      inLarge(one, "for n in 1 2 3 4; do head -c 100000000 /dev/urandom > part$n; done");
      moveLarge(one, other, Optional.of(other));
      moveLarge(other, one, Optional.of(other));
      inLarge(one, "rm part[234]");
      moveLarge(one, other, Optional.empty());
    } finally {
      machines.nodes().forEach(node -> availability(node, "active"));
    }
  }

  private static void availability(Swarmd node, String value) {
    manager.docker("node", "update", "--availability", value, node.machine().name()).orFail();
  }

  private static String inLarge(Swarmd node, String line) {
    String files = machines.engineOf(node).docker("volume", "inspect", "-f", "{{.Mountpoint}}", "large").orFail();
    return node.machine().run("bash", "-ec", "cd " + files + "; " + line).orFail();
  }

  private static void moveLarge(Swarmd from, Swarmd to, Optional<Swarmd> killed) {
    String sums = inLarge(from, "sha256sum part*");
    String target = machines.swarm().awaitReady(to.machine().name()).getId();
    String files = machines.engineOf(to).docker("info", "-f", "{{.DockerRootDir}}").orFail() + "/volumes/large/_data";
    // The files of an old copy on the target are older than this.
    long began = Instant.now().getEpochSecond();
    availability(to, "active");
    availability(from, "drain");
    killed.ifPresent(node -> {
      await("the copy is under way").atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(to.machine()
          .run("find", files, "-name", "part2", "-newerct", "@" + began).text().lines()).as(() -> state("large"))
          .contains(files + "/part2"));
      node.kill();
      // If the source was killed, the target may have deleted its partial copy already.
      String copied = to.machine().run("bash", "-c", "cd " + files + " && sha256sum part*").text().strip();
      node.start();
      assertThat(copied).as("the copy was interrupted").isNotEqualTo(sums);
    });
    // The daemons of tests lack the optimizing compiler, and copy only 3 MB/s on a busy machine.
    await("it runs on the target").atMost(Duration.ofMinutes(5)).untilAsserted(() -> assertThat(machines.swarm().running("large"))
        .as(() -> state("large")).anyMatch(task -> task.getNodeId().equals(target)));
    assertThat(inLarge(to, "sha256sum part*")).isEqualTo(sums).isEqualTo(inLarge(from, "sha256sum part*"));
    for (Swarmd node : List.of(from, to)) {
      await("no helper is left").atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(
          machines.engineOf(node).docker("ps", "-a").orFail() + machines.engineOf(node).docker("images").orFail())
          .doesNotContain("swarmd-volume-copy"));
    }
  }

  @Test
  @Tag("images-between-nodes-8")
  @Tag("on-change")
  void aReferenceWithoutADigestMeansOneImage() {
    Swarmd worker = machines.nodes().getLast();
    build(worker, "tagged:1");
    manager.docker("service", "create", "--name", "tagged", "--mode", "global", "--stop-grace-period", "0s",
        "--no-resolve-image", "tagged:1").orFail();
    awaitBuild("tagged", builds);
  }

  @Test
  @Tag("images-between-nodes-10")
  @Tag("on-change")
  void aTaskWaitsForAnImageThatIsBuiltLater() {
    manager.docker("service", "create", "--detach", "--name", "later", "--stop-grace-period", "0s", "--no-resolve-image",
        "--constraint", "node.hostname==" + machines.nodes().getLast().machine().name(), "registry.invalid/later:1").orFail();
    await("it says why it waits").atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(manager.docker("service", "ps",
        "--no-trunc", "later").orFail()).contains("Preparing")
        .contains("no node has it, and the registry answered: registry.invalid"));
    build(manager, "registry.invalid/later:1");
    machines.swarm().awaitRunning("later", 1);
    assertThat(running("later")).containsExactly(Integer.toString(builds));
  }
}
