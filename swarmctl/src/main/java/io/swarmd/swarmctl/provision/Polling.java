package io.swarmd.swarmctl.provision;

import io.grpc.StatusRuntimeException;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.Invocation;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Waits for a condition while managers come and go. */
final class Polling {

  private Polling() {}

  /** Returns the last obstacle after the timeout. A failed call counts as one. */
  static Optional<String> untilNone(Invocation in, Duration timeout, Duration interval, Supplier<Optional<String>> obstacle) {
    long start = in.nanos();
    while (true) {
      Optional<String> found;
      try {
        found = obstacle.get();
      } catch (StatusRuntimeException failure) {
        found = Optional.of(FailureReason.of(failure.getStatus()));
      }
      if (found.isEmpty() || in.nanos() - start >= timeout.toNanos()) {
        return found;
      }
      in.sleep(interval);
    }
  }
}
