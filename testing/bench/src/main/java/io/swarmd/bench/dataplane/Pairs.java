package io.swarmd.bench.dataplane;

import io.swarmd.bench.measure.Median;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;

/**
 * Two alternatives that are measured in turn, so that other load on the machine affects both equally.
 *
 * @param ours results of our alternative
 * @param plain results of the baseline
 */
record Pairs(double[] ours, double[] plain) {

  /** Measures both alternatives several times. They take turns to begin, and the first pair is only a warm-up. */
  static Pairs measure(int times, DoubleSupplier ours, DoubleSupplier plain) {
    List<double[]> pairs = new ArrayList<>();
    for (int pair = 0; pair <= times; pair++) {
      boolean oursFirst = pair % 2 == 0;
      double first = (oursFirst ? ours : plain).getAsDouble();
      double second = (oursFirst ? plain : ours).getAsDouble();
      pairs.add(oursFirst ? new double[] {first, second} : new double[] {second, first});
    }
    return new Pairs(column(pairs, 0), column(pairs, 1));
  }

  private static double[] column(List<double[]> pairs, int which) {
    return pairs.stream().skip(1).mapToDouble(pair -> pair[which]).toArray();
  }

  /** The median of the ratios within the pairs. */
  double ratio() {
    return Median.of(IntStream.range(0, ours.length).mapToDouble(pair -> ours[pair] / plain[pair]).toArray());
  }

  /** The median of the differences within the pairs. */
  double difference() {
    return Median.of(IntStream.range(0, ours.length).mapToDouble(pair -> ours[pair] - plain[pair]).toArray());
  }
}
