package io.swarmd.network.proxy;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The latest run of unsuccessful responses of a route. Pure.
 *
 * @param answers the last counters, by the first digit of the status
 * @param serverErrors since the last response with a status below 500
 * @param rejected whether there was a response, and all since the last success had a status from 400 on
 */
record ResponseStreak(List<Long> answers, long serverErrors, boolean rejected, long lastErrorNanos) {

  /** Fewer may be one visitor at one broken page. */
  private static final int MIN_FAILURES = 5;
  private static final Duration EXPIRY = Duration.ofMinutes(10);
  private static final int CLIENT_ERRORS = 3;
  private static final int SERVER_ERRORS = 4;

  static ResponseStreak startingAt(List<Long> answers) {
    return new ResponseStreak(answers, 0, false, 0);
  }

  ResponseStreak after(List<Long> latest, long nowNanos) {
    if (IntStream.range(0, CLIENT_ERRORS).anyMatch(index -> added(latest, index) != 0)) {
      return startingAt(latest);
    }
    if (added(latest, CLIENT_ERRORS) > 0) {
      return new ResponseStreak(latest, 0, true, nowNanos);
    }
    if (added(latest, SERVER_ERRORS) > 0) {
      return new ResponseStreak(latest, serverErrors + added(latest, SERVER_ERRORS), true, nowNanos);
    }
    boolean isOld = nowNanos - lastErrorNanos > EXPIRY.toNanos();
    return new ResponseStreak(latest, isOld ? 0 : serverErrors, rejected, lastErrorNanos);
  }

  private long added(List<Long> latest, int index) {
    return latest.get(index) - answers.get(index);
  }

  boolean hasErrors() {
    return serverErrors > 0;
  }

  boolean isFailing() {
    return serverErrors >= MIN_FAILURES;
  }
}
