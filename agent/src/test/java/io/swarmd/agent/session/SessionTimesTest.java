package io.swarmd.agent.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SessionTimesTest {

  @Test
  void eachTryAfterATimeoutWaitsLongerUpToALimit() {
    assertThat(IntStream.of(0, 1, 2, 3, 4, 5, 1000).mapToObj(SessionTimes.DEFAULTS::firstAnswer).map(Duration::toSeconds))
        .containsExactly(5L, 6L, 8L, 12L, 20L, 20L, 20L);
  }
}
