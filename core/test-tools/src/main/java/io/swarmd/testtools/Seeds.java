package io.swarmd.testtools;

import java.util.stream.LongStream;

/**
 * Chooses the seeds of a test that uses simulated time and randomness. Such a test has the tag {@link #TAG}, so that {@link
 * SeedSearch} gives it new seeds. {@code -Dsimulation.seed=7} runs one seed, {@code -Dsimulation.seeds=50} the first fifty.
 */
public final class Seeds {

  public static final String TAG = "seeded";

  static final String SEED = "simulation.seed";

  private Seeds() {}

  /** The seeds from 1 to the given default, unless overridden. */
  public static long[] first(int defaultValue) {
    return isSingle() ? new long[] {one(0)} : LongStream.rangeClosed(1, number("simulation.seeds", defaultValue)).toArray();
  }

  /** The seed of a test that has only one. */
  public static long one(long defaultValue) {
    return number(SEED, defaultValue);
  }

  /** Whether a single seed was requested. A test then cannot expect outcomes that only some seeds produce. */
  public static boolean isSingle() {
    return System.getProperty(SEED) != null;
  }

  /** {@link Long#getLong} would use the default for a mistyped value, and the test would pass. */
  private static long number(String property, long defaultValue) {
    return Long.parseLong(System.getProperty(property, Long.toString(defaultValue)));
  }
}
