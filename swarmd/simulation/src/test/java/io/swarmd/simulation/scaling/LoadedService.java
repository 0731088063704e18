package io.swarmd.simulation.scaling;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.ReportUsageRequest;
import io.swarmd.dispatcher.usage.UsageTracker;
import io.swarmd.loop.Metrics;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.time.WireTime;
import io.swarmd.orchestrator.scaling.Scaler;
import io.swarmd.store.Table;
import io.swarmd.store.control.ControlLoopRunner;
import io.swarmd.store.simulated.StoreFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntToDoubleFunction;

/**
 * A service under load with a 70% target. The store, the usage tracker and the loop are real. Tasks are fake: each starts 20 s
 * after it is requested, and can use one CPU. They share the load evenly; the load and each share have 10% noise.
 */
final class LoadedService {

  static final int NODES = 6;

  private static final String ID = "web";
  private static final int STEP = 5;
  private static final int REPORT = 10;
  private static final int START = 20;
  private static final int BURN = 30;
  private static final double NOISE = 0.1;

  final StoreFixture store;
  /** Whether new tasks use a full CPU for 30 s. */
  boolean busyAtStartup;
  /** Whether excess work is queued instead of dropped. */
  boolean queues;
  /** The number of nodes that report nothing. */
  int silentNodes;

  private final SimulatedEnvironment environment;
  private final Random random;
  private final List<FakeTask> tasks = new ArrayList<>();
  /** One for each step. */
  private final List<Long> counts = new ArrayList<>();
  private UsageTracker tracker;
  private ControlLoopRunner runner;
  private int second;
  private int made;
  private double waitingCpuSeconds;

  private static final class FakeTask {
    String id;
    int node;
    int runsFrom;
    double cpuSeconds;
  }

  LoadedService(long seed, long count, Consumer<ServiceSpec.Builder> more) {
    environment = new SimulatedEnvironment(seed);
    random = new Random(seed);
    store = StoreFixture.leading(environment);
    Service.Builder service = Service.newBuilder().setId(ID);
    service.getSpecBuilder().getAnnotationsBuilder().setName(ID).putLabels("swarmd.scale.cpu", "70")
        .putLabels("swarmd.scale.max", "100");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(count);
    more.accept(service.getSpecBuilder());
    store.commit(service.build());
    becomeLeader();
    environment.runFor(Duration.ofMillis(random.nextInt(15_000)));
  }

  /** Starts like a new leader, without metrics or history. */
  void becomeLeader() {
    if (runner != null) {
      runner.close();
    }
    tracker = new UsageTracker(environment, store.store());
    runner = ControlLoopRunner.start(
        environment, store.store(), new Scaler(tracker), environment.newLoop("scaling"), store.term(), Metrics.NONE);
    environment.runDue();
  }

  Service service() {
    return store.get(Table.SERVICE, ID);
  }

  void change(Consumer<Service.Builder> change) {
    Service.Builder service = service().toBuilder();
    change.accept(service);
    store.commit(service.build());
  }

  long count() {
    return service().getSpec().getReplicated().getReplicas();
  }

  /** Returns the replica count after the given seconds under the given load in CPUs. */
  long run(int seconds, double load) {
    return run(seconds, any -> load);
  }

  /** @param load CPUs as a function of elapsed seconds */
  long run(int seconds, IntToDoubleFunction load) {
    for (int step = 0; step < seconds / STEP; step++) {
      reconcileTasks();
      work(load.applyAsDouble(second));
      environment.runFor(Duration.ofSeconds(STEP));
      second += STEP;
      report();
      counts.add(count());
    }
    return count();
  }

  private void reconcileTasks() {
    while (tasks.size() > count()) {
      FakeTask last = tasks.removeLast();
      if (last.runsFrom < second) {
        store.delete(Table.TASK, last.id);
      }
    }
    while (tasks.size() < count()) {
      FakeTask task = new FakeTask();
      task.id = "t" + ++made;
      task.node = tasks.size() % NODES;
      task.runsFrom = second + START;
      tasks.add(task);
    }
    tasks.stream().filter(task -> task.runsFrom == second).forEach(task -> {
      Task.Builder stored = Task.newBuilder().setId(task.id).setServiceId(ID).setNodeId("n" + task.node)
          .setDesiredState(TaskState.RUNNING).setSpec(service().getSpec().getTask());
      stored.getStatusBuilder().setState(TaskState.RUNNING).setAppliedAt(WireTime.timestamp(environment.now()));
      store.commit(stored.build());
    });
  }

  private void work(double load) {
    List<FakeTask> running = tasks.stream().filter(task -> task.runsFrom <= second).toList();
    double left = waitingCpuSeconds + noisy(load * STEP);
    double share = left / Math.max(1, running.size());
    for (FakeTask task : running) {
      double served = Math.min(STEP, noisy(share));
      left -= served;
      task.cpuSeconds += busyAtStartup && second < task.runsFrom + BURN ? STEP : served;
    }
    waitingCpuSeconds = queues ? Math.max(0, left) : 0;
  }

  private double noisy(double amount) {
    return Math.max(0, amount * (1 + NOISE * random.nextGaussian()));
  }

  private void report() {
    for (int node = silentNodes; node < NODES; node++) {
      if ((second + node * STEP) % REPORT == 0) {
        ReportUsageRequest.Builder report = ReportUsageRequest.newBuilder().setClockNanos(environment.monotonicNanos());
        for (int at = node; at < tasks.size(); at += NODES) {
          report.addTasksBuilder().setTaskId(tasks.get(at).id).setCpuNanos((long) (tasks.get(at).cpuSeconds * 1e9));
        }
        tracker.report("n" + node, report.build());
      }
    }
    environment.runDue();
  }

  long maxCount() {
    return counts.stream().mapToLong(Long::longValue).max().orElseThrow();
  }

  /** The second at which the count first reached this value. */
  int reached(double count) {
    return STEP * (1 + (int) counts.stream().takeWhile(one -> one < count).count());
  }

  /** How often the scaling direction reversed. */
  int reversals() {
    int reversals = 0;
    int direction = 0;
    for (int at = 1; at < counts.size(); at++) {
      int now = Long.compare(counts.get(at), counts.get(at - 1));
      reversals += now * direction < 0 ? 1 : 0;
      direction = now == 0 ? direction : now;
    }
    return reversals;
  }
}
