package io.swarmd.bench.compare;

import io.swarmd.bench.measure.Median;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * A row with its measurements.
 *
 * @param other the baseline for {@link Side#SWARMD}
 * @param samples in the order of measurement
 * @param failures why a side's results are missing
 * @param otherCores CPU cores that other programs used meanwhile
 */
record Line(Row row, Side other, Map<Side, List<Double>> samples, Map<Side, String> failures, double otherCores) {

  OptionalDouble median(Side side) {
    List<Double> measured = samples.getOrDefault(side, List.of());
    return measured.isEmpty() ? OptionalDouble.empty()
        : OptionalDouble.of(Median.of(measured.stream().mapToDouble(Double::doubleValue).toArray()));
  }

  /** The speedup over the other side, by medians; empty unless both sides have results. */
  OptionalDouble timesAsFast() {
    OptionalDouble ours = median(Side.SWARMD);
    OptionalDouble theirs = median(other);
    return ours.isPresent() && theirs.isPresent()
        ? row.unit.timesAsFast(ours.getAsDouble(), theirs.getAsDouble()) : OptionalDouble.empty();
  }

  /** Compared with another checkout, the goal is equal speed within the noise between runs. */
  Goal goal() {
    return other == Side.RELEASE && row.goal instanceof Goal.TimesAsFast ? new Goal.TimesAsFast(0.9) : row.goal;
  }

  boolean missed() {
    return goal().missedBy(median(Side.SWARMD), timesAsFast());
  }
}
