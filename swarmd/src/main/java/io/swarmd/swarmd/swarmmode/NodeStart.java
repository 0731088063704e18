package io.swarmd.swarmd.swarmmode;

import io.swarmd.dockerapi.http.Failure;
import io.swarmd.loop.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A node that is being started on its own thread. Callers can wait for it, and cancel it while it waits for other machines.
 * Whoever requested the start gets its failure; once nobody waits any more, it is retried until it succeeds.
 *
 * @param <T> the node that serves
 */
final class NodeStart<T> {

  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(10));

  /** One try to start the node. */
  interface Attempt<T> {

    /** Returns the node once it serves; cleans up completely when it fails to start. */
    T run();

    /** Called before the pause and the next try. Throws the failure when another try would be useless. */
    void failed(Failure reason, Duration pause);

    /** Called when that pause is over, or cancelled. */
    default void pauseEnded() {}
  }

  private final CompletableFuture<T> outcome = new CompletableFuture<>();
  private final Thread thread;
  private Duration delay = Duration.ZERO;
  private boolean retrying;
  private boolean finished;

  NodeStart(Attempt<T> attempt) {
    thread = Thread.ofVirtual().name("node-start").unstarted(() -> {
      try {
        sleep(delay, new Failure(503, "the start of this node was cancelled"));
        outcome.complete(retry(attempt));
      } catch (RuntimeException | Error failure) {
        outcome.completeExceptionally(failure);
      }
    });
  }

  private T retry(Attempt<T> attempt) {
    Duration pause = BACKOFF.initial();
    while (true) {
      try {
        return attempt.run();
      } catch (Failure failure) {
        if (isLast()) {
          throw failure;
        }
        attempt.failed(failure, pause);
        try {
          sleep(pause, failure);
        } finally {
          attempt.pauseEnded();
        }
        pause = BACKOFF.next(pause);
      }
    }
  }

  private synchronized boolean isLast() {
    finished |= !retrying;
    return finished;
  }

  /** @param before reported as the cause if the start is cancelled during the pause */
  private static void sleep(Duration pause, Failure before) {
    try {
      TimeUnit.NANOSECONDS.sleep(pause.toNanos());
    } catch (InterruptedException givenUp) {
      throw before;
    }
  }

  /** No caller waits for it (any more): from now on failures are retried. Returns false when it has already failed. */
  synchronized boolean keepTrying() {
    retrying = true;
    return !finished;
  }

  void begin(Duration after) {
    delay = after;
    thread.start();
  }

  /** The node, or the reason why it does not start. */
  CompletableFuture<T> outcome() {
    return outcome;
  }

  /**
   * Cancels the start while it waits for other machines, and returns a future for its end. A start that is further along
   * completes first.
   */
  CompletableFuture<Void> cancel() {
    synchronized (this) {
      finished = true;
    }
    thread.interrupt();
    return outcome.handle((node, failure) -> null);
  }
}
