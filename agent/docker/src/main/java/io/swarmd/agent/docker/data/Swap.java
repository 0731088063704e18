package io.swarmd.agent.docker.data;

import java.io.IOException;

/**
 * How one run exchanges the files of a home with those in its spare volume. The spare keeps the old ones, so an undo is another
 * run with the same spare. Calls block, and can be repeated after a crash.
 */
sealed interface Swap permits VolumeSwap, HostPathSwap {

  SwapJournal.Entry state() throws IOException;

  /** Leaves the phase NEW, unless it throws. */
  void begin() throws IOException;

  /** Reaches the phase SWAPPED or ABORTED from any but NEW, unless it throws. */
  void complete() throws IOException;

  /** Makes sure that a run in the phase NEW never changes the files. */
  void abort(String error) throws IOException;

  /** Whether the home had no data before. */
  boolean replacedNothing() throws IOException;
}
