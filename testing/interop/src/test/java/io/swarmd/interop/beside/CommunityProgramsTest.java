package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Deploys the stacks of popular swarm management tools, as published by their authors. Each must work. */
@Timeout(600)
@Tag("on-change")
class CommunityProgramsTest {

  /** One of them waits a minute before its first health check. */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final String APP = "127.0.0.1:5000/app:latest";
  /** Hides other files in these directories, which belong to the host of the test machines. */
  private static final String OWN_DIRECTORIES = """
      mount -t tmpfs tmpfs /run
      mkdir -p /run/docker /run/netns /var/lib/docker
      mount -t tmpfs tmpfs /var/lib/docker
      mkdir /var/lib/docker/volumes
      ln -s "$1" /run/docker.sock
      """;

  private Swarmd manager;

  @BeforeEach
  void assumeMachines() {
    Machine.needPrograms();
  }

  /** @param socket where containers that mount Docker's socket find it */
  private static void prepare(Machine machine, Path socket) {
    machine.run("sh", "-ec", OWN_DIRECTORIES, "folders", socket.toString()).orFail();
  }

  private String docker(String line) {
    return manager.docker(line.split(" ")).orFail();
  }

  private void deploy(String... stacks) {
    for (String stack : stacks) {
      docker("stack deploy --detach=true --resolve-image=never -c " + CommunityImages.file("stacks/" + stack + ".yml") + " "
          + stack);
    }
  }

  private void awaitLine(String service, String pattern) {
    await(service + " says " + pattern).atMost(TIMEOUT).untilAsserted(() ->
        assertThat(manager.docker("service", "logs", "--raw", "--tail", "20", service).text().lines())
            .anyMatch(line -> line.matches(pattern)));
  }

  @Test
  void onNodesThatRunSwarmd() throws IOException {
    try (MachineSwarm swarm = MachineSwarm.builder().managers(1).workers(1).executor(TaskExecutor.containers())
        .setUp((machine, directory) -> {
          prepare(machine, directory.resolve("engine/docker.sock"));
          return List.of();
        }).start()) {
      swarm.nodes().forEach(node -> CommunityImages.importInto(swarm.engineOf(node)));
      manager = swarm.running();
      docker("network create --driver overlay proxy");
      deploy("swarmpit", "shepherd", "flow", "books", "portainer", "visualizer", "monitoring");
      assertAutoUpdated(swarm.engineOf(manager));
      isServed();
      findTheirNodes();
      awaitLine("swarmpit_app", "measured (\\d+) of \\1 tasks on 2 nodes");
      awaitLine("swarmpit_app", "logs True events .*container.*");
    }
  }

  /** Without IPVS in the kernel, Engines have no virtual IPs, which the other stacks need. */
  @Test
  void onStockEngines() throws IOException {
    try (Folder folder = Folder.create(); Lan lan = new Lan(folder.path())) {
      Path directory = folder.path().resolve("m1");
      Machine first = lan.machine("m1");
      Machine second = lan.machine("m2");
      prepare(first, directory.resolve("docker.sock"));
      prepare(second, folder.path().resolve("m2/docker.sock"));
      Engine beside = new Engine(first, directory.resolve("engine"));
      Engine worker = new Engine(second, folder.path().resolve("m2"));
      try (Swarmd started = new Swarmd(first, lan.address(first), directory, "--executor", "hollow", "--engine-addr",
          beside.address(), "--listen-engine-api", "unix://" + directory.resolve("docker.sock"))) {
        manager = started;
        manager.enter("init", "--availability", "drain");
        String token = docker("swarm join-token -q worker");
        beside.join(token, lan.address(first), manager.address()).orFail();
        worker.join(token, lan.address(second), manager.address()).orFail();
        CommunityImages.importInto(beside);
        CommunityImages.importInto(worker);
        deploy("portainer", "visualizer", "monitoring");
        findTheirNodes();
      }
    }
  }

  private void findTheirNodes() {
    awaitLine("visualizer_viz", "m1 manager ready linux .*'visualizer_viz'.*");
    awaitLine("visualizer_viz", "m2 worker ready linux .*'portainer_agent'.*");
    awaitLine("portainer_portainer", "found (\\d+) of \\1 containers on 2 nodes");
    awaitLine("monitoring_prometheus", "read 2 cadvisor \\['m1 \\d+', 'm2 \\d+'\\]");
    awaitLine("monitoring_prometheus", "read 2 node-exporter .*");
  }

  /** Checks that a service is updated when a new release of its image is published. */
  private void assertAutoUpdated(Engine engine) {
    push(engine, "1");
    awaitLine("shepherd_shepherd", "updated shepherd_app .*");
    String digest = push(engine, "2");
    await("the second release").atMost(TIMEOUT).untilAsserted(() ->
        assertThat(docker("service ps shepherd_app --no-trunc -f desired-state=running --format {{.Image}}/{{.CurrentState}}"))
            .startsWith(APP + "@" + digest + "/Running"));
  }

  /** Pushes an image, after waiting for the registry. */
  private static String push(Engine engine, String release) {
    engine.docker("create", "--name", "release" + release, EngineImage.NAME, "true").orFail();
    engine.docker("commit", "--change", "ENV RELEASE=" + release, "release" + release, APP).orFail();
    await("the registry").atMost(TIMEOUT).until(() -> engine.docker("push", APP).succeeded());
    return engine.docker("image", "inspect", "--format", "{{index .RepoDigests 0}}", APP).orFail().replaceFirst(".*@", "");
  }

  private void isServed() {
    awaitResponse("here");
    docker("stack rm books");
    awaitResponse("");
  }

  private void awaitResponse(String text) {
    await("the proxy says " + text).atMost(TIMEOUT).untilAsserted(() -> {
      Output answer = manager.machine().run("curl", "-s", "--max-time", "10", "http://127.0.0.1/books");
      assertThat(answer.succeeded()).as("answered").isTrue();
      assertThat(answer.text()).isEqualTo(text);
    });
  }
}
