package io.swarmd.bench.compare;

import io.swarmd.bench.measure.Median;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * A row with its measurements.
 *
 * @param figures in the order of measurement
 * @param failures why figures of a side are missing
 * @param otherCores CPU cores that other programs used meanwhile
 */
record Line(Row row, Map<Side, List<Double>> figures, Map<Side, String> failures, double otherCores) {

  OptionalDouble median(Side side) {
    List<Double> measured = figures.getOrDefault(side, List.of());
    return measured.isEmpty() ? OptionalDouble.empty()
        : OptionalDouble.of(Median.of(measured.stream().mapToDouble(Double::doubleValue).toArray()));
  }

  /** How many times as fast as the other side, by the medians; empty unless both sides have figures. */
  OptionalDouble timesAsFast() {
    OptionalDouble ours = median(Side.SWARMD);
    OptionalDouble theirs = median(row.other());
    return ours.isPresent() && theirs.isPresent()
        ? row.unit.timesAsFast(ours.getAsDouble(), theirs.getAsDouble()) : OptionalDouble.empty();
  }

  boolean missed() {
    return row.goal.missedBy(median(Side.SWARMD), timesAsFast());
  }
}
