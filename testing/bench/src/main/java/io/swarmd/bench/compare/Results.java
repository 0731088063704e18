package io.swarmd.bench.compare;

import io.swarmd.bench.measure.OtherPrograms.Use;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** All measurements so far. */
final class Results {

  private final Map<Row, Map<Side, List<Double>>> figures = new EnumMap<>(Row.class);
  private final Map<Row, Map<Side, String>> failures = new EnumMap<>(Row.class);
  private final Map<Row, Use> others = new EnumMap<>(Row.class);

  void add(Row row, Side side, double figure, Use usedByOthers) {
    figures.computeIfAbsent(row, key -> new EnumMap<>(Side.class))
        .computeIfAbsent(side, key -> new ArrayList<>()).add(figure);
    others.merge(row, usedByOthers, Use::plus);
  }

  boolean has(Row row, Side side) {
    return figures.getOrDefault(row, Map.of()).containsKey(side);
  }

  /** Keeps only the first reason. */
  void failed(Row row, Side side, String reason) {
    failures.computeIfAbsent(row, key -> new EnumMap<>(Side.class)).putIfAbsent(side, reason);
  }

  boolean anyFailed() {
    return !failures.isEmpty();
  }

  Line line(Row row, Side other) {
    return new Line(row, other, figures.getOrDefault(row, Map.of()), failures.getOrDefault(row, Map.of()),
        others.getOrDefault(row, Use.NONE).cores());
  }
}
