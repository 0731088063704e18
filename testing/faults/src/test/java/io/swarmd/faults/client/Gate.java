package io.swarmd.faults.client;

/** Pauses clients and waits until all of them are idle. Thread-safe. */
final class Gate {

  private boolean open = true;
  private boolean over;
  private int inside;

  /** Waits for permission to work. Returns false when the client should end. */
  synchronized boolean enter() {
    while (!open && !over) {
      await();
    }
    if (!over) {
      inside++;
    }
    return !over;
  }

  synchronized void leave() {
    inside--;
    notifyAll();
  }

  /** Pauses the clients. Returns when all are idle. */
  synchronized void close() {
    open = false;
    while (inside > 0) {
      await();
    }
  }

  synchronized void open() {
    open = true;
    notifyAll();
  }

  /** Ends all clients. */
  synchronized void end() {
    over = true;
    notifyAll();
  }

  private void await() {
    try {
      wait();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
  }
}
