package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmctl;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.interop.podman.Podman;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Old images are pruned from two Docker Engines and Podman, whose small disks really fill (docs/reference/dispatch/images.md,
 * 13.6).
 */
@Tag("soak")
@Needs({Tools.ROOT, "podman", "dockerd", "docker", "containerd", "ip", "nsenter", "unshare", "bash"})
@Timeout(900)
class FullDisksSoakTest {

  private static final String BUILDER = "m1";
  private static final String WORKER = "m2";
  private static final String PODMAN = "m3";
  private static final List<String> ALL = List.of(BUILDER, WORKER, PODMAN);
  private static final String REGISTRY_NETWORK = "0.0.0.0/0";

  private final Map<String, Path> disks = new ConcurrentHashMap<>();
  private final Map<String, Engine> engines = new ConcurrentHashMap<>();
  private MachineSwarm machines;
  private Swarmctl swarmctl;
  private Podman podman;

  private List<String> prepare(Machine machine, Path directory) {
    Path own = directory.resolve("engine");
    disks.put(machine.name(), own.resolve("root"));
    machine.run("bash", "-e", "-c", "mkdir -p $0/root /run/docker; mount -t tmpfs tmpfs /run/docker;"
        + " mount -t tmpfs -o size=300m tmpfs $0/root", own.toString()).orFail();
    if (machine.name().equals(PODMAN)) {
      podman = new Podman(machine, own);
      return List.of();
    }
    Engine engine = new Engine(machine, own, Engine.program("--insecure-registry", REGISTRY_NETWORK));
    engines.put(machine.name(), engine);
    if (machine.name().equals(BUILDER)) {
      EngineImage.importInto(engine);
    }
    return List.of("--engine-addr", engine.address());
  }

  @BeforeEach
  void start() throws IOException {
    machines = MachineSwarm.builder().managers(1).workers(ALL.size() - 1).heartbeat("20s")
        .program(new BuiltProgram("swarmd").with("-Dswarmd.disk.never-nearly-full=false"))
        .executor(TaskExecutor.DETECTED).setUp(this::prepare).start();
    swarmctl = machines.swarm().swarmctl();
    // Containers of ended tasks would keep their images.
    docker(BUILDER, "swarm", "update", "--task-history-limit", "1");
  }

  @AfterEach
  void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  @Test
  void oldImagesArePrunedAndRollbacksStillWork() throws IOException {
    String registry = TestRegistry.start(machines.client(), machines.ipv4(machines.client()),
        machines.directory().resolve("registry")).name();
    for (int version = 1; version <= 3; version++) {
      build("app:latest", version);
      if (version == 1) {
        everywhere("web", "app:latest");
      } else {
        docker(BUILDER, "service", "update", "-d", "--image", "app:latest", "web");
      }
      awaitBuild(version);
    }
    spread("old:1");
    spread("stopped:1");
    docker(WORKER, "create", "stopped:1");
    spread("byid:1");
    swarmctl.shows("service", "create", "--name", "byid", "--replicas", "0", "--image",
        docker(BUILDER, "image", "inspect", "-f", "{{.Id}}", "byid:1"));
    spread("short:1");
    // The name that "podman build -t mine:1" gives.
    podman.run("tag", "short:1", "localhost/mine:1").orFail();
    swarmctl.shows("service", "create", "--name", "mine", "--replicas", "0", "--image", "mine:1");
    build("only:1", 0);
    build(registry + "/pushed:1", 0);
    docker(BUILDER, "push", registry + "/pushed:1");
    docker(BUILDER, "save", "-o", machines.directory() + "/base.tar", EngineImage.NAME);
    docker(WORKER, "load", "-i", machines.directory() + "/base.tar");

    swarmctl.shows("cluster", "update", "default", "--label-add", "swarmd.prune-images=false");
    docker(BUILDER, "node", "update", "--label-add", "swarmd.prune-images=false", WORKER);
    ALL.forEach(node -> fill(node, 92));
    ALL.forEach(node -> awaitUsage(node, "90%"));
    ALL.forEach(node -> assertThat(images(node)).contains("old:1"));

    swarmctl.shows("cluster", "update", "default", "--label-rm", "swarmd.prune-images");
    awaitPruned(BUILDER, "old:1");
    awaitPruned(BUILDER, "pushed:1");
    awaitPruned(PODMAN, "old:1");
    assertThat(images(WORKER)).contains("old:1", "short:1", "stopped:1");
    assertThat(images(BUILDER)).contains("only:1", "byid:1", EngineImage.NAME);
    assertThat(images(PODMAN)).contains("mine:1", "byid:1");

    docker(BUILDER, "node", "update", "--label-rm", "swarmd.prune-images", WORKER);
    awaitPruned(WORKER, EngineImage.NAME);
    // The tag of the service "mine" was resolved to the id of short:1.
    assertThat(images(WORKER)).contains("short:1", "old:1", "stopped:1", "byid:1");

    ALL.forEach(this::empty);
    swarmctl.shows("service", "rollback", "web", "--to", "1");
    awaitBuild(1);
    swarmctl.shows("service", "rollback", "web", "--to", "2");
    awaitBuild(2);
    docker(BUILDER, "service", "rollback", "-d", "web");
    awaitBuild(1);
  }

