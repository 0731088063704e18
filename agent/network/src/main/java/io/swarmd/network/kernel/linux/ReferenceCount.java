package io.swarmd.network.kernel.linux;

import java.util.function.Supplier;

/**
 * Releases a resource once it is closed and no call uses it any more. So no call can use a file descriptor that was reassigned.
 */
final class ReferenceCount {

  private final String name;
  private final Runnable release;
  private boolean closed;
  private int users = 1;

  ReferenceCount(String name, Runnable release) {
    this.name = name;
    this.release = release;
  }

  <T> T during(Supplier<T> work) {
    enter();
    try {
      return work.get();
    } finally {
      leave();
    }
  }

  void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    leave();
  }

  private synchronized void enter() {
    if (closed) {
      throw new IllegalStateException(name + " is closed");
    }
    users++;
  }

  private void leave() {
    boolean last;
    synchronized (this) {
      last = --users == 0;
    }
    if (last) {
      release.run();
    }
  }
}
