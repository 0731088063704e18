package io.swarmd.stacks.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.model.rollout.RequestCounts.Counts;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErrorBurstTest {

  private final ErrorBurst errors = new ErrorBurst();

  private Optional<String> read(long bad, long all, double oldRatio, int second) {
    errors.read(List.of(Task.getDefaultInstance()), _ -> Optional.of(new Counts(bad, all)), true,
        Instant.EPOCH.plusSeconds(second));
    return errors.find(oldRatio, _ -> false);
  }

  @ParameterizedTest
  @CsvSource({"4, 4, 0, false", "5, 5, 0, true", "20, 100, 0, false", "21, 100, 0, true", "60, 100, 0.5, false"})
  void needsFiveErrorsAndTwentyPointsMore(long bad, long all, double oldRatio, boolean fails) {
    assertThat(read(bad, all, oldRatio, 0).isPresent()).isEqualTo(fails);
  }

  @Test
  void earlierSuccessesDoNotHideABurst() {
    assertThat(read(0, 1000, 0, 0)).isEmpty();
    assertThat(read(10, 1010, 0, 11)).contains("failed 10 of its last 10 requests");
  }
}
