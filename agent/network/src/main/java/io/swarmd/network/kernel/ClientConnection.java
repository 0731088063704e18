package io.swarmd.network.kernel;

import io.swarmd.model.address.IpAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * A TCP connection that a program has accepted from another namespace.
 *
 * @param sinceReceived empty if the client has sent no data
 * @param sinceSent empty if the program has sent no data
 * @param hasQueuedData whether the client has yet to acknowledge some of it
 */
public record ClientConnection(IpAddress peer, Optional<Duration> sinceReceived, Optional<Duration> sinceSent,
    boolean hasQueuedData) {

  /** A connection without data for this long is taken to be in a client's pool. */
  public static final Duration IDLE_TIME = Duration.ofSeconds(2);
  private static final Duration MIN_STREAM_TIME = Duration.ofMillis(250);

  /** Guesses without knowing the protocol: the client has sent last, or a long response is still being sent. */
  public boolean hasRequestInFlight() {
    if (sinceReceived.isEmpty() || sinceSent.isEmpty()) {
      return sinceReceived.isPresent();
    }
    Duration responseTime = sinceReceived.get().minus(sinceSent.get());
    boolean isSending = hasQueuedData || sinceSent.get().compareTo(IDLE_TIME) < 0;
    return responseTime.isNegative() || (isSending && responseTime.compareTo(MIN_STREAM_TIME) > 0);
  }

  /** Whether that request is an upload, a download or a slow one, and not just the latest of many. */
  public boolean hasLongRequestInFlight() {
    return hasRequestInFlight() && (isQuiet(sinceReceived) || isQuiet(sinceSent));
  }

  private static boolean isQuiet(Optional<Duration> sinceData) {
    return sinceData.filter(time -> time.compareTo(IDLE_TIME) < 0).isEmpty();
  }
}
