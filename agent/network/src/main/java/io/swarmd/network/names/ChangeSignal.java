package io.swarmd.network.names;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** Lets queries wait for changes that affect their answers. */
final class ChangeSignal {

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private long changes;

  void announce() {
    lock.lock();
    try {
      changes++;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the number of changes so far. Read it before the state, so that no change is missed. */
  long count() {
    lock.lock();
    try {
      return changes;
    } finally {
      lock.unlock();
    }
  }

  /** Waits for a change after the given count. Returns false when none comes in time. */
  boolean await(long counted, long nanos) {
    lock.lock();
    try {
      long left = nanos;
      while (changes == counted && left > 0) {
        left = changed.awaitNanos(left);
      }
      return changes != counted;
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      lock.unlock();
    }
  }
}
