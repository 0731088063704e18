package io.swarmd.bench.compare;

import io.swarmd.bench.measure.OtherPrograms;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Runs each step on both sides in turn, so that other load on the machine affects both equally. The sides take turns to begin.
 * If a side fails, it is dropped and the other continues.
 */
final class Turns<S extends Measured> implements AutoCloseable {

  private final Trial trial;
  private final Map<Side, S> swarms = new EnumMap<>(Side.class);
  /** The steps in which the last side goes first next time. Otherwise two consecutive steps would never change their order. */
  private final Set<Set<Row>> lastFirst = new HashSet<>();

  Turns(Trial trial) {
    this.trial = trial;
  }

  /** Adds a side and starts its managers. */
  void enter(Side side, Supplier<S> start) {
    step(side, Set.of(Row.START), () -> {
      swarms.put(side, start.get());
      return swarms.get(side).startupResults();
    });
  }

  /** Runs a step that differs by side, without recording it. */
  void prepare(BiConsumer<Side, S> step) {
    for (Side side : List.copyOf(swarms.keySet())) {
      step(side, Set.of(), () -> {
        step.accept(side, swarms.get(side));
        return Map.of();
      });
    }
  }

  /** Runs the step once on every side without recording it. */
  void warmUp(Consumer<S> step) {
    each(Set.of(), swarm -> {
      step.accept(swarm);
      return Map.of();
    });
  }

  /** Runs the step once on every side and records its result. */
  void measure(Row row, ToDoubleFunction<S> step) {
    each(Set.of(row), swarm -> Map.of(row, step.applyAsDouble(swarm)));
  }

  /** Measures a row several times, if it is wanted. */
  void repeat(Row row, int times, ToDoubleFunction<S> step) {
    for (int time = 0; time < times && trial.wants(row); time++) {
      measure(row, step);
    }
  }

  /** Runs the step once on every side and records its results for these rows. */
  void each(Set<Row> rows, Function<S, Map<Row, Double>> step) {
    List<Side> order = new ArrayList<>(swarms.keySet());
    boolean reversed = lastFirst.remove(rows);
    if (!reversed) {
      lastFirst.add(rows);
    }
    for (Side side : reversed ? order.reversed() : order) {
      step(side, rows, () -> step.apply(swarms.get(side)));
    }
  }

  private void step(Side side, Set<Row> rows, Supplier<Map<Row, Double>> step) {
    try {
      OtherPrograms others = OtherPrograms.watch(processes(side));
      Map<Row, Double> figures = step.get();
      trial.recordResults(side, figures, others.until(processes(side)));
    } catch (RuntimeException failed) {
      trial.failed(side, rows, failed);
      leave(side);
    }
  }

  private List<Long> processes(Side side) {
    return swarms.containsKey(side) ? swarms.get(side).pids() : List.of();
  }

  /** Stops a side that has enough measurements. */
  void leave(Side side) {
    S swarm = swarms.remove(side);
    if (swarm != null) {
      try {
        swarm.close();
      } catch (RuntimeException failed) {
        trial.failed(side, Set.of(), failed);
      }
    }
  }

  @Override
  public void close() {
    List.copyOf(swarms.keySet()).forEach(this::leave);
  }
}
