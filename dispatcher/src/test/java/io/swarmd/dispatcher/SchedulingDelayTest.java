package io.swarmd.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.TaskState;
import io.swarmd.dispatcher.write.TaskReports;
import io.swarmd.loop.Metrics;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.store.simulated.StoreFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The metric of how long tasks take to start. */
class SchedulingDelayTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final List<Duration> spans = new ArrayList<>();
  private final Metrics metrics = new Metrics() {
    @Override
    public void count(String name, long by, String... labels) {}

    @Override
    public void gauge(String name, double value, String... labels) {}

    @Override
    public void time(String name, Duration span, String... labels) {
      assertThat(name).isEqualTo("swarm_dispatcher_scheduling_delay_seconds");
      spans.add(span);
    }
  };
  private final TaskReports reports = new TaskReports(environment, metrics, "manager-1");

  private void report(TaskState state, String message) {
    store.store().update(transaction ->
        reports.write(transaction, "web", Samples.status(state).toBuilder().setMessage(message).build()));
    environment.runDue();
  }

  @Test
  void taskIsMeasuredOnceFromCreationUntilRunning() {
    store.commit(Samples.task("web", "n1", TaskState.ASSIGNED));
    environment.runFor(Duration.ofSeconds(3));
    report(TaskState.STARTING, "starting");
    assertThat(spans).isEmpty();

    report(TaskState.RUNNING, "started");
    assertThat(spans).singleElement().satisfies(span -> assertThat(span).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(4)));

    report(TaskState.RUNNING, "still");
    assertThat(spans).hasSize(1);
  }
}
