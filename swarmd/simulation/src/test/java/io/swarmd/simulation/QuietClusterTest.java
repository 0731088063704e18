package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Seeds;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nothing degrades in a cluster that runs for a long time without much change. {@code -Dsimulation.seed=7} selects another
 * seed.
 */
class QuietClusterTest {

  @Test
  @Tag(Seeds.TAG)
  @Tag("longer")
  void aMonthPasses() {
    QuietCluster.Result month = simulate(30, Duration.ofDays(5));
    // The workload may remove nodes. Each that stays needs six certificates of five days.
    assertThat(month.nodesLeft()).isPositive();
    assertThat(month.certificates()).as("certificates issued").isGreaterThan(6 * month.nodesLeft());
    assertThat(month.keyChanges()).as("changes of the network keys").isGreaterThan(30);
  }

  @Test
  @Tag("soak")
  void aYearPasses() {
    QuietCluster.Result year = simulate(365, Duration.ofDays(90));
    assertThat(year.certificates()).as("certificates issued").isGreaterThan(6 * year.nodesLeft());
    assertThat(year.keyChanges()).as("changes of the network keys").isGreaterThan(600);
  }

  private static QuietCluster.Result simulate(int days, Duration certificates) {
    long began = System.nanoTime();
    QuietCluster.Result result = QuietCluster.runDays(Seeds.one(1), days, certificates);
    System.out.println(days + " quiet days in " + Duration.ofNanos(System.nanoTime() - began).toSeconds() + " s: " + result);
    assertThat(result.roots()).as("rotations of the root").isGreaterThanOrEqualTo(3);
    assertThat(result.neverCame()).as("nodes removed because they never came").isEqualTo(result.away());
    return result;
  }
}
