package io.swarmd.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.bench.cluster.BenchFailure;
import io.swarmd.bench.measure.OtherPrograms.Usage;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TurnsTest {

  private final Results results = new Results();
  private final Trial trial = new Trial(
      new Plan(Path.of("."), Path.of("."), true, 3, 20, Optional.empty()), Set.of(Row.CALLERS_16, Row.CALLERS_64), results);

  @Test
  void aSideThatDoesNotStartIsReportedAndLeftOut() {
    try (Turns<Swarm> turns = new Turns<>(trial)) {
      turns.enter(Side.ENGINE, () -> {
        throw new BenchFailure("no disk");
      });
      turns.measure(Row.CALLERS_16, swarm -> 1);
    }

    assertThat(results.line(Row.CALLERS_16, Side.ENGINE).failures()).isEqualTo(Map.of(Side.ENGINE, "no disk"));
    assertThat(results.line(Row.CALLERS_64, Side.ENGINE).failures()).isEqualTo(Map.of(Side.ENGINE, "no disk"));
    assertThat(results.line(Row.CALLERS_16, Side.ENGINE).samples()).isEmpty();
  }

  @Test
  void rowsMeasuredBeforeFailureAreKept() {
    trial.recordResults(Side.SWARMD, Map.of(Row.CALLERS_16, 5.0, Row.START, 2.0), Usage.NONE);

    trial.failed(Side.SWARMD, Set.of(Row.CALLERS_64), new BenchFailure("gone"));

    assertThat(results.line(Row.CALLERS_16, Side.ENGINE).failures()).isEmpty();
    assertThat(results.line(Row.CALLERS_64, Side.ENGINE).failures()).containsEntry(Side.SWARMD, "gone");
    assertThat(results.line(Row.START, Side.ENGINE).samples()).as("a row that was not requested").isEmpty();
  }

  @Test
  void trialSizeIsReducedButNeverZero() {
    assertThat(trial.size(1000)).isEqualTo(50);
    assertThat(trial.size(10)).isEqualTo(1);
  }
}
