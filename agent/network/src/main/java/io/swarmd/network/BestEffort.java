package io.swarmd.network;

import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs kernel work whose failure must not stop other work. Failures are logged, and {@link NetworkReconciler} repairs them. */
final class BestEffort {

  private static final Logger log = LoggerFactory.getLogger(BestEffort.class);

  private BestEffort() {}

  /**
   * Runs the work and returns whether it succeeded.
   *
   * @param purpose for the log, for example "repair network web"
   */
  static boolean of(String purpose, Runnable work) {
    try {
      work.run();
      return true;
    } catch (RuntimeException failure) {
      log.warn("cannot {}: {}", purpose, failure.getMessage());
      return false;
    }
  }

  /** Returns the number that the work returned, or zero when it failed. */
  static int count(String purpose, IntSupplier work) {
    int[] counted = new int[1];
    of(purpose, () -> counted[0] = work.getAsInt());
    return counted[0];
  }
}
