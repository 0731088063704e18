package io.swarmd.store.control;

import io.grpc.Status;
import io.swarmd.loop.FailureCause;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** How one attempt of an {@link AsyncCall} ended. */
public sealed interface CallResult<T> {

  record Succeeded<T>(T value) implements CallResult<T> {}

  record Failed<T>(Throwable cause) implements CallResult<T> {}

  /** There was no response, so the call may have taken effect, or still may. */
  record Unknown<T>(Throwable cause) implements CallResult<T> {}

  static <T> CallResult<T> ofFailure(Throwable failure) {
    Throwable cause = FailureCause.of(failure);
    return switch (Status.fromThrowable(cause).getCode()) {
      case DEADLINE_EXCEEDED, UNAVAILABLE, CANCELLED -> new Unknown<>(cause);
      default -> cause instanceof TimeoutException ? new Unknown<>(cause) : new Failed<>(cause);
    };
  }

  /** For calls that are safe to repeat, where an unknown outcome is handled like a failure. */
  default <R> R fold(Function<T, R> onSuccess, Function<Throwable, R> otherwise) {
    return switch (this) {
      case Succeeded(T value) -> onSuccess.apply(value);
      case Failed(Throwable cause) -> otherwise.apply(cause);
      case Unknown(Throwable cause) -> otherwise.apply(cause);
    };
  }
}
