package io.swarmd.raftstore;

/**
 * Detects that Ratis' thread for the log has ended, which it does without a report after an {@link Error}. It counts ticks, which
 * a paused process does not get. Used on one loop.
 */
final class LogWriterWatch {
  static final int MAX_TICKS = 600;

  private long lastFlushed;
  private int ticks;

  /** Returns true once, when entries have waited for {@link #MAX_TICKS} although the disk works. */
  boolean hasStopped(long flushed, long logged, boolean diskHangs) {
    boolean waits = flushed < logged && flushed == lastFlushed && !diskHangs;
    lastFlushed = flushed;
    ticks = waits ? ticks + 1 : 0;
    return ticks == MAX_TICKS;
  }
}
