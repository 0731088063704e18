package io.swarmd.orchestrator.restart;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.model.task.Slot;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DelayedStartTest {

  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  @ParameterizedTest
  @CsvSource({"0, 60", "10, 60", "90, 90"})
  @Tag("orchestration-54")
  void usesLongerOfDelayAndTimeoutIfOldTaskNeverStops(long delaySeconds, long startsAfter) {
    DelayedStart start = DelayedStart.of(Task.getDefaultInstance(), Slot.numbered("s", 1), Duration.ofSeconds(delaySeconds),
        Optional.of(Task.getDefaultInstance()), NOW);
    assertThat(start.dueAt()).isEqualTo(NOW.plusSeconds(startsAfter));
  }
}
