package io.swarmd.bench.compare;

import java.util.List;
import java.util.Map;

/** The system under test for one side. */
interface Measured extends AutoCloseable {

  /** Its processes. They and their descendants do not count as other programs. */
  List<Long> pids();

  /** The results measured during its start. */
  default Map<Row, Double> startupResults() {
    return Map.of();
  }

  @Override
  void close();
}
