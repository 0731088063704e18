package io.swarmd.store.control;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** Delivers the results and timers of a control loop's {@link AsyncCall}s on the loop's thread. */
public final class AsyncCalls {

  private record Timer(Instant at, Duration delay, Consumer<Instant> action) {}

  private final Queue<Consumer<Instant>> responses = new ConcurrentLinkedQueue<>();
  /** In insertion order, so that simulations are repeatable. */
  private final Map<AsyncCall<?>, Timer> timers = new LinkedHashMap<>();
  private Runnable waker = () -> { };

  /** @param onChange runs when an attempt ends, and when its retry delay is over */
  public <T> AsyncCall<T> create(CallPolicy policy, Runnable onChange) {
    return new AsyncCall<>(this, policy, onChange);
  }

  public void wakeBy(Runnable waker) {
    this.waker = waker;
  }

  /** Responses come first, so that a late loop does not report a timeout for a call that has a response. */
  public void deliver(Instant now) {
    while (!responses.isEmpty()) {
      responses.remove().accept(now);
    }
    new LinkedHashMap<>(timers).forEach((call, timer) -> {
      if (!timer.at().isAfter(now) && timers.remove(call, timer)) {
        timer.action().accept(now);
      }
    });
  }

  /** Calls outlive a restart of their loop. Their timers start over, because the clock may have been set. */
  void restartTimers(Instant now) {
    timers.replaceAll((_, timer) -> new Timer(now.plus(timer.delay()), timer.delay(), timer.action()));
  }

  public Optional<Instant> nextWake() {
    return timers.isEmpty() ? Optional.empty() : timers.values().stream().map(Timer::at).min(Comparator.naturalOrder());
  }

  /** May be called on any thread. */
  void post(Consumer<Instant> response) {
    responses.add(response);
    waker.run();
  }

  void setTimer(AsyncCall<?> call, Instant now, Duration delay, Consumer<Instant> action) {
    timers.put(call, new Timer(now.plus(delay), delay, action));
  }

  void clearTimer(AsyncCall<?> call) {
    timers.remove(call);
  }

  boolean hasTimer(AsyncCall<?> call) {
    return timers.containsKey(call);
  }
}
