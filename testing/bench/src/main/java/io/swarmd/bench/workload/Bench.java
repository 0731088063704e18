package io.swarmd.bench.workload;

import io.swarmd.api.ServiceSpec;
import io.swarmd.bench.cluster.ClusterUnderTest;
import io.swarmd.bench.cluster.Services;
import io.swarmd.bench.measure.Measurement;
import io.swarmd.bench.measure.Meter;
import io.swarmd.bench.worker.Fleet;
import java.util.function.Consumer;

/**
 * The context of a workload.
 *
 * @param results called with each measurement at once
 */
public record Bench(ClusterUnderTest cluster, Fleet fleet, Consumer<Measurement> results, Specs specs) {

  /** Makes the services that a workload creates. */
  public interface Specs {
    ServiceSpec of(String name, long replicas);
  }

  public Bench(ClusterUnderTest cluster, Fleet fleet, Consumer<Measurement> results) {
    this(cluster, fleet, results, Services::replicated);
  }

  Meter meter() {
    return Meter.start(cluster.managerPids());
  }

  void report(Measurement measurement) {
    results.accept(measurement);
  }
}
