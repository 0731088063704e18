package io.swarmd.bench.compare;

import io.swarmd.api.ListServicesRequest;
import io.swarmd.bench.cluster.BenchFailure;
import io.swarmd.bench.cluster.ClusterUnderTest;
import io.swarmd.bench.cluster.Managers;
import io.swarmd.bench.cluster.Polling;
import io.swarmd.bench.cluster.Services;
import io.swarmd.bench.cluster.TwentyTeams;
import io.swarmd.bench.measure.Measurement;
import io.swarmd.bench.worker.Admission;
import io.swarmd.bench.worker.Fleet;
import io.swarmd.bench.workload.Bench;
import io.swarmd.bench.workload.Creating;
import io.swarmd.bench.workload.Failover;
import io.swarmd.bench.workload.Joining;
import io.swarmd.bench.workload.Scaling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The managers of one side with simulated workers, and the measurements they support. */
final class Swarm implements Measured {

  private static final int REPORTS_PER_CALL = 1000;
  private static final int JOINS_IN_FLIGHT = 32;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  private final Managers managers;
  private final ClusterUnderTest cluster;
  private final Fleet fleet;
  private final double startSeconds;
  /** As the caller of workloads sees it. */
  private ClusterUnderTest called;
  private Bench.Specs specs = Services::replicated;
  private int names;

  private Swarm(Managers managers, long startNanos) {
    this.managers = managers;
    this.cluster = managers.attach();
    this.called = cluster;
    Polling.until("a manager READY", POLL_INTERVAL, START_TIMEOUT, () -> cluster.readyManagers() > 0);
    this.startSeconds = (System.nanoTime() - startNanos) / 1e9;
    this.fleet = new Fleet(new Admission(cluster.joinAddress(), cluster.workerToken()), REPORTS_PER_CALL);
    cluster.drainManagers();
  }

  static Swarm start(Supplier<? extends Managers> starter) {
    long startNanos = System.nanoTime();
    Managers managers = starter.get();
    try {
      return new Swarm(managers, startNanos);
    } catch (RuntimeException failed) {
      managers.close();
      throw failed;
    }
  }

  Managers managers() {
    return managers;
  }

  /** Seconds from the start until the node of the first manager was READY. */
  @Override
  public Map<Row, Double> startupResults() {
    return Map.of(Row.START, startSeconds);
  }

  @Override
  public List<Long> pids() {
    return managers.pids();
  }

  /** Runs a workload and returns its measurements in order. */
  private List<Measurement> measurementsOf(Consumer<Bench> workload) {
    List<Measurement> measurements = new ArrayList<>();
    workload.accept(new Bench(called, fleet, measurements::add, specs));
    return measurements;
  }

  private static double seconds(Measurement measurement) {
    return measurement.figures().get("s").doubleValue();
  }

  private String name() {
    return "compare-" + ++names;
  }

  /** New services per second. */
  double create(int calls, int callers) {
    return calls / seconds(measurementsOf(bench -> Creating.run(bench, name(), calls, callers)).getFirst());
  }

  /** Switches to a team's services. With the policy, calls are made as its member; without, as the node itself. */
  void useTeams(boolean withPolicy) {
    specs = TwentyTeams::service;
    if (withPolicy) {
      called = cluster.under(TwentyTeams.policy(), TwentyTeams.MEMBER);
    }
  }

  /** Lists per second, of this number of services. */
  double list(int services, int calls) {
    long[] nanos = {0};
    measurementsOf(bench -> Creating.run(bench, name(), services, 16, () -> {
      long start = System.nanoTime();
      for (int call = 0; call < calls; call++) {
        int listed = called.control().listServices(ListServicesRequest.getDefaultInstance()).getServicesCount();
        if (listed != services) {
          throw new BenchFailure(listed + " of " + services + " services are listed");
        }
      }
      nanos[0] = System.nanoTime() - start;
    }));
    return calls * 1e9 / nanos[0];
  }

  /** Seconds until all tasks of a new service run, and until all are removed again. */
  List<Double> upAndDown(int replicas) {
    return measurementsOf(bench -> Scaling.run(bench, name(), replicas, 0)).stream().map(Swarm::seconds).toList();
  }

  /** Creates a service, and waits until its tasks run. */
  void keepRunning(int replicas) {
    fleet.resetCounts();
    String id = cluster.createService(specs.of(name(), replicas));
    Polling.until(replicas + " tasks RUNNING", POLL_INTERVAL, Duration.ofMinutes(10),
        () -> fleet.runningReported() >= replicas && cluster.running(id) >= replicas);
  }

  void startCrashLoop() {
    cluster.createService(Services.crashing(name()));
  }

  /** Seconds for a rolling update of all tasks of a service. */
  double update(int replicas, int parallelism) {
    return seconds(measurementsOf(bench -> Scaling.run(bench, name(), replicas, parallelism)).get(1));
  }

  /** Seconds until this number of additional workers is READY. */
  double join(int workers) {
    return seconds(measurementsOf(bench -> Joining.run(bench, workers, JOINS_IN_FLIGHT)).getFirst());
  }

  /** Seconds from killing the leader until the next change is accepted. The leader is restarted afterwards. */
  double loseLeader() {
    return seconds(measurementsOf(bench -> Failover.run(bench, managers, name(), 1)).getFirst());
  }

  @Override
  public void close() {
    fleet.close();
    cluster.close();
    managers.close();
  }
}
