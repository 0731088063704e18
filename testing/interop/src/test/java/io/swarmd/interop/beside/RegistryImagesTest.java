package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Commands;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Images of a registry that three nodes and a Docker Engine without swarmd use. */
@Timeout(600)
@ExtendWith(SharedEngines.class)
@ResourceLock(SharedEngines.LOCK)
@Tag("on-change")
class RegistryImagesTest {

  private static final int MACHINES = SharedEngines.MACHINES;

  private static MachineSwarm machines;
  private static Swarmd manager;
  private static Engine stock;
  private static TestRegistry registry;
  private static int logins;

  @BeforeAll
  static void start(MachineSwarm shared) throws IOException {
    machines = shared;
    manager = machines.leader();
    registry = TestRegistry.start(
        machines.client(), machines.ipv4(machines.client()), machines.directory().resolve("registry"));
    Machine machine = machines.lan().machine("stock");
    stock = new Engine(machine, machines.directory().resolve("stock"), Engine.program(SharedEngines.ALLOW_TEST_REGISTRY));
    Commands.joinedOrJoining(stock.join(manager.docker("swarm", "join-token", "-q", "worker").orFail().strip(),
        machines.ipv4(machine), manager.address()));
    machines.swarm().awaitReady("stock");
  }

  @AfterAll
  static void removeStockEngine() {
    if (stock != null) {
      stock.close();
      manager.docker("node", "rm", "--force", "stock").orFail();
    }
  }

  @BeforeEach
  void open() {
    registry.rejectWith(0);
  }

  @AfterEach
  void removeServices() {
    machines.swarm().removeAll();
  }

  /** Pushes a new image, which no Engine keeps. */
  private static String push(String name, String content) {
    String image = registry.name() + "/" + name;
    Engine engine = machines.engineOf(manager);
    engine.docker("run", "--name", "building", PythonImage.NAME, "bash", "-c", "echo " + content + " > /built").orFail();
    engine.docker("commit", "--change", "CMD [\"bash\", \"-c\", \"sleep 1000\"]", "building", image).orFail();
    await("the registry answers").atMost(Swarm.PATIENCE).until(() -> engine.docker("push", image).succeeded());
    engine.docker("rm", "building").orFail();
    engine.docker("rmi", image).orFail();
    return image;
  }

  private static void create(String name, String image, String... flags) {
    List<String> words = new ArrayList<>(List.of("service", "create", "-d", "--name", name, "--stop-grace-period", "0s"));
    words.addAll(List.of(flags));
    words.add(image);
    manager.docker(words.toArray(String[]::new)).orFail();
  }

  @Test
  @Tag("images-between-nodes-12")
  @Tag("images-between-nodes-13")
  void oneNodePullsForAllAndForThoseThatComeWhileTheRegistryIsDown() {
    String image = push("shared:1", "one");
    create("shared", image, "--mode", "global", "--constraint", "node.hostname!=m3", "--constraint", "node.hostname!=stock");
    machines.swarm().awaitRunning("shared", 2);
    assertThat(registry.callers("shared")).hasSize(1);

    registry.rejectWith(503);
    manager.docker("service", "update", "-d", "--constraint-rm", "node.hostname!=m3", "shared").orFail();
    machines.swarm().awaitRunning("shared", MACHINES);
    assertThat(registry.callers("shared")).hasSize(1);
  }

  @Test
  @Tag("images-between-nodes-15")
  @Tag("soak")
  void aTagThatMovedAtTheRegistryUpdatesTheServiceThoughTheManagerHasItFromANode() {
    String image = push("moving:1", "old");
    create("moving", image, "--constraint", "node.hostname==m2");
    machines.swarm().awaitRunning("moving", 1);
    manager.docker("service", "update", "-d", "--constraint-rm", "node.hostname==m2", "--constraint-add", "node.hostname==m1",
        "moving").orFail();
    Engine engine = machines.engineOf(manager);
    await("the manager has the image").atMost(Swarm.PATIENCE).until(() -> engine.container("moving").isPresent());
    assertThat(registry.callers("moving")).hasSize(1);
    push("moving:1", "new");
    manager.docker("service", "update", "-d", "--image", image, "moving").orFail();
    await("the new image runs").atMost(Swarm.PATIENCE).ignoreExceptions().untilAsserted(() ->
        assertThat(engine.in(engine.container("moving").orElseThrow(), "cat /built").text().strip()).isEqualTo("new"));
  }

  @Test
  void anOutageOfTheRegistryDowngradesNoService() throws IOException {
    String image = push("steady:latest", "old");
    Engine worker = machines.engineOf(machines.nodes().get(1));
    worker.docker("pull", image).orFail();
    push("steady:latest", "new");
    String file = Files.writeString(machines.directory().resolve("steady.yml"), """
        version: "3.8"
        services:
          web: {image: "%s", stop_grace_period: 0s, deploy: {placement: {constraints: [node.hostname==m2]}}}
        """.formatted(image)).toString();
    manager.docker("stack", "deploy", "-c", file, "steady").orFail();
    machines.swarm().awaitRunning("steady_web", 1);
    String[] inspect = {"service", "inspect", "--format", "{{json .Spec.TaskTemplate}}", "steady_web"};
    String before = manager.docker(inspect).orFail();

    machines.client().run("nft", "table ip down { chain in { type filter hook input priority 0; "
        + "tcp dport 5000 reject with tcp reset; }; }").orFail();
    try {
      assertThat(manager.docker("stack", "deploy", "-c", file, "steady").orFail()).contains("steady_web keeps the image");
      assertThat(manager.docker(inspect).orFail()).isEqualTo(before);

      machines.engineOf(manager).docker("tag", PythonImage.NAME, image).orFail();
      assertThat(manager.docker("stack", "deploy", "-c", file, "steady").orFail()).as("with a leftover build")
          .contains("steady_web keeps the image");
      assertThat(machines.swarm().swarmctl().shows("service", "update", "--image", image, "steady_web"))
          .contains("steady_web keeps the image");
    } finally {
      machines.client().run("nft", "delete table ip down").orFail();
    }
    assertThat(machines.swarm().tasks("steady_web")).hasSize(1);
    assertThat(worker.in(worker.container("steady_web").orElseThrow(), "cat /built").text().strip()).isEqualTo("new");
  }

