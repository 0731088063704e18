package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SimulatedSwarmTest {

  /** An election, three heartbeats of maximum length, and the time to start tasks elsewhere. */
  private static final Duration MAX_REPLACEMENT_TIME = Duration.ofSeconds(2).plusMillis(3 * 5500).plusSeconds(4);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private static SimulatedSwarm lossOf(String node, long seed) {
    SimulatedSwarm swarm = SimulatedSwarm.withSeed(seed).managers(3).workers(3).start();
    swarm.createService("web", 12);
    swarm.pass(MINUTE);
    assertThat(swarm.running("web")).isEqualTo(12);
    assertThat(swarm.shortage("web")).isZero();
    swarm.kill(node);
    swarm.pass(MINUTE);
    return swarm;
  }

  @Test
  void aServiceIsShortOfTasksUntilAnotherNodeHasThem() {
    for (String node : List.of("worker-1", "manager-1")) {
      SimulatedSwarm swarm = lossOf(node, 7);
      assertThat(swarm.running("web")).isEqualTo(12);
      assertThat(swarm.shortage("web")).isBetween(Duration.ofSeconds(10), MAX_REPLACEMENT_TIME);
      assertThat(swarm.taskCounts("web")).anyMatch(TaskCount::isShort);
      assertThat(swarm.events()).extracting(Event::what)
          .containsSubsequence(node + " is killed", "node " + node + " is DOWN");
    }
  }

  @Test
  void theSameSeedGivesTheSameEvents() {
    List<Event> events = lossOf("worker-1", 42).events();
    assertThat(lossOf("worker-1", 42).events()).isEqualTo(events);
    assertThat(lossOf("worker-1", 43).events()).isNotEqualTo(events);
  }

  @Test
  void tasksOfPartitionedNodeRunUntilItReconnects() {
    SimulatedSwarm swarm = SimulatedSwarm.withSeed(1).workers(2).start();
    swarm.createService("web", 6);
    swarm.pass(MINUTE);
    swarm.cutOff("worker-1");
    swarm.pass(MINUTE);
    assertThat(swarm.running("web")).isEqualTo(8);
    assertThat(swarm.shortage("web")).isZero();
    swarm.reconnect("worker-1");
    swarm.pass(MINUTE);
    assertThat(swarm.running("web")).isEqualTo(6);
  }

  @Test
  void withoutAMajorityCallsFailAndTasksKeepRunning() {
    SimulatedSwarm swarm = SimulatedSwarm.withSeed(1).managers(3).start();
    swarm.createService("web", 3);
    swarm.pass(MINUTE);
    swarm.cutOff("manager-1");
    swarm.kill("manager-2");
    swarm.pass(MINUTE);
    assertThatThrownBy(() -> swarm.createService("other", 1)).hasMessageContaining("no manager has answered for 20 s");
    assertThat(swarm.running("web")).isEqualTo(2);
    swarm.start("manager-2");
    swarm.pass(MINUTE);
    assertThat(swarm.running("web")).isEqualTo(3);
  }

  @Test
  void nodesHaveTheConfiguredHardware() {
    SimulatedSwarm swarm = SimulatedSwarm.withSeed(1).workers(1).node("disks", 8, 32, Map.of("disk", "ssd"))
        .startsWithin(Duration.ofSeconds(30)).start();
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("database");
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage("postgres:18");
    spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.labels.disk==ssd");
    swarm.createService(spec.build());
    swarm.pass(MINUTE);
    assertThat(swarm.events()).extracting(Event::what).containsExactly("task database.1 runs on disks");
    assertThatThrownBy(() -> swarm.createService(spec.build())).hasMessageContaining("database");
    assertThatThrownBy(() -> swarm.kill("worker-9")).hasMessage("there is no node worker-9, but [manager-1, worker-1, disks]");
    assertThatThrownBy(() -> swarm.running("web")).hasMessage("there is no service web, but [database]");
  }
}
