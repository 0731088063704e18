package io.swarmd.bench.measure;

import java.util.Arrays;

/** Computes medians. */
public final class Median {

  private Median() {}

  /** Returns the upper median. Needs at least one value. */
  public static double of(double... values) {
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    return sorted[sorted.length / 2];
  }
}
