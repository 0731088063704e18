package io.swarmd.history.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThrottleTest {

  private Duration now = Duration.ZERO;

  @ParameterizedTest
  @CsvSource({"0, 10", "500, 10", "501, 20", "2000, 40", "9000, 90"})
  void slowerTaskRunsLessOften(long taskMillis, long periodSeconds) {
    Throttle throttle = new Throttle(() -> now.toNanos());
    List<Long> starts = new ArrayList<>();
    for (int second = 0; second < 300; second += 10) {
      now = Duration.ofSeconds(second);
      throttle.runOrSkip(() -> {
        starts.add(now.toSeconds());
        now = now.plusMillis(taskMillis);
      });
    }

    assertThat(starts).startsWith(0L, periodSeconds, 2 * periodSeconds);
  }
}
