package io.swarmd.agent.docker.capture;

import io.swarmd.model.resource.Amounts;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps a round from filling the disk, which it usually shares with the applications. Thread-safe. */
final class DiskRoom {

  private static final long CHECK_INTERVAL_BYTES = 4 << 20;

  private final KeptCopies copies;
  private final AtomicLong unchecked = new AtomicLong();

  DiskRoom(KeptCopies copies) {
    this.copies = copies;
  }

  /** Deletes the idle copies of other data, if that helps. */
  void require(long bytes) throws IOException {
    long missing = copies.makeRoom(bytes);
    if (missing > 0) {
      throw new TooLargeException("its local copy needs " + Amounts.bytes(missing) + " more disk space than its node has free");
    }
  }

  void used(long bytes) throws IOException {
    if (unchecked.addAndGet(bytes) >= CHECK_INTERVAL_BYTES) {
      unchecked.set(0);
      require(0);
    }
  }
}
