package io.swarmd.swarmctl.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.ReasonTrailer;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Repeats calls while managers elect a leader, or the connection is down. */
public final class Retry {

  /** How long managers may fail to respond. */
  public static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration INTERVAL = Duration.ofMillis(250);

  private Retry() {}

  /** Whether the same call may succeed later. As in Docker, a manager without a leader responds with UNKNOWN. */
  public static boolean isTemporary(StatusRuntimeException failure) {
    return switch (failure.getStatus().getCode()) {
      case UNAVAILABLE, ABORTED, DEADLINE_EXCEEDED, CANCELLED, INTERNAL -> true;
      case UNKNOWN -> !ReasonCode.TOO_LARGE.matches(ReasonTrailer.read(failure), failure.getMessage());
      default -> false;
    };
  }

  /** For methods with an {@code idempotency_level}, and requests with an id. Throws the last failure after the timeout. */
  public static <T> T call(Invocation in, Supplier<T> call) {
    return repeat(in, call, Retry::isTemporary);
  }

  /** For a command's first call, which must fail at once if the address is wrong. */
  public static <T> T duringElection(Invocation in, Supplier<T> call) {
    return repeat(in, call, failure -> failure.getStatus().getCode() == Status.Code.UNKNOWN && isTemporary(failure));
  }

  private static <T> T repeat(Invocation in, Supplier<T> call, Predicate<StatusRuntimeException> mayPass) {
    long start = in.nanos();
    while (true) {
      try {
        return call.get();
      } catch (StatusRuntimeException failure) {
        if (!mayPass.test(failure) || in.nanos() - start > TIMEOUT.toNanos()) {
          throw failure;
        }
        in.sleep(INTERVAL);
      }
    }
  }
}
