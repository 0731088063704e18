package io.swarmd.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LineTest {

  private static Line line(Row row, List<Double> ours, List<Double> theirs) {
    return new Line(row, Side.ENGINE, Map.of(Side.SWARMD, ours, Side.ENGINE, theirs), Map.of(), 0);
  }

  @Test
  void higherRateIsFaster() {
    assertThat(line(Row.CALLERS_16, List.of(100.0, 900.0, 300.0), List.of(200.0)).timesAsFast()).hasValue(1.5);
  }

  @Test
  void fewerSecondsAreQuicker() {
    assertThat(line(Row.UPDATE, List.of(2.0), List.of(5.0)).timesAsFast()).hasValue(2.5);
  }

  @Test
  void memoryHasNoSpeed() {
    assertThat(line(Row.MANAGER_MEMORY, List.of(200.0), List.of(100.0)).timesAsFast()).isEmpty();
  }

  @Test
  void aGoalAgainstTheEnginesIsMissedBelowIt() {
    assertThat(line(Row.CALLERS_16, List.of(149.0), List.of(100.0)).missed()).isTrue();
    assertThat(line(Row.CALLERS_16, List.of(150.0), List.of(100.0)).missed()).isFalse();
  }

  @Test
  void absoluteGoalIsMissedAboveIt() {
    assertThat(line(Row.MANAGER_MEMORY, List.of(136.0), List.of(900.0)).missed()).isTrue();
    assertThat(line(Row.MANAGER_MEMORY, List.of(135.0), List.of(1.0)).missed()).isFalse();
  }

  @Test
  void relativeGoalIsUndecidedWithoutEngines() {
    Line alone = new Line(Row.CALLERS_16, Side.ENGINE, Map.of(Side.SWARMD, List.of(1.0)), Map.of(), 0);

    assertThat(alone.timesAsFast()).isEmpty();
    assertThat(alone.missed()).isFalse();
  }

  @Test
  void goalAgainstAnotherCheckoutIsEqualSpeed() {
    assertThat(againstCheckout(95).missed()).isFalse();
    assertThat(againstCheckout(85).missed()).isTrue();
  }

  private static Line againstCheckout(double ours) {
    return new Line(Row.CALLERS_64, Side.RELEASE, Map.of(Side.SWARMD, List.of(ours), Side.RELEASE, List.of(100.0)), Map.of(), 0);
  }
}
