package io.swarmd.model.update;

import io.swarmd.api.ServiceSpec;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Measures how long a service of a deploy has been unable to start its tasks. Not thread-safe. */
public final class StuckTimer {

  /** Long enough for services that fail until another one is up, and for a node that restarts. */
  public static final Duration TIMEOUT = Duration.ofMinutes(2);

  private Optional<Instant> since = Optional.empty();
  private Instant last = Instant.EPOCH;
  private long maxDone;

  /** A new task may need the port or resources of one that is still stopping. */
  public static Duration limit(ServiceSpec spec) {
    return TIMEOUT.plus(WireTime.duration(spec.getTask().getContainer().getStopGracePeriod()));
  }

  /** Returns for how long it has been stuck without another task being done; zero if it is not stuck now. */
  public Duration observe(boolean isStuck, long done, Instant now) {
    // Every new task is briefly unassigned, so problems long past do not count.
    if (done > maxDone || now.isAfter(last.plus(TIMEOUT.dividedBy(2)))) {
      maxDone = Math.max(maxDone, done);
      since = Optional.empty();
    }
    if (!isStuck) {
      return Duration.ZERO;
    }
    last = now;
    since = Optional.of(since.orElse(now));
    return Duration.between(since.get(), now);
  }
}
