package io.swarmd.agent.docker.image;

import io.swarmd.images.Manifest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The transfers to this node, at most one for each image. A transfer ends when it has named its image. Thread-safe. */
final class RunningTransfers {

  private static final Duration CANCEL_CHECK_INTERVAL = Duration.ofSeconds(1);
  /** A transfer may be far from its end if the user has loaded the same image meanwhile. */
  private static final Duration END_TIMEOUT = Duration.ofSeconds(10);

  private final Map<Manifest, CountDownLatch> ends = new ConcurrentHashMap<>();

  /**
   * Runs a transfer once no other one of the same image runs.
   *
   * @param checkNotCancelled throws to end the wait
   */
  <T> T run(Manifest image, Runnable checkNotCancelled, Supplier<T> transfer) {
    CountDownLatch end = new CountDownLatch(1);
    for (CountDownLatch other = ends.putIfAbsent(image, end); other != null; other = ends.putIfAbsent(image, end)) {
      await(other, CANCEL_CHECK_INTERVAL);
      checkNotCancelled.run();
    }
    try {
      return transfer.get();
    } finally {
      ends.remove(image);
      end.countDown();
    }
  }

  /** Waits, with a timeout, for the transfers of the matching images. */
  void awaitEnd(Predicate<Manifest> matches) {
    ends.forEach((image, end) -> {
      if (matches.test(image)) {
        await(end, END_TIMEOUT);
      }
    });
  }

  private static void await(CountDownLatch end, Duration timeout) {
    try {
      var _ = end.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException("interrupted", interrupted);
    }
  }
}
