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

/** Probes one task repeatedly, and remembers since when it has worked or failed. */
final class TaskCheck {

  static final CallPolicy POLICY = CallPolicy.withTimeout(Duration.ofSeconds(20));
  static final Duration STEADY = Duration.ofSeconds(5);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final int MAX_FAULTS = 3;

  private final AsyncCall<Optional<Served>> call;
  private final Duration steady;
  private final Instant firstSeen;
  private Instant nextProbe;
  private Instant lastSent;
  private Instant lastReceived;
  private Optional<Finding> last = Optional.empty();
  private Optional<String> remark = Optional.empty();
  private Optional<Instant> passingSince = Optional.empty();
  private Optional<Instant> faultySince = Optional.empty();
  private Optional<Instant> wrongSince = Optional.empty();
  private boolean isConfirmed;
  private int faults;

  /** @param steady how long it must work to be confirmed */
  TaskCheck(AsyncCall<Optional<Served>> call, Duration steady, Instant now) {
    this.call = call;
    this.steady = steady;
    this.firstSeen = now;
    this.nextProbe = now;
    this.lastSent = now;
    this.lastReceived = now;
  }

  /** An earlier leader has seen it work. */
  void confirm() {
    isConfirmed = true;
  }

  /** Starts a probe if one is due, and otherwise returns when it is. */
  Optional<Instant> probe(Supplier<CompletableFuture<Optional<Served>>> request, Expectation expected, Instant now) {
    if (call.isRunning() || now.isBefore(nextProbe)) {
      return Optional.of(nextProbe).filter(now::isBefore);
    }
    nextProbe = now.plus(INTERVAL);
    call.start(now, request, (result, at) -> {
      if (result instanceof CallResult.Succeeded(Optional<Served> served)) {
        remark = served.flatMap(expected::remark);
        record(served.map(expected::evaluate).orElse(Finding.WORKS), now, at);
      } else {
        last = Optional.of(new Finding(Finding.Kind.UNKNOWN, "cannot be checked, as its node does not respond"));
      }
    });
    return Optional.empty();
  }

  /** A busy node reports an exit late, so only a probe that was sent after the steady time confirms a task. */
  private void record(Finding finding, Instant sent, Instant received) {
    if (finding.kind() == Finding.Kind.UNKNOWN && isLast(Finding.Kind.WRONG)) {
      // A timeout between errors does not show that they have ended.
      return;
    }
    last = Optional.of(finding);
    lastSent = sent;
    lastReceived = received;
    faults = finding.isFault() ? faults + 1 : 0;
    faultySince = since(finding.isFault(), faultySince, received);
    wrongSince = since(finding.kind() == Finding.Kind.WRONG, wrongSince, received);
    passingSince = since(finding.kind() == Finding.Kind.WORKS, passingSince, received);
    isConfirmed |= passingSince.isPresent() && (steady.isZero() || hasLasted(passingSince, steady));
    if (!isConfirmed) {
      // The steady time may have ended while this probe was on its way.
      passingSince.map(since -> since.plus(steady)).filter(nextProbe::isAfter).ifPresent(end -> nextProbe = end);
    }
  }

  private static Optional<Instant> since(boolean holds, Optional<Instant> before, Instant now) {
    return holds ? Optional.of(before.orElse(now)) : Optional.empty();
  }

  private boolean hasLasted(Optional<Instant> since, Duration time) {
    return since.filter(start -> !lastSent.isBefore(start.plus(time))).isPresent();
  }

  /** Its faults so far may have another cause, so they do not count towards a failure. */
  void ignoreErrors() {
    faults = Math.min(faults, 1);
    faultySince = Optional.empty();
    wrongSince = Optional.empty();
  }

  boolean works() {
    return isConfirmed && faults == 0;
  }

  boolean isConfirmed() {
    return isConfirmed;
  }

  /** Whether several probes in a row have found a fault, over at least this time. */
  boolean hasFailedFor(Duration time) {
    return faults >= MAX_FAULTS && hasLasted(faultySince, time);
  }

  /** The same for responses that do not mean "not yet". */
  boolean hasBeenWrongFor(Duration time) {
    return faults >= MAX_FAULTS && hasLasted(wrongSince, time);
  }

  /** Whether it has not begun to work in time. */
  boolean isLate(Duration timeout, Instant now) {
    return !isConfirmed && !problem().isEmpty() && now.isAfter(firstSeen.plus(timeout));
  }

  Duration age(Instant now) {
    return Duration.between(firstSeen, now);
  }

  /** Empty until the first probe has ended. */
  Optional<Finding> last() {
    return last;
  }

  boolean isLast(Finding.Kind kind) {
    return last.filter(finding -> finding.kind() == kind).isPresent();
  }

  /** Whether its last probe has passed, and within this time. */
  boolean hasPassedWithin(Duration time, Instant now) {
    return isLast(Finding.Kind.WORKS) && now.isBefore(lastReceived.plus(time));
  }

  /** Empty if the last probe passed. */
  String problem() {
    return last.map(Finding::problem).orElse("");
  }

  Optional<String> remark() {
    return remark;
  }
}
