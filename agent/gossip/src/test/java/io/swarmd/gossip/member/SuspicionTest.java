package io.swarmd.gossip.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.gossip.member.MemberStates.Suspicion;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The expected times are those of Engines (docs/reference/gossip.md, 2.4). */
class SuspicionTest {

  @Test
  void inSmallClustersOneReportIsEnough() {
    assertThat(new Suspicion("a", 3).timeout()).isEqualTo(Duration.ofSeconds(4));
  }

  @Test
  void eachFurtherReportShortensTheTimeout() {
    Suspicion suspicion = new Suspicion("a", 10);

    assertThat(suspicion.timeout()).isEqualTo(Duration.ofSeconds(24));
    assertThat(suspicion.confirm("a")).isFalse();
    assertThat(suspicion.confirm("b")).isTrue();
    assertThat(suspicion.timeout()).isBetween(Duration.ofSeconds(11), Duration.ofSeconds(12));
    assertThat(suspicion.confirm("c")).isTrue();
    assertThat(suspicion.timeout()).isEqualTo(Duration.ofSeconds(4));
    assertThat(suspicion.confirm("d")).isFalse();
  }

  @Test
  void theTimeoutGrowsWithTheCluster() {
    assertThat(new Suspicion("a", 100).timeout()).isEqualTo(Duration.ofSeconds(48));
  }
}