  @Test
  void withoutAFreeByteDockerIsClearedAndPodmanLeftAlone() {
    for (String image : List.of("old:1", "old:2")) {
      spread(image);
      for (String node : List.of(WORKER, PODMAN)) {
        node(node).machine().run("bash", "-c", "cat /dev/zero >> $0/filler", disks.get(node).toString());
      }
      awaitUsage(PODMAN, "95%");
      awaitPruned(WORKER, image);
      assertThat(images(BUILDER)).contains(image);
      await().atMost(Swarm.PATIENCE).until(() -> Files.readString(node(BUILDER).log()).contains("Podman needs 1 MiB"));
      assertThat(images(PODMAN)).contains(image);
      List.of(WORKER, PODMAN).forEach(this::empty);
    }
    engines.get(WORKER).stop();
    engines.get(WORKER).start();
    assertThat(engines.get(WORKER).docker("images").orFail()).doesNotContain("old");
  }

  private Swarmd node(String name) {
    return machines.nodes().get(ALL.indexOf(name));
  }

  private String docker(String node, String... words) {
    return node(node).docker(words).orFail();
  }

  private void build(String name, int version) {
    docker(BUILDER, "run", "--name", "building", "--network", "none", EngineImage.NAME, "bash", "-c",
        "echo " + version + " > /built; perl -e 'print rand for 1..200000' > /data");
    docker(BUILDER, "commit", "--change", "CMD [\"sleep\", \"10000\"]", "building", name);
    docker(BUILDER, "rm", "building");
  }

  private void everywhere(String service, String image) {
    docker(BUILDER, "service", "create", "-d", "--name", service, "--mode", "global", "--stop-grace-period", "0s",
        "--update-parallelism", "0", "--rollback-parallelism", "0", image);
  }

  /** Leaves an image on all nodes that no service needs. */
  private void spread(String image) {
    build(image, 0);
    everywhere("passing", image);
    machines.swarm().awaitRunning("passing", ALL.size());
    machines.swarm().remove("passing");
    ALL.forEach(node -> await("the container on " + node + " is removed").atMost(Swarm.PATIENCE)
        .until(() -> docker(node, "ps", "-aq", "--filter", "name=passing").isEmpty()));
  }

  private void awaitBuild(int version) {
    ALL.forEach(node -> await(node + " runs build " + version).atMost(Swarm.PATIENCE).ignoreExceptions().untilAsserted(() ->
        assertThat(docker(node, "exec", docker(node, "ps", "-aq", "--filter", "name=web"), "cat", "/built"))
            .isEqualTo("" + version)));
    machines.swarm().awaitRunning("web", ALL.size());
  }

  private String images(String node) {
    return docker(node, "images", "--format", "{{.Repository}}:{{.Tag}}");
  }

  private void fill(String node, int percent) {
    node(node).machine().run("bash", "-c", "read size used < <(df --output=size,used $0 | tail -1);"
        + " fallocate -l $((size * $1 / 100 - used))K $0/filler", disks.get(node).toString(), "" + percent).orFail();
  }

  private void empty(String node) {
    node(node).machine().run("rm", disks.get(node) + "/filler").orFail();
    awaitUsage(node, "");
  }

  private void awaitUsage(String node, String share) {
    await(node + " reports its disk").atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(machines.swarm().awaitReady(node)
        .getDescription().getEngine().getLabelsOrDefault(DiskLabels.USED, "")).isEqualTo(share));
  }

  private void awaitPruned(String node, String image) {
    await(image + " goes from " + node).atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(
        swarmctl.shows("image", "pruned").lines()).anyMatch(line -> line.contains(node + " ") && line.contains(image)
            && !line.contains("not confirmed")));
    assertThat(images(node)).doesNotContain(image);
  }
}
