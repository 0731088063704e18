package io.swarmd.store.stack;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** When Docker's clients last worked on the deploy of a stack without writing a service. Only in memory. Thread-safe. */
public final class DeployActivity {

  /** A deploy is over when it has been inactive for this long. */
  public static final Duration QUIET_PERIOD = Duration.ofSeconds(5);

  private final Map<String, Instant> lastByStack = new ConcurrentHashMap<>();

  public void record(String stack, Instant now) {
    lastByStack.values().removeIf(last -> !isRecent(last, now));
    lastByStack.put(stack, now);
  }

  public Optional<Instant> last(String stack, Instant now) {
    return Optional.ofNullable(lastByStack.get(stack)).filter(last -> isRecent(last, now));
  }

  /** The clock may have been set back. */
  private static boolean isRecent(Instant last, Instant now) {
    return Duration.between(last, now).abs().compareTo(QUIET_PERIOD) < 0;
  }
}
