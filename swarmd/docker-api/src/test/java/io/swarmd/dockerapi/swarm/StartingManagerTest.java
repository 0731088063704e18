package io.swarmd.dockerapi.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class StartingManagerTest {

  private Duration now = Duration.ZERO;
  private Duration readyAt = Duration.ZERO;
  private final StartingManager manager =
      new StartingManager(() -> now.compareTo(readyAt) < 0, () -> now.toNanos(), nanos -> now = now.plusNanos(nanos));

  private Duration waited() {
    Duration before = now;
    manager.await();
    return now.minus(before);
  }

  @Test
  void aCallWaitsUntilTheManagerIsReady() {
    readyAt = Duration.ofSeconds(7);
    assertThat(waited()).hasSeconds(7);
    assertThat(waited()).isZero();
  }

  @Test
  void eachStartHasOneTimeoutForAllCalls() {
    readyAt = Duration.ofHours(1);
    assertThat(waited()).hasSeconds(20);
    assertThat(waited()).isZero();

    now = readyAt;
    assertThat(waited()).isZero();
    readyAt = Duration.ofHours(2);
    assertThat(waited()).hasSeconds(20);
  }
}
