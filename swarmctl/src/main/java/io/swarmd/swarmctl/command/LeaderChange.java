package io.swarmd.swarmctl.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.function.Supplier;

/** Lets a waiting command continue through an election. */
public final class LeaderChange {

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private LeaderChange() {}

  /** As in Docker, a manager without a leader responds with UNKNOWN. */
  public static boolean mayHaveCaused(StatusRuntimeException failure) {
    Status.Code code = failure.getStatus().getCode();
    return code == Status.Code.UNAVAILABLE || code == Status.Code.UNKNOWN;
  }

  /** Only for idempotent calls. Throws the last failure after the timeout. */
  public static <T> T retry(Invocation in, Supplier<T> call) {
    long start = in.nanos();
    while (true) {
      try {
        return call.get();
      } catch (StatusRuntimeException failure) {
        if (!mayHaveCaused(failure) || in.nanos() - start > TIMEOUT.toNanos()) {
          throw failure;
        }
        in.sleep(RETRY_INTERVAL);
      }
    }
  }
}
