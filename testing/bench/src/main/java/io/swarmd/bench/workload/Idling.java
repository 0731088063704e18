package io.swarmd.bench.workload;

import io.swarmd.api.ServiceSpec;
import io.swarmd.bench.cluster.Polling;
import io.swarmd.bench.cluster.Services;
import io.swarmd.bench.measure.Measurement;
import io.swarmd.bench.measure.Meter;
import io.swarmd.model.schedule.Schedule;
import java.time.Duration;

/** Measures an idle cluster with heartbeats only (rows 16 and 17). */
public final class Idling {

  private static final Duration LOOK = Duration.ofMillis(100);
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private Idling() {}

  public static void run(Bench bench, Duration span) {
    run(bench, "idle with " + bench.fleet().size() + " workers", span);
  }

  /**
   * Measures what schedules and usage figures cost, each against the step before it.
   *
   * @param name begins the names of the services that are created; must be unused
   */
  public static void loops(Bench bench, String name, int schedules, int tasks, Duration span) {
    settled(bench, "idle with " + bench.fleet().size() + " workers", span);
    for (int number = 0; number < schedules; number++) {
      ServiceSpec.Builder nightly = Services.replicated(name + "-nightly-" + number, 1).toBuilder();
      nightly.getAnnotationsBuilder().putLabels(Schedule.LABEL, "0 3 1 1 *");
      bench.cluster().createService(nightly.build());
    }
    settled(bench, "and " + schedules + " services with a schedule", span);
    String id = bench.cluster().createService(Services.replicated(name, tasks));
    Polling.until(tasks + " tasks RUNNING", LOOK, LIMIT, () -> bench.cluster().running(id) >= tasks);
    settled(bench, "and " + tasks + " tasks", span);
    bench.fleet().reportUsage();
    settled(bench, "and their usage figures", span);
  }

  /** The manager's compiler goes on working after a change. */
  private static void settled(Bench bench, String title, Duration span) {
    Polling.pause(span);
    run(bench, title, span);
  }

  private static void run(Bench bench, String title, Duration span) {
    Meter meter = bench.meter();
    Polling.pause(span);
    double seconds = meter.seconds();
    Measurement measured = meter.into(Measurement.of(title).with("s", seconds));
    Number used = measured.figures().getOrDefault("manager_cpu_s", 0);
    bench.report(measured.with("manager_cpu_percent", used.doubleValue() / seconds * 100));
  }
}
