package io.swarmd.raftstore.consistency;

/**
 * Each forced new cluster starts a new range of Raft terms. So every later member learns and stores the epoch with the term,
 * whatever its release.
 */
public final class Epochs {
  private static final long TERMS = 1_000_000;

  private Epochs() {}

  static long of(long term) {
    return term / TERMS;
  }

  /** The first term of the following epoch. */
  public static long nextTerm(long term) {
    return (of(term) + 1) * TERMS;
  }
}
