package io.swarmd.network.names;

import io.swarmd.network.names.outside.Upstream;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the resources that one task's queries use. Further queries are dropped, so that other tasks are not affected.
 *
 * @param outside resolves names outside the cluster for the task
 * @param waiting limits the queries that wait for an answer
 */
record QueryQuota(Upstream outside, Semaphore waiting) {

  private static final Logger LOG = LoggerFactory.getLogger(QueryQuota.class);
  private static final int MAX_WAITING = 1_024;

  QueryQuota(Upstream outside) {
    this(outside, new Semaphore(MAX_WAITING));
  }

  boolean isIdle() {
    return waiting.availablePermits() == MAX_WAITING;
  }

  /** Waits until no query waits for its answer, or for the timeout. */
  void awaitIdle(long nanos) {
    try {
      if (waiting.tryAcquire(MAX_WAITING, nanos, TimeUnit.NANOSECONDS)) {
        waiting.release(MAX_WAITING);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs blocking work on a new thread. At the limit, it does nothing, and the client will repeat its query. */
  void inBackground(Runnable work) {
    if (waiting.tryAcquire()) {
      Thread.ofVirtual().name("name-question").start(() -> {
        try {
          work.run();
        } catch (RuntimeException failed) {
          LOG.warn("cannot answer a DNS query", failed);
        } finally {
          waiting.release();
        }
      });
    }
  }
}
