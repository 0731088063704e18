package io.swarmd.csi;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.loop.Backoff;
import io.swarmd.loop.FailureCause;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Stream;

/** Classifies failed calls to a CSI plugin. Pure functions. */
public final class DriverFailure {

  private static final Set<Status.Code> PERMANENT = Set.of(
      Status.Code.INVALID_ARGUMENT, Status.Code.ALREADY_EXISTS, Status.Code.OUT_OF_RANGE, Status.Code.UNIMPLEMENTED,
      Status.Code.PERMISSION_DENIED, Status.Code.UNAUTHENTICATED);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofMinutes(1));

  private DriverFailure() {}

  /** Whether a retry may succeed. Otherwise the volume, a secret or the plugin must change first. */
  public static boolean isTransient(Throwable failure) {
    return !PERMANENT.contains(status(failure).getCode());
  }

  /** The backoff before the next attempt, which grows with each failure. */
  public static Duration backoff(int failures) {
    return BACKOFF.after(failures);
  }

  /** The plugin's error message, or the status code if there is none. */
  public static String reason(Throwable failure) {
    Status status = status(failure);
    return Stream.of(status.getDescription(), status.getCause() == null ? null : status.getCause().getMessage())
        .filter(text -> text != null && !text.isBlank()).findFirst().map(String::strip).orElse(status.getCode().name());
  }

  private static Status status(Throwable failure) {
    return Status.fromThrowable(FailureCause.of(failure));
  }

  /** Replaces gRPC's messages, which do not help users. */
  static StatusRuntimeException of(String method, Throwable failure, Duration timeout) {
    Status status = Status.fromThrowable(failure);
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED -> status.withDescription(
          method + " timed out after " + timeout.toSeconds() + " s").asRuntimeException();
      case UNAVAILABLE -> status.getCause() == null ? status.asRuntimeException()
          : status.withDescription("the driver does not respond").asRuntimeException();
      default -> status.asRuntimeException();
    };
  }
}
