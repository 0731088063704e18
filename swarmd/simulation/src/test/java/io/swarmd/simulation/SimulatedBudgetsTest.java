package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Limits of the costs of a manager and a worker. A commit that raises one says why (CONTRIBUTING.md). */
class SimulatedBudgetsTest {

  private static final int MAX_ENTRIES_FOR_A_TASK = 8;
  private static final int MAX_EVENTS_IN_AN_IDLE_MINUTE = 175;
  private static final int MAX_EVENTS_FOR_A_SERVICE = 210;

  private final OutageCluster swarm = new OutageCluster(1, 1, 1);

  @Test
  void raftEntriesFromScalingUpUntilTheTaskRuns() {
    swarm.create("web", _ -> { });
    swarm.converge();
    swarm.advance(60);
    long before = swarm.view().version();

    swarm.update("web", spec -> spec.getReplicatedBuilder().setReplicas(2));
    swarm.advance(60);

    assertThat(swarm.running("web")).hasSize(2);
    assertThat(swarm.view().version() - before).isLessThanOrEqualTo(MAX_ENTRIES_FOR_A_TASK);
  }

  @Test
  void timersAndMessagesWhileTenServicesAreIdle() {
    for (int number = 0; number < 10; number++) {
      swarm.create("web" + number, _ -> { });
    }
    swarm.converge();
    swarm.advance(120);
    long version = swarm.view().version();

    int events = eventsIn(Duration.ofMinutes(10));

    assertThat(events / 10).isLessThanOrEqualTo(MAX_EVENTS_IN_AN_IDLE_MINUTE);
    assertThat(swarm.view().version()).as("the store's version").isEqualTo(version);
  }

  @Test
  void wakeUpsAndMessagesUntilANewServiceRuns() {
    swarm.create("first", _ -> { });
    swarm.converge();
    swarm.advance(60);

    swarm.create("web", _ -> { });
    int events = eventsIn(Duration.ofSeconds(10));

    assertThat(swarm.running("web")).hasSize(1);
    assertThat(events).isLessThanOrEqualTo(MAX_EVENTS_FOR_A_SERVICE);
  }

  private int eventsIn(Duration time) {
    long end = swarm.environment.monotonicNanos() + time.toNanos();
    int events = 0;
    while (swarm.environment.monotonicNanos() < end && swarm.environment.step()) {
      events++;
    }
    return events;
  }
}
