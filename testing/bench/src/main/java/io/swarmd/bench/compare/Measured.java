package io.swarmd.bench.compare;

import java.util.List;
import java.util.Map;

/** What runs for one side while it is measured. */
interface Measured extends AutoCloseable {

  /** Its processes. They and their descendants do not count as other programs. */
  List<Long> pids();

  /** The figures that its start gave. */
  default Map<Row, Double> startFigures() {
    return Map.of();
  }

  @Override
  void close();
}
