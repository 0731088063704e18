package io.swarmd.bench.compare;

import io.swarmd.bench.measure.OtherPrograms.Usage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** All measurements so far. */
final class Results {

  private final Map<Row, Map<Side, List<Double>>> samples = new EnumMap<>(Row.class);
  private final Map<Row, Map<Side, String>> failures = new EnumMap<>(Row.class);
  private final Map<Row, Usage> others = new EnumMap<>(Row.class);

  void add(Row row, Side side, double sample, Usage usedByOthers) {
    samples.computeIfAbsent(row, key -> new EnumMap<>(Side.class))
        .computeIfAbsent(side, key -> new ArrayList<>()).add(sample);
    others.merge(row, usedByOthers, Usage::plus);
  }

  boolean has(Row row, Side side) {
    return samples.getOrDefault(row, Map.of()).containsKey(side);
  }

  /** Keeps only the first reason. */
  void failed(Row row, Side side, String reason) {
    failures.computeIfAbsent(row, key -> new EnumMap<>(Side.class)).putIfAbsent(side, reason);
  }

  boolean anyFailed() {
    return !failures.isEmpty();
  }

  Line line(Row row, Side other) {
    return new Line(row, other, samples.getOrDefault(row, Map.of()), failures.getOrDefault(row, Map.of()),
        others.getOrDefault(row, Usage.NONE).cores());
  }
}
