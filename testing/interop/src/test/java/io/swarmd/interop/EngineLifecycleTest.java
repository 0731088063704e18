package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Engine;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** An Engine as a worker: it joins, is drained, restarts, leaves and is removed. */
@Timeout(400)
@ExtendWith(SharedSwarm.class)
@ResourceLock(SharedSwarm.OURS)
@Tag("on-change")
class EngineLifecycleTest {

  private final MachineSwarm engines;
  private final Swarm swarm;

  EngineLifecycleTest(MachineSwarm engines) {
    this.engines = engines;
    this.swarm = engines.swarm();
  }

  @AfterEach
  void removeServices() {
    swarm.removeAll();
  }

  @Test
  @Tag("dispatch-93")
  @Tag("dispatch-100")
  void anEngineJoinsLeavesAndComesBack() throws Exception {
    Engine engine = engines.anotherEngine("engine3");
    try {
      Node first = joins(engine);
      inOrder(engine);
      assertThat(first.getDescription().getEngine().getEngineVersion()).startsWith("20.10");
      assertThat(first.getDescription().getPlatform().getOs()).isEqualTo("linux");
      assertThat(first.getDescription().getResources().getMemoryBytes()).isPositive();
      assertThat(first.getDescription().getEngine().getPluginsList())
          .anyMatch(plugin -> plugin.getType().equals("Network") && plugin.getName().equals("overlay"));

      swarm.create(Services.on("engine3", Services.waiting("here", 2)).build());
      swarm.awaitRunning("here", 2);
      assertThat(engine.docker("swarm", "leave").orFail()).contains("Node left the swarm.");
      assertThat(engine.docker("ps", "-q").orFail()).isEmpty();
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(swarm.nodes("engine3")).singleElement()
          .satisfies(node -> assertThat(node.getStatus().getState()).isEqualTo(NodeStatus.State.DOWN)));
      swarm.swarmctl().shows("node", "rm", first.getId());
      swarm.remove("here");

      Node second = joins(engine);
      assertThat(second.getId()).isNotEqualTo(first.getId());
      removed(engine, second);
    } finally {
      engine.close();
      swarm.nodes("engine3").forEach(node -> swarm.swarmctl().shows("node", "rm", "--force", node.getId()));
    }
  }

  /** The Engine gives a join 20 s, and then says something else. */
  private Node joins(Engine engine) {
    assertThat(engines.join(engine).orFail()).contains("This node joined a swarm as a worker.");
    return swarm.awaitReady("engine3");
  }

  /**
   * Checks the order of the Engine's log messages for the steps of section 9. Step 6 overlaps with those of step 7, which
   * overlap with each other.
   */
  private static void inOrder(Engine engine) {
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> {
      String log = Files.readString(engine.log());
      assertThat(log.substring(log.lastIndexOf("/swarm/join"))).contains("(*session).heartbeat", "(*session).watch",
          "(*session).logSubscriptions", "heartbeat successful", "agent: registered").containsSubsequence(
          "retrieved remote CA certificate", "new node credentials generated", "(*Agent).run",
          "manager selected by agent for new session", "(*session).start", "(*worker).Assign\" len(assignments)=0");
    });
  }

  /** A node that is removed while it is up is informed, and cannot connect again. */
  private void removed(Engine engine, Node node) {
    swarm.swarmctl().shows("node", "rm", "--force", node.getId());
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(Files.readString(engine.log()))
        .contains("node " + node.getId() + " was removed from swarm"));
    assertThat(swarm.nodes("engine3")).isEmpty();
  }

  @Test
  void aDrainedEngineGivesItsTasksAway() {
    swarm.create(Services.waiting("moving", 4).build());
    swarm.awaitRunning("moving", 4);
    String node = swarm.ready("engine2").orElseThrow().getId();
    swarm.swarmctl().shows("node", "drain", node);
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> {
      assertThat(engines.engine("engine2").containers("moving")).isEmpty();
      assertThat(engines.engine("engine1").containers("moving")).hasSize(4);
    });
    swarm.swarmctl().shows("node", "activate", node);
    swarm.swarmctl().shows("service", "scale", "moving=8");
    swarm.awaitRunning("moving", 8);
    assertThat(engines.engine("engine2").containers("moving")).hasSize(4);
  }

  @Test
  void anEngineThatIsKilledAndStartedAgainTakesItsTasksBack() {
    swarm.create(Services.on("engine2", Services.waiting("steady", 2)).build());
    List<Task> before = swarm.awaitRunning("steady", 2);
    Engine engine = engines.engine("engine2");
    engine.kill();
    engine.start();
    swarm.awaitReady("engine2");
    await().atMost(Swarm.PATIENCE).ignoreExceptions().untilAsserted(() -> {
      assertThat(swarm.running("steady")).hasSize(2).extracting(Task::getId)
          .doesNotContainAnyElementsOf(before.stream().map(Task::getId).toList());
      assertThat(engine.containers("steady")).hasSize(2);
    });
  }
}
