package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the simulation by seed. {@code -Dsimulation.seed=7} runs a single seed, {@code -Dsimulation.seeds=50} the first fifty;
 * {@code -Dsimulation.trace=true} prints every committed change. With {@code -Dsimulation.careful=true} all seeds are about
 * canaries and blue-green, not only every fifth.
 */
class SimulationTest {

  private static final int SEEDS = 200;
  private static final int SOAK_SEEDS = 10_000;
  /** The soak test uses other seeds than the regular build. */
  private static final long SOAK_FROM = 1_000_000;

  @Test
  @Tag(Seeds.TAG)
  @Tag("longer")
  void theClusterReachesTheDesiredStateAfterAnyFaults() {
    run(LongStream.of(Seeds.first(SEEDS)));
  }

  /** The quick run's share of the test above. */
  @Test
  void aFewSeeds() {
    run(LongStream.rangeClosed(1, 5));
  }

  @Test
  @Tag("soak")
  void manySeeds() {
    run(LongStream.range(SOAK_FROM, SOAK_FROM + Integer.getInteger("simulation.seeds", SOAK_SEEDS)));
  }

  /** These seeds failed once. A change of the code may give them other runs, so each cause has a test of its own, too. */
  @Test
  @Tag("longer")
  void seedsThatFoundSomething() {
    run(LongStream.of(222, 1_001_252, 5_000_260, 5_000_882, 5_002_363, 5_002_526, 5_002_789, 5_003_065, 5_003_069,
        7_003_541, 7_004_705, 7_111_208, 8_002_679, 8_005_766, 8_008_196, 8_009_845, 8_015_284, 8_017_287, 8_018_396));
  }

  @Test
  @Tag("longer")
  void theSameSeedGivesTheSameRun() {
    assertThat(Simulation.run(42)).isEqualTo(Simulation.run(42));
    assertThat(Simulation.run(43)).isNotEqualTo(Simulation.run(42));
  }

  private static void run(LongStream seeds) {
    long began = System.nanoTime();
    List<Simulation.Result> results = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    seeds.forEach(seed -> {
      try {
        results.add(Simulation.run(seed));
      } catch (AssertionError failure) {
        failures.add(failure.getMessage());
      }
    });
    // Of a few seeds the figures say nothing.
    if (results.size() + failures.size() >= SEEDS || Seeds.isSingle()) {
      System.out.println(summary(results, failures.size(), Duration.ofNanos(System.nanoTime() - began)));
    }
    assertThat(failures).as("seeds that failed").isEmpty();
  }

  private static String summary(List<Simulation.Result> results, int failed, Duration took) {
    Duration simulated = results.stream().map(Simulation.Result::span).reduce(Duration.ZERO, Duration::plus);
    Duration rest = results.stream().map(Simulation.Result::untilRest).max(Duration::compareTo).orElse(Duration.ZERO);
    long starts = results.stream().mapToLong(Simulation.Result::starts).sum();
    long versions = results.stream().mapToLong(Simulation.Result::version).sum();
    long acknowledged = results.stream().mapToLong(Simulation.Result::acknowledged).sum();
    int certificates = results.stream().mapToInt(Simulation.Result::certificates).sum();
    int roots = results.stream().mapToInt(Simulation.Result::roots).sum();
    double hoursPerMinute = simulated.toMillis() / 3.6e6 / (took.toMillis() / 6e4);
    return "simulation: %d seeds passed, %d failed; %.1f simulated hours in %d s, %.0f hours per minute; %d tasks "
        .formatted(results.size(), failed, simulated.toMillis() / 3.6e6, took.toSeconds(), hoursPerMinute, starts)
        + "started, %d transactions, %d writes acknowledged, %d certificates issued, %d roots rotated, at rest after at most %d s"
            .formatted(versions, acknowledged, certificates, roots, rest.toSeconds())
        + "; sticky slots found their data %d times on their node and %d times on another".formatted(
            results.stream().mapToInt(Simulation.Result::returns).sum(),
            results.stream().mapToInt(Simulation.Result::moves).sum());
  }
}