  @Test
  @Tag("images-between-nodes-22")
  void registryOnlyImageIsPulledByEachNode() {
    create("separate", push("separate:1", "one"), "--mode", "global", "--constraint", "node.hostname!=stock",
        "--label", "swarmd.registry-only=true");
    machines.swarm().awaitRunning("separate", MACHINES);
    assertThat(registry.callers("separate")).hasSize(MACHINES);
  }

  @Test
  void theRegistryWinsOverAnUnpushedBuildAndAMissingTagStopsNoTask() {
    String image = registry.name() + "/ci:latest";
    Engine worker = machines.engineOf(machines.nodes().get(1));
    worker.docker("tag", PythonImage.NAME, image).orFail();
    String unpushed = worker.docker("inspect", "-f", "{{.Id}}", image).orFail();
    create("ci", image, "--no-resolve-image", "--constraint", "node.hostname==m2", "--update-monitor", "1h",
        "--entrypoint", "bash -c 'sleep 1000'");
    machines.swarm().awaitRunning("ci", 1);

    push("ci:latest", "pushed");
    manager.docker("service", "update", "-d", "--force", "ci").orFail();
    await("the pushed image runs").atMost(Swarm.PATIENCE).ignoreExceptions().untilAsserted(() ->
        assertThat(worker.in(worker.container("ci").orElseThrow(), "cat /built").text().strip()).isEqualTo("pushed"));
    assertThat(worker.docker("inspect", "-f", "{{.Id}}", image).orFail()).isEqualTo(unpushed);

    machines.swarm().awaitRunning("ci", 1);
    Set<String> before = machines.swarm().containers("ci");
    String typo = image + "-typo";
    manager.docker("service", "update", "-d", "--update-failure-action", "rollback", "--image", typo, "ci").orFail();
    awaitUpdate("ci", "rollback_completed");
    assertThat(manager.docker("service", "update", "--image", typo, "ci").text())
        .contains("update paused due to a missing image");
    assertThat(machines.swarm().containers("ci")).isEqualTo(before);
  }

  private static void logIn(String password) throws IOException {
    Path file = machines.directory().resolve("login");
    Files.writeString(file, "{\"username\":\"ci\",\"password\":\"" + password + "\"}");
    manager.docker("secret", "create", "--label", "swarmd.registry=" + registry.name(), "login" + ++logins, file.toString())
        .orFail();
  }

  @Test
  @Tag("images-between-nodes-23")
  @Tag("images-between-nodes-24")
  @Tag("soak")
  void aRenewedLoginServesNewTasksOnAllNodesAndRestartsNone() throws IOException {
    String image = push("secret:1", "one");
    registry.require("ci", "first");
    try {
      logIn("first");
      create("secret", image, "--mode", "global", "--constraint", "node.hostname==m2");
      machines.swarm().awaitRunning("secret", 1);
      Set<String> before = machines.swarm().containers("secret");

      registry.require("ci", "second");
      logIn("second");
      manager.docker("service", "create", "-d", "--name", "stock", "--stop-grace-period", "0s", "--constraint",
          "node.hostname==stock", image).orFail();
      machines.swarm().awaitRunning("stock", 1);
      assertThat(machines.swarm().containers("secret")).isEqualTo(before);
      assertThat(manager.docker("service", "inspect", "stock").orFail()).doesNotContain("second").doesNotContain("RegistryAuth");
    } finally {
      registry.require("", "");
    }
  }

  @Test
  void anUpdateWithoutItsLoginRollsBackAndAnExpiredLoginOfTheSwarmIsPassedOver() throws IOException {
    String image = push("locked:2", "two");
    String config = machines.directory().resolve("ci").toString();
    manager.docker("service", "create", "-d", "--name", "locked", "--stop-grace-period", "0s", "--no-resolve-image",
        "--constraint", "node.hostname==m1", "--update-failure-action", "rollback", "--update-monitor", "1s", PythonImage.NAME,
        "sleep", "1000").orFail();
    machines.swarm().awaitRunning("locked", 1);
    registry.require("ci", "fresh");
    try {
      manager.docker("service", "update", "-d", "--image", image, "locked").orFail();
      awaitUpdate("locked", "rollback_completed");

      logIn("expired");
      Files.writeString(Files.createDirectories(Path.of(config)).resolve("config.json"),
          "{\"auths\":{\"" + registry.name() + "\":{\"auth\":\"Y2k6ZnJlc2g=\"}}}");
      manager.docker("--config", config, "service", "update", "-d", "--with-registry-auth", "--image", image, "locked").orFail();
      awaitUpdate("locked", "completed");
    } finally {
      registry.require("", "");
    }
  }

  private static void awaitUpdate(String service, String state) {
    await().atMost(Swarm.PATIENCE).pollInterval(Duration.ofSeconds(1)).untilAsserted(() ->
        assertThat(manager.docker("service", "inspect", "-f", "{{.UpdateStatus.State}}", service).text().strip())
            .as(() -> manager.docker("service", "ps", "--no-trunc", service).text()).isEqualTo(state));
  }
}
