package io.swarmd.bench.workload;

import io.swarmd.bench.cluster.BenchFailure;
import io.swarmd.bench.cluster.ClusterUnderTest;
import io.swarmd.bench.cluster.Polling;
import io.swarmd.bench.cluster.Services;
import io.swarmd.bench.measure.Measurement;
import io.swarmd.bench.measure.Meter;
import io.swarmd.bench.worker.Fleet;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.function.BooleanSupplier;

/**
 * Scales a service up, optionally updates it, and scales it down (rows 1 to 7). The managers are queried only after the workers
 * have had all their reports accepted, so that the queries cost almost nothing.
 */
public final class Scaling {

  private static final double NANOS_PER_SECOND = 1e9;
  private static final Duration LOOK = Duration.ofMillis(5);
  /** Leaves time for a million tasks on a slow machine. */
  private static final Duration LIMIT = Duration.ofMinutes(30);

  private final Bench bench;
  private final ClusterUnderTest cluster;
  private final Fleet fleet;
  private final int replicas;
  private String serviceId;

  private Scaling(Bench bench, int replicas) {
    this.bench = bench;
    this.cluster = bench.cluster();
    this.fleet = bench.fleet();
    this.replicas = replicas;
  }

  /**
   * Runs a complete round.
   *
   * @param name of the service; must be unused
   * @param parallelism of a rolling update between scaling up and down; 0 for none
   */
  public static void run(Bench bench, String name, int replicas, int parallelism) {
    Scaling round = new Scaling(bench, replicas);
    round.up(name);
    if (parallelism > 0) {
      round.replace(parallelism);
    }
    round.down(parallelism > 0);
  }

  private void up(String name) {
    fleet.resetCounts();
    Meter meter = bench.meter();
    serviceId = cluster.createService(bench.specs().of(name, replicas));
    awaitRunning();
    double seconds = meter.seconds();
    Measurement up = Measurement.of("up " + replicas + " replicas on " + fleet.size() + " workers");
    bench.report(meter.into(perTask(up, seconds)
        .with("first_s", (fleet.firstRunningNanos() - meter.startNanos()) / NANOS_PER_SECOND)));
    checkSpread();
  }

  private void awaitRunning() {
    await(replicas + " tasks RUNNING", () -> fleet.runningReported() >= replicas && cluster.running(serviceId) >= replicas);
  }

  /** No call would notice a manager that has crashed, as the workers are waited for first. */
  private void await(String what, BooleanSupplier holds) {
    Polling.until(what, LOOK, LIMIT, () -> {
      if (cluster.managerPids().stream().anyMatch(pid -> ProcessHandle.of(pid).isEmpty())) {
        throw new BenchFailure("a manager has ended before " + what);
      }
      return holds.getAsBoolean();
    });
  }

  private Measurement perTask(Measurement measurement, double seconds) {
    return measurement.with("s", seconds).with("tasks_per_s", replicas / seconds);
  }

  private void checkSpread() {
    IntSummaryStatistics spread = fleet.spread();
    if (spread.getSum() != replicas || spread.getMax() - spread.getMin() > 1) {
      throw new BenchFailure("tasks are not spread evenly: " + spread.getSum() + " in all, from " + spread.getMin()
          + " to " + spread.getMax() + " on a worker");
    }
  }

  private void replace(int parallelism) {
    fleet.resetCounts();
    Meter meter = bench.meter();
    cluster.updateService(serviceId, spec -> Services.replaced(spec, parallelism));
    awaitRunning();
    double seconds = meter.seconds();
    bench.report(meter.into(perTask(
        Measurement.of("rolling update of " + replicas + " tasks, parallelism " + parallelism), seconds)));
  }

  /**
   * Scales to 0 and waits until all tasks are removed, including their history. After an update it waits only until all have
   * ended, because SwarmKit keeps the history of removed slots until the service is removed. Listing all tasks is expensive for
   * managers, so it comes last.
   */
  private void down(boolean updated) {
    Meter meter = bench.meter();
    cluster.updateService(serviceId, Services::emptied);
    await("the end of " + replicas + " tasks",
        () -> updated ? fleet.spread().getSum() == 0 && cluster.unfinishedTasks(serviceId) == 0
            : fleet.knownTasks() == 0 && cluster.tasks(serviceId) == 0);
    double seconds = meter.seconds();
    bench.report(meter.into(perTask(Measurement.of("down " + replicas + " replicas"), seconds)));
    cluster.removeService(serviceId);
  }
}
