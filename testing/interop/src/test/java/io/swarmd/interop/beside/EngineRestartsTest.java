package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.stack.Shop;
import io.swarmd.testtools.engine.Engine;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Engines stop and start again, with or without their containers. A service on each machine keeps connections open. */
@Tag("soak")
@Timeout(600)
@ExtendWith(SharedShop.class)
@ResourceLock(SharedShop.LOCK)
class EngineRestartsTest {

  private static final int STORE_PORT = 6000;
  private static final int PUBLISHED = 7000;

  private final Shop shop;
  private final MachineSwarm machines;

  EngineRestartsTest(Shop shop) {
    this.shop = shop;
    this.machines = shop.machines();
  }

  @BeforeEach
  void createKeeper() {
    machines.running().docker("service", "create", "-d", "--name", "keeper", "--mode", "global", "--publish",
        PUBLISHED + ":" + STORE_PORT, "--network", "shop_back", "--config", "source=shop_store,target=/store.py",
        "--no-resolve-image", PythonImage.NAME, "/usr/bin/python3", "/store.py").orFail();
    machines.swarm().awaitRunning("keeper", machines.nodes().size());
  }

  @AfterEach
  void removeKeeper() {
    machines.swarm().remove("keeper");
  }

  private Task keeperOn(Swarmd node) {
    return machines.swarm().running("keeper").stream().filter(task -> shop.node(task) == node).findFirst().orElseThrow();
  }

  /** Connects a task to the virtual IP of its own service. */
  private StoreConnection inside(Swarmd node) {
    return open(() -> new StoreConnection(node.machine(), List.of("nsenter", "--target",
        Integer.toString(keeperOn(node).getStatus().getContainer().getPid()), "--net", "--mount"), "keeper", STORE_PORT));
  }

  private StoreConnection outside(Swarmd entry) {
    return open(() ->
        new StoreConnection(machines.client(), List.of(), machines.ipv4(entry.machine()), PUBLISHED));
  }

  /** Retries, because a running task may not listen yet. */
  private static StoreConnection open(Supplier<StoreConnection> call) {
    return await("an answer").atMost(Swarm.PATIENCE).until(() -> {
      StoreConnection begun = call.get();
      if (!"1".equals(begun.query("put figs 1"))) {
        begun.close();
      }
      return begun;
    }, StoreConnection::isOpen);
  }

  private Set<String> runningTasks() {
    return List.of("keeper", "shop_web", "shop_catalog", "shop_store").stream()
        .flatMap(service -> machines.swarm().running(service).stream()).map(Task::getId).collect(Collectors.toSet());
  }

  @Test
  @Tag("containers-12")
  void noConnectionBreaksWhenAnEngineLeavesItsContainersRunning() {
    Swarmd node = machines.nodes().getFirst();
    Engine engine = machines.engineOf(node);
    Set<String> before = runningTasks();
    Task here = keeperOn(node);
    try (StoreConnection inside = inside(node); StoreConnection outside = outside(node)) {
      assertThat(inside.query("put pears 3")).isEqualTo("3");
      assertThat(outside.query("put plums 4")).isEqualTo("4");
      engine.stop();
      assertThat(inside.query("get pears")).isEqualTo("3");
      assertThat(outside.query("get plums")).isEqualTo("4");
      assertThat(shop.in(here, "getent", "hosts", "catalog").orFail()).as("while it is away").contains("catalog");
      assertThat(shop.page(node)).containsKey("goods");
      engine.start();
      assertThat(inside.query("get pears")).isEqualTo("3");
      assertThat(outside.query("get plums")).isEqualTo("4");
    }
    assertThat(shop.in(here, "getent", "hosts", "catalog").orFail()).contains("catalog");
    machines.running().docker("service", "create", "-d", "--name", "later", "--constraint", "node.hostname==m1",
        "--network", "shop_back", "--no-resolve-image", PythonImage.NAME, "sh", "-c", "getent hosts keeper && sleep 600")
        .orFail();
    machines.swarm().awaitRunning("later", 1);
    machines.swarm().remove("later");
    assertThat(runningTasks()).isEqualTo(before);
    try (StoreConnection again = outside(node)) {
      assertThat(again.query("put pears 5")).isEqualTo("5");
    }
  }

  @Test
  @Tag("containers-13")
  void tasksHaveTheirNetworksAgainAfterTheEndOfTheirEngineAndAfterAReboot() {
    Swarmd node = machines.nodes().getLast();
    assertThat(node.machine().name()).isEqualTo(SharedShop.STOPS_CONTAINERS);
    machines.engineOf(node).stop();
    // An Engine that is stopping still starts the successor of a task, which then ends with it.
    Set<String> before = runningTasks();
    machines.engineOf(node).start();
    awaitReplacement(before, node);

    Set<String> then = runningTasks();
    MachineSwarm.cutPower(node);
    machines.restorePower(node);
    machines.awaitReady();
    awaitReplacement(then, machines.nodes().getLast());
    shop.awaitOpen();
  }

  /** The Engine releases interfaces only once, to whichever process then serves its networks. */
  @Test
  @Tag("containers-11")
  void containersExitingWhileDaemonIsDownLeakNothing() {
    Swarmd node = machines.nodes().get(1);
    Engine engine = machines.engineOf(node);
    node.kill();
    try {
      engine.docker("rm", "-f", engine.container("keeper").orElseThrow()).orFail();
      String web = engine.containers("shop_web").getFirst();
      engine.docker("stop", web).orFail();
      assertThat(engine.docker("start", web).succeeded()).isFalse();
    } finally {
      node.start();
    }
    machines.awaitReady();
    shop.awaitOpen();
    machines.swarm().awaitRunning("keeper", machines.nodes().size());
    await("no interface lies about").atMost(Duration.ofMinutes(4)).untilAsserted(() ->
        assertThat(node.machine().run("ip", "-o", "link").orFail().lines())
            .noneMatch(line -> line.matches("\\d+: sw[0-9a-f]{12}.*")));
  }

  private void awaitReplacement(Set<String> tasks, Swarmd node) {
    await("another task").atMost(Swarm.PATIENCE).ignoreExceptions()
        .until(() -> !tasks.contains(keeperOn(node).getId()));
    try (StoreConnection inside = inside(node); StoreConnection outside = outside(node)) {
      assertThat(inside.query("put pears 3")).isEqualTo("3");
      assertThat(outside.query("put plums 4")).isEqualTo("4");
    }
  }
}
