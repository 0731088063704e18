package io.swarmd.store.control;

import io.grpc.Context;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * A call from a control loop to a node or server, with at most one attempt in flight. The loop is notified when an attempt ends
 * and when its retry delay is over. It starts each attempt itself, so a retry uses the current state. Only the loop's thread may
 * use this object.
 */
public final class AsyncCall<T> {

  private record Attempt<T>(Context.CancellableContext context, BiConsumer<CallResult<T>, Instant> onResult) {}

  private final AsyncCalls calls;
  private final CallPolicy policy;
  private final Runnable onChange;
  private Optional<Attempt<T>> attempt = Optional.empty();
  private Optional<CallResult<T>> result = Optional.empty();
  private Optional<Instant> failingSince = Optional.empty();
  private Duration retryDelay = Duration.ZERO;

  AsyncCall(AsyncCalls calls, CallPolicy policy, Runnable onChange) {
    this.calls = calls;
    this.policy = policy;
    this.onChange = onChange;
  }

  public void start(Instant now, Supplier<CompletableFuture<T>> request) {
    start(now, request, (_, _) -> { });
  }

  /**
   * Starts an attempt, which replaces one in flight.
   *
   * @param request must not block; gRPC calls that it makes end when the attempt times out or is cancelled
   * @param onResult runs once, on the loop and in a later turn, unless the attempt is cancelled
   */
  public void start(Instant now, Supplier<CompletableFuture<T>> request, BiConsumer<CallResult<T>, Instant> onResult) {
    cancel();
    Attempt<T> started = new Attempt<>(Context.ROOT.withCancellation(), onResult);
    attempt = Optional.of(started);
    policy.timeout().ifPresent(timeout -> calls.setTimer(this, now, timeout, at ->
        finish(started, CallResult.ofFailure(new TimeoutException("no response within " + timeout.toSeconds() + " s")), at)));
    started.context().run(() -> CompletableFuture.completedFuture(request).thenCompose(Supplier::get)
        .<CallResult<T>>thenApply(CallResult.Succeeded::new).exceptionally(CallResult::ofFailure)
        .thenAccept(outcome -> calls.post(at -> finish(started, outcome, at))));
  }

  private void finish(Attempt<T> finished, CallResult<T> outcome, Instant now) {
    if (!attempt.equals(Optional.of(finished))) {
      return;
    }
    cancel();
    result = Optional.of(outcome);
    if (outcome instanceof CallResult.Succeeded) {
      resetBackoff();
    } else {
      failingSince = Optional.of(failingSince.orElse(now));
      retryDelay = policy.backoff().next(retryDelay);
    }
    if (retryDelay.isPositive()) {
      calls.setTimer(this, now, retryDelay, _ -> onChange.run());
    }
    finished.onResult().accept(outcome, now);
    onChange.run();
  }

  /** Discards the attempt in flight, or the last result. The attempt may still take effect. */
  public void cancel() {
    attempt.ifPresent(running -> running.context().cancel(null));
    attempt = Optional.empty();
    result = Optional.empty();
    calls.clearTimer(this);
  }

  /** Forgets earlier failures, for example after a change of settings. */
  public void resetBackoff() {
    failingSince = Optional.empty();
    retryDelay = Duration.ZERO;
    if (!isRunning()) {
      calls.clearTimer(this);
    }
  }

  public boolean isRunning() {
    return attempt.isPresent();
  }

  /** Whether no attempt is in flight and no retry delay is pending. */
  public boolean isReady() {
    return !isRunning() && !calls.hasTimer(this);
  }

  /** The result of the last attempt, until the next one starts. */
  public Optional<CallResult<T>> result() {
    return result;
  }

  /** Whether all attempts have failed for longer than this. */
  public boolean hasFailedFor(Duration duration, Instant now) {
    return !isRunning() && failingSince.filter(since -> now.isAfter(since.plus(duration))).isPresent();
  }
}
