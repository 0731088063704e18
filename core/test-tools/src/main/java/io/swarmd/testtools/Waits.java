package io.swarmd.testtools;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** The timeouts of waits in tests. They only end a test that fails, so they are far longer than a busy machine needs. */
public final class Waits {

  /** How long a test waits for one condition or response. */
  public static final int WAIT_TIMEOUT_SECONDS = 60;

  /** The same limit as {@link #WAIT_TIMEOUT_SECONDS}. */
  public static final Duration WAIT_TIMEOUT = Duration.ofSeconds(WAIT_TIMEOUT_SECONDS);

  /** The limit for {@code @Timeout}. A failing wait expires first, as its message is more useful. */
  public static final int TEST_SECONDS = 3 * WAIT_TIMEOUT_SECONDS;

  private Waits() {}

  /** The pause after this many attempts, where each starts a program and so takes CPU time from what it waits for. */
  public static Duration backOff(int attempts) {
    return Duration.ofMillis(Math.min(50 + 50L * attempts, 500));
  }

  /** Starts a wait of at most {@link #WAIT_TIMEOUT}. Awaitility's default is 10 s. */
  public static ConditionFactory await() {
    return Awaitility.await().atMost(WAIT_TIMEOUT);
  }

  /** Begins a wait whose failure names what did not happen. */
  public static ConditionFactory await(String description) {
    return Awaitility.await(description).atMost(WAIT_TIMEOUT);
  }
}
