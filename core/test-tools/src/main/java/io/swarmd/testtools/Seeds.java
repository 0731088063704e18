package io.swarmd.testtools;

import java.util.stream.LongStream;

/**
 * Chooses the seeds of a test that runs on simulated time and chance. Such a test has the tag {@link #TAG}, so that
 * {@link SeedSearch} gives it new seeds. {@code -Dsimulation.seed=7} runs one seed, {@code -Dsimulation.seeds=50} the first
 * fifty.
 */
public final class Seeds {

  public static final String TAG = "seeded";

  static final String SEED = "simulation.seed";

  private Seeds() {}

  /** The seeds from 1 to {@code usual}, unless others are asked for. */
  public static long[] first(int usual) {
    return isOne() ? new long[] {one(0)} : LongStream.rangeClosed(1, number("simulation.seeds", usual)).toArray();
  }

  /** The seed of a test that has only one. */
  public static long one(long usual) {
    return number(SEED, usual);
  }

  /** Whether a single seed is asked for. A test then cannot expect what only some of its seeds bring about. */
  public static boolean isOne() {
    return System.getProperty(SEED) != null;
  }

  /** {@link Long#getLong} would take the usual value in place of a mistyped one, and the test would pass. */
  private static long number(String property, long usual) {
    return Long.parseLong(System.getProperty(property, Long.toString(usual)));
  }
}
