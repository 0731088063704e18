package io.swarmd.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {

  private final Backoff backoff = new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(9));

  @Test
  void doublesUpToItsLimit() {
    assertThat(Stream.iterate(Duration.ZERO, backoff::next).limit(6)).map(Duration::toSeconds)
        .containsExactly(0L, 2L, 4L, 8L, 9L, 9L);
    assertThat(Stream.of(0L, 1L, 2L, 3L, 4L, Long.MAX_VALUE).map(backoff::after)).map(Duration::toSeconds)
        .containsExactly(2L, 2L, 4L, 8L, 9L, 9L);
  }
}
