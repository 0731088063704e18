package io.swarmd.csi;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.loop.FailureCause;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Stream;

/** Classifies failed calls to a CSI plugin. Pure functions. */
public final class DriverFailure {

  private static final Set<Status.Code> LASTING = Set.of(
      Status.Code.INVALID_ARGUMENT, Status.Code.ALREADY_EXISTS, Status.Code.OUT_OF_RANGE, Status.Code.UNIMPLEMENTED,
      Status.Code.PERMISSION_DENIED, Status.Code.UNAUTHENTICATED);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);
  private static final int DOUBLINGS_MAX = 10;

  private DriverFailure() {}

  /** Whether a retry may succeed. Otherwise the volume, a secret or the plugin must change first. */
  public static boolean isTransient(Throwable failure) {
    return !LASTING.contains(status(failure).getCode());
  }

  /** The backoff before the next attempt, which grows with each failure. */
  public static Duration pause(int failures) {
    Duration pause = FIRST_PAUSE.multipliedBy(1L << Math.clamp(failures - 1, 0, DOUBLINGS_MAX));
    return pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE;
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
  static StatusRuntimeException of(String method, Throwable failure, Duration limit) {
    Status status = Status.fromThrowable(failure);
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED -> status.withDescription(
          method + " timed out after " + limit.toSeconds() + " s").asRuntimeException();
      case UNAVAILABLE -> status.getCause() == null ? status.asRuntimeException()
          : status.withDescription("the driver does not respond").asRuntimeException();
      default -> status.asRuntimeException();
    };
  }
}
