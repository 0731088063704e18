package io.swarmd.stacks.verify;

import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.stack.TaskProbes.Served;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Probes one new task repeatedly. */
final class TaskCheck {

  static final CallPolicy POLICY = CallPolicy.withTimeout(Duration.ofSeconds(20));
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration STEADY = Duration.ofSeconds(5);
  private static final int MAX_FAULTS = 3;

  private final AsyncCall<Optional<Served>> call;
  private final Instant firstSeen;
  private Instant nextProbe;
  private Optional<Instant> passingSince = Optional.empty();
  private String problem = "";
  private boolean isConfirmed;
  private int faults;

  /** @param isConfirmed whether an earlier leader has seen it work */
  TaskCheck(AsyncCall<Optional<Served>> call, boolean isConfirmed, Instant now) {
    this.isConfirmed = isConfirmed;
    this.call = call;
    this.firstSeen = now;
    this.nextProbe = now;
  }

  /** Starts a probe if one is due, and otherwise returns when it is. */
  Optional<Instant> probe(Supplier<CompletableFuture<Optional<Served>>> request, Expectation expected, Instant now) {
    if (call.isRunning() || now.isBefore(nextProbe)) {
      return Optional.of(nextProbe).filter(now::isBefore);
    }
    nextProbe = now.plus(INTERVAL);
    call.start(now, request, (result, at) -> {
      if (result instanceof CallResult.Succeeded(Optional<Served> served)) {
        faults = served.flatMap(expected::fault).isPresent() ? faults + 1 : 0;
        record(served.flatMap(expected::unmet), now, at);
      } else {
        problem = "cannot be checked, as its node does not respond";
      }
    });
    return Optional.empty();
  }

  /** A busy node reports an exit late, so only a probe that was sent after the steady time confirms a task. */
  private void record(Optional<String> unmet, Instant sent, Instant received) {
    problem = unmet.orElse("");
    passingSince = unmet.isPresent() ? Optional.empty() : Optional.of(passingSince.orElse(received));
    Optional<Instant> due = passingSince.map(since -> since.plus(STEADY));
    isConfirmed |= due.filter(time -> !sent.isBefore(time)).isPresent();
    due.filter(time -> time.isAfter(sent) && time.isBefore(nextProbe)).ifPresent(time -> nextProbe = time);
  }

  boolean works() {
    return isConfirmed && faults == 0;
  }

  /** Whether it has stopped working, or has not begun in time. */
  boolean hasFailed(Duration timeout, Instant now) {
    return isConfirmed ? faults >= MAX_FAULTS : !problem.isEmpty() && now.isAfter(firstSeen.plus(timeout));
  }

  boolean wasConfirmed() {
    return isConfirmed;
  }

  /** Empty if the last probe passed. */
  String problem() {
    return problem;
  }
}
