package io.swarmd.store.control;

import io.swarmd.model.record.UnreadableRecordException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one object from stopping a control loop for all others. The first failure is thrown, so the loop restarts: that rebuilds
 * its in-memory state, and ends a simulation. If failures continue, each failing object is logged and skipped instead. A loop
 * keeps one instance across its restarts.
 */
public final class ObjectFailures {

  /** How long a skipped object should wait for its next try, and how often it is logged. */
  public static final Duration RETRY = Duration.ofMinutes(1);

  private static final Logger log = LoggerFactory.getLogger(ObjectFailures.class);
  private static final Duration FAILURE_WINDOW = Duration.ofMinutes(10);

  private final Map<Object, Instant> logged = new HashMap<>();
  private Instant lastFailure = Instant.MIN;

  /**
   * Does the loop's work for one object.
   *
   * @param object names the object in the log
   * @return false if the object was skipped
   */
  public boolean attempt(Object object, Instant now, Runnable work) {
    try {
      work.run();
      return true;
    } catch (RuntimeException | StackOverflowError failure) {
      // A restart repairs no stored record.
      if (!(failure instanceof UnreadableRecordException) && isFirstFailure(now)) {
        logged.clear();
        throw failure;
      }
      if (!logged.getOrDefault(object, Instant.MIN).isAfter(now.minus(RETRY))) {
        logged.put(object, now);
        log.error("a control loop skips {} and continues with the other objects", object, failure);
      }
      return false;
    }
  }

  private boolean isFirstFailure(Instant now) {
    boolean isFirst = lastFailure.isBefore(now.minus(FAILURE_WINDOW));
    lastFailure = now;
    return isFirst;
  }
}
