package io.swarmd.agent.docker.image;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Reports the progress of an image transfer. Reports are rare, as each is a write on the managers. Thread-safe. */
final class TransferProgress {

  private static final int MEGABYTE = 1_000_000;
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
  /** Most transfers finish sooner. */
  private static final long INITIAL_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final String image;
  private final long size;
  private final Consumer<String> listener;
  private final LongSupplier nanos;
  private long bytes;
  private long nextNanos;

  TransferProgress(String image, long size, Consumer<String> listener, LongSupplier nanos) {
    this.image = image;
    this.size = size;
    this.listener = listener;
    this.nanos = nanos;
    this.nextNanos = nanos.getAsLong() + INITIAL_DELAY_NANOS;
  }

  synchronized void add(int more, String from) {
    bytes += more;
    long now = nanos.getAsLong();
    if (now - nextNanos >= 0) {
      nextNanos = now + INTERVAL_NANOS;
      listener.accept(image + " from " + from + ": " + bytes / MEGABYTE + " of " + size / MEGABYTE + " MB");
    }
  }
}
