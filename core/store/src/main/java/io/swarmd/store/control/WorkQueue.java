package io.swarmd.store.control;

import io.swarmd.loop.Backoff;
import io.swarmd.store.Outcome;
import io.swarmd.store.Unit;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Holds the keys that wait to be reconciled, and the units in flight. {@link Reconciler} describes the rules. */
final class WorkQueue<K> {

  /** With so many units in flight, keys wait until half of them are done. */
  private static final int MAX_IN_FLIGHT = 4_000;

  /** No chain of keys that enqueue each other is as long as this. */
  private static final int MAX_ROUNDS = 1_000;

  /** The conflicting write will be seen shortly. */
  private static final Backoff CONFLICT = new Backoff(Duration.ofMillis(10), Duration.ofMillis(100));
  /** The same unit would be rejected again until something else changes. */
  private static final Backoff REFUSAL = new Backoff(Duration.ofSeconds(10), Duration.ofMinutes(10));

  /** The units in flight of one key. */
  private static final class InFlight<K> {
    private final K key;
    private int units;
    /** Whether a change enqueued the key meanwhile. */
    private boolean enqueued;
    /** Whether the reconcile that wrote the units enqueued the key again. */
    private boolean requeued;
    private Optional<Backoff> backoff = Optional.empty();

    InFlight(K key) {
      this.key = key;
    }
  }

  private record Timer<K>(K key, Instant at, long number) {}

  private final LinkedHashSet<K> ready = new LinkedHashSet<>();
  private final Map<K, Timer<K>> timers = new HashMap<>();
  private final TreeSet<Timer<K>> timersByTime =
      new TreeSet<>(Comparator.comparing((Timer<K> timer) -> timer.at()).thenComparing(Timer::number));
  private long timersSet;
  private final Map<K, InFlight<K>> inFlight = new HashMap<>();
  /** By identity: hashing a unit would hash all its objects. */
  private final IdentityHashMap<Unit, InFlight<K>> units = new IdentityHashMap<>();
  private boolean full;
  /** How long each key waited last, as long as its units fail. */
  private final Map<K, Duration> backoffs = new HashMap<>();
  private List<Unit> written = new ArrayList<>();

  void enqueue(K key) {
    ready.add(key);
  }

  void enqueueAt(K key, Instant at) {
    Timer<K> known = timers.get(key);
    if (known == null || at.isBefore(known.at())) {
      cancelTimer(key);
      Timer<K> timer = new Timer<>(key, at, timersSet++);
      timers.put(key, timer);
      timersByTime.add(timer);
    }
  }

  private void cancelTimer(K key) {
    Timer<K> timer = timers.remove(key);
    if (timer != null) {
      timersByTime.remove(timer);
    }
  }

  Optional<Instant> nextTimer() {
    return timersByTime.isEmpty() ? Optional.empty() : Optional.of(timersByTime.first().at());
  }

  void write(K key, Unit unit) {
    InFlight<K> known = inFlight.computeIfAbsent(key, InFlight::new);
    known.units++;
    units.put(unit, known);
    written.add(unit);
  }

  /** Reconciles the keys that are due, in queue order, and returns the units that were written. */
  List<Unit> drain(Instant now, Consumer<K> reconcile) {
    enqueueDue(now);
    for (int round = 0; !ready.isEmpty() && hasRoom(); round++) {
      if (round == MAX_ROUNDS) {
        throw new IllegalStateException("reconciling " + ready.getFirst() + " enqueues keys endlessly");
      }
      for (int left = ready.size(); left > 0 && hasRoom(); left--) {
        reconcile(ready.removeFirst(), reconcile);
      }
      enqueueDue(now);
    }
    List<Unit> result = written;
    written = new ArrayList<>();
    return result;
  }

  private void enqueueDue(Instant now) {
    while (!timersByTime.isEmpty() && !timersByTime.first().at().isAfter(now)) {
      K key = timersByTime.first().key();
      cancelTimer(key);
      enqueue(key);
    }
  }

  private boolean hasRoom() {
    full = units.size() >= MAX_IN_FLIGHT || full && units.size() > MAX_IN_FLIGHT / 2;
    return !full;
  }

  private void reconcile(K key, Consumer<K> reconcile) {
    if (inFlight.containsKey(key)) {
      inFlight.get(key).enqueued = true;
      return;
    }
    cancelTimer(key);
    reconcile.accept(key);
    if (inFlight.containsKey(key)) {
      inFlight.get(key).requeued = ready.remove(key);
    } else {
      backoffs.remove(key);
    }
  }

  /** @param settled called first, with the unit's key */
  void settle(Unit unit, Outcome outcome, Instant now, Consumer<K> settled) {
    InFlight<K> known = units.remove(unit);
    K key = known.key;
    boolean enqueued = ready.contains(key);
    settled.accept(key);
    backoffAfter(outcome).ifPresent(backoff -> {
      known.backoff = Optional.of(backoff);
      if (!enqueued) {
        ready.remove(key);
      }
    });
    if (--known.units == 0) {
      inFlight.remove(key);
      if (known.enqueued || known.requeued && known.backoff.isEmpty()) {
        enqueue(key);
      }
      known.backoff.ifPresentOrElse(backoff -> waitFor(backoff, key, now), () -> backoffs.remove(key));
    }
  }

  private static Optional<Backoff> backoffAfter(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Committed _ -> Optional.empty();
      case Outcome.Conflict _, Outcome.Unknown _ -> Optional.of(CONFLICT);
      case Outcome.Refused _ -> Optional.of(REFUSAL);
    };
  }

  private void waitFor(Backoff backoff, K key, Instant now) {
    Duration span = backoff.next(backoffs.getOrDefault(key, Duration.ZERO));
    backoffs.put(key, span);
    enqueueAt(key, now.plus(span));
  }
}
