package io.swarmd.swarmctl.service.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MonitorPeriodTest {

  private static final Instant LEADER_TIME = Instant.parse("2026-11-21T03:12:00Z");
  private static final Duration PERIOD = Duration.ofSeconds(5);

  private final MonitorPeriod monitor = new MonitorPeriod(Service.getDefaultInstance(), LEADER_TIME, 0);

  private static Task running(String id, int ageSeconds) {
    return Task.newBuilder().setId(id).setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING)
        .setAppliedAt(WireTime.timestamp(LEADER_TIME.minusSeconds(ageSeconds)))).build();
  }

  private static int secondsLeft(MonitorPeriod period) {
    return (int) Math.max(0, period.remaining(PERIOD, 0).toSeconds());
  }

  @ParameterizedTest
  @CsvSource({"3600, 0", "3, 2", "0, 5", "-30, 5"})
  void countsFromTheStartOfTheNewestTask(int age, int left) {
    monitor.observe(List.of(running("old", 7200), running("new", age)), 0);
    assertThat(secondsLeft(monitor)).isEqualTo(left);
  }

  @Test
  void aReplacementGetsTheWholePeriodWhateverItsLeadersClockSays() {
    monitor.observe(List.of(running("first", 4)), 0);
    monitor.observe(List.of(running("second", 3600)), 0);
    assertThat(secondsLeft(monitor)).isEqualTo(5);
  }

  @Test
  void aLatePollDoesNotExtendThePeriod() {
    long poll = TimeUnit.SECONDS.toNanos(3);
    monitor.reset(0);
    monitor.observe(List.of(running("new", -1)), poll);
    assertThat(monitor.remaining(PERIOD, poll)).hasSeconds(3);
  }

  @Test
  void aChangedGlobalServiceGetsTheWholePeriod() {
    Service.Builder global = Service.newBuilder();
    global.getSpecBuilder().getGlobalBuilder();
    MonitorPeriod changed = new MonitorPeriod(global.build(), LEADER_TIME, 0);
    changed.observe(List.of(running("old", 3600)), 0);
    assertThat(secondsLeft(changed)).isEqualTo(5);
  }
}
