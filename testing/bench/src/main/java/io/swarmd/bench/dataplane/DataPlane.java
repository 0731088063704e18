package io.swarmd.bench.dataplane;

import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDependencies;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.process.ProcessExecutor;
import io.swarmd.api.Config;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.bench.cluster.BenchFailure;
import io.swarmd.bench.measure.Latencies;
import io.swarmd.bench.measure.Median;
import io.swarmd.bench.measure.Meter;
import io.swarmd.bench.measure.ProcessUse;
import io.swarmd.network.NetworkedExecutor;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.LinuxKernel;
import io.swarmd.network.kernel.linux.WireGuards;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs all requested data plane benchmarks, and reports whether each result meets its goal. */
@Command(name = "data-plane", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Measures virtual IPs, changes, the start of tasks and idle cost on two machines made of namespaces.")
public final class DataPlane implements Callable<Integer> {

  enum Part { TRAFFIC, ENCRYPTION, CHANGES, TASKS, IDLE }

  @Option(names = "--only", split = ",", description = "Of ${COMPLETION-CANDIDATES}; all by default")
  private Set<Part> parts = Set.of(Part.values());

  private static final int ENCRYPTED_PAIRS = 15;
  private static final int ENCRYPTED_MILLIS = 500;

  private boolean met = true;

  public static void main(String[] arguments) {
    CommandLine line = new CommandLine(new DataPlane()).setCaseInsensitiveEnumValuesAllowed(true);
    line.setExecutionExceptionHandler((failure, command, parsed) -> {
      if (!(failure instanceof BenchFailure)) {
        failure.printStackTrace();
      }
      System.err.println("data-plane: " + failure.getMessage());
      return CommandLine.ExitCode.SOFTWARE;
    });
    System.exit(line.execute(arguments));
  }

  /** Returns 0 if all goals are met. */
  @Override
  public Integer call() throws Exception {
    Kernel kernel = new LinuxKernel();
    List<String> missing = kernel.capabilities().missing();
    if (!missing.isEmpty()) {
      throw new BenchFailure("networks cannot be carried here: " + String.join("; ", missing));
    }
    System.out.println("load of this machine: " + load());
    System.out.println(Row.HEAD);
    try (Machine near = Machine.start(1, kernel); Machine far = Machine.start(2, kernel)) {
      near.apply(ClusterState.all(near.nextVersion()));
      far.apply(ClusterState.all(far.nextVersion()));
      measure(near, far);
    }
    if (parts.contains(Part.ENCRYPTION)) {
      show(List.of(Encryption.measure(kernel, WireGuards.ofThisMachine(), ENCRYPTED_PAIRS, ENCRYPTED_MILLIS)));
    }
    System.out.println("load of this machine: " + load());
    return met ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
  }

  private void measure(Machine near, Machine far) throws Exception {
    if (parts.contains(Part.TRAFFIC)) {
      try (CallingTask caller = new CallingTask(near.open(ClusterState.task(ClusterState.CALLING, 0)))) {
        Traffic traffic = new Traffic(caller);
        show(traffic.measure(near, ClusterState.NEAR, "on one machine"));
        show(traffic.measure(far, ClusterState.FAR, "between two"));
      }
      near.release();
      far.release();
    }
    if (parts.contains(Part.CHANGES)) {
      for (int task = 0; task < ClusterState.TASKS; task++) {
        near.open(ClusterState.task(ClusterState.NEAR, task)).close();
      }
      Changes changes = new Changes(near);
      show(List.of(changes.change(), changes.rebuild()));
      near.release();
    }
    if (parts.contains(Part.TASKS) || parts.contains(Part.IDLE)) {
      tasks(near);
    }
  }

  private void tasks(Machine near) throws IOException, InterruptedException {
    Attaching attaching = new Attaching(near, Files.createDirectory(Path.of("/run/tasks")));
    if (parts.contains(Part.TASKS)) {
      show(attaching.oneByOne());
      attaching.end();
    }
    show(List.of(attaching.many()));
    if (parts.contains(Part.IDLE)) {
      show(List.of(IdleCost.measure(near, Attaching.CONCURRENT_STARTS)));
    }
    attaching.end();
  }

  private void show(List<Row> rows) {
    rows.forEach(System.out::println);
    met &= rows.stream().allMatch(Row::met);
  }

  private static String load() throws IOException {
    return Files.readString(Path.of("/proc/loadavg")).strip() + ", " + Runtime.getRuntime().availableProcessors() + " cores";
  }

  /** Measures the cost of a virtual IP, compared with calls to the tasks' own addresses. */
  private static final class Traffic {

    private static final int PAIRS = 30;
    private static final int MILLIS = 150;
    private static final double STREAM_GOAL = 0.9;
    private static final double CONNECTIONS_GOAL = 0.85;
    private static final double GIGABIT_BYTES = 125e6;

    private final CallingTask caller;

    Traffic(CallingTask caller) {
      this.caller = caller;
    }

    /** Measures a service whose tasks run on one machine. */
    List<Row> measure(Machine machine, int service, String place) throws Exception {
      List<AutoCloseable> open = new ArrayList<>();
      List<String> tasks = IntStream.range(0, ClusterState.TASKS).mapToObj(task -> ClusterState.taskAddress(service, task))
          .toList();
      List<String> virtual = List.of(ClusterState.virtualAddress(service));
      try {
        for (int task = 0; task < ClusterState.TASKS; task++) {
          NetworkNamespace namespace = machine.open(ClusterState.task(service, task));
          open.add(namespace);
          open.add(new Server(namespace));
        }
        Pairs streams = Pairs.measure(PAIRS, () -> caller.stream(virtual, MILLIS), () -> caller.stream(tasks, MILLIS));
        Pairs connections =
            Pairs.measure(PAIRS, () -> caller.connections(virtual, MILLIS), () -> caller.connections(tasks, MILLIS));
        return List.of(
            Row.atLeast("TCP stream by a virtual IP / direct, " + place, streams.ratio(), STREAM_GOAL,
                formatComparison(streams, GIGABIT_BYTES, "Gbit/s")),
            Row.atLeast("connections by a virtual IP / direct, " + place, connections.ratio(), CONNECTIONS_GOAL,
                formatComparison(connections, 1, "per s")));
      } finally {
        for (AutoCloseable resource : open.reversed()) {
          resource.close();
        }
      }
    }

    private static String formatComparison(Pairs pairs, double unit, String name) {
      return Row.number("%.1f and %.1f %s", Median.of(pairs.ours()) / unit, Median.of(pairs.plain()) / unit, name);
    }
  }

  /** Measures the time from a manager's message until the kernel is updated, on a node with some tasks in the network. */
  private static final class Changes {

    private static final int CHANGES = 40;
    private static final int WARM_UP = 10;
    private static final int REBUILDS = 3;
    private static final double CHANGE_GOAL_MILLIS = 50;
    private static final double REBUILD_GOAL_MILLIS = 1_000;

    private final Machine machine;

    Changes(Machine machine) {
      this.machine = machine;
    }

    /** A task of another service stops or starts to accept connections. */
    Row change() throws InterruptedException {
      Latencies latencies = new Latencies(CHANGES);
      double before = 0;
      for (int change = -WARM_UP; change < CHANGES; change++) {
        if (change == 0) {
          before = ProcessUse.ofSelf().cpuSeconds();
        }
        long began = System.nanoTime();
        machine.apply(ClusterState.change(machine.nextVersion(), 500 + change / 2, 3, change % 2 != 0));
        if (change >= 0) {
          latencies.record(System.nanoTime() - began);
        }
      }
      return Row.below("one changed service, until in the kernel", latencies.millis(0.5), CHANGE_GOAL_MILLIS, "ms",
          Row.number("median of %d; 9 of 10 within %.1f ms; %.1f ms of processor time each", CHANGES, latencies.millis(0.9),
              (ProcessUse.ofSelf().cpuSeconds() - before) * 1e3 / CHANGES));
    }

    /** After a restart the daemon compares everything with the kernel, and writes all rules again. */
    Row rebuild() throws InterruptedException {
      Latencies latencies = new Latencies(REBUILDS);
      double used = 0;
      for (int rebuild = 0; rebuild < REBUILDS; rebuild++) {
        machine.restart();
        NetworksMessage all = ClusterState.all(machine.nextVersion());
        double before = ProcessUse.ofSelf().cpuSeconds();
        long began = System.nanoTime();
        machine.apply(all);
        latencies.record(System.nanoTime() - began);
        used += ProcessUse.ofSelf().cpuSeconds() - before;
      }
      return Row.below("everything anew after a restart, until in the kernel", latencies.millis(0.5), REBUILD_GOAL_MILLIS,
          "ms", Row.number("median of %d; slowest %.0f ms; %.0f ms of processor time each", REBUILDS, latencies.millis(1),
              used * 1e3 / REBUILDS));
    }
  }

  /** Measures the cost of starting a process in its own network namespace instead of the machine's. */
  private static final class Attaching {

    private static final int PAIRS = 15;
    /** In practice most tasks start when the daemon has run for long and its JVM is warm. */
    private static final int WARM_UP_PAIRS = 20;
    /** Longer than a node waits before it prepares namespaces for the next tasks. */
    private static final int QUIET_MILLIS = 1_500;
    static final int CONCURRENT_STARTS = 50;
    private static final double GOAL_MILLIS = 20;
    private static final double NANOS_PER_MILLI = 1e6;

    /** These tasks have no secrets or configs. */
    private static final TaskDependencies NONE = new TaskDependencies() {
      @Override
      public Secret secret(String id) {
        throw new IllegalArgumentException(id);
      }

      @Override
      public Config config(String id) {
        throw new IllegalArgumentException(id);
      }
    };

    private final TaskExecutor executor;
    private final List<TaskController> started = new ArrayList<>();
    private int number;

    /** @param directory for the files that describe running processes */
    Attaching(Machine machine, Path directory) throws IOException {
      executor = new NetworkedExecutor(ProcessExecutor.open(directory, Optional.of(machine.networks())), machine.networks());
    }

    /** Starts single tasks: right after each other, and after pauses, as when one task is replaced. */
    List<Row> oneByOne() {
      pairs(WARM_UP_PAIRS, 0);
      return List.of(row("after a quiet moment", pairs(PAIRS, QUIET_MILLIS)), row("right after another", pairs(PAIRS, 0)));
    }

    private Pairs pairs(int times, int pauseMillis) {
      return Pairs.measure(times, () -> start(ClusterState.other(++number), pauseMillis),
          () -> start(onHost(ClusterState.other(++number)), pauseMillis));
    }

    private static Row row(String when, Pairs pairs) {
      return Row.below("a task with a network starts later by, " + when, pairs.difference(), GOAL_MILLIS, "ms",
          Row.number("%.1f and %.1f ms", Median.of(pairs.ours()), Median.of(pairs.plain())));
    }

    private static Task onHost(Task task) {
      return task.toBuilder().clearNetworks().build();
    }

    private double start(Task task, int pauseMillis) {
      LockSupport.parkNanos(pauseMillis * 1_000_000L);
      long began = System.nanoTime();
      begin(task).join();
      return (System.nanoTime() - began) / NANOS_PER_MILLI;
    }

    private CompletableFuture<Void> begin(Task task) {
      Task.Builder process = task.toBuilder();
      process.getSpecBuilder().getContainerBuilder().setImage("host").addCommand("sleep").addArgs("1000");
      TaskController controller = executor.controller(process.build(), NONE);
      started.add(controller);
      return controller.prepare().thenCompose(prepared -> controller.start()).thenRun(controller::awaitEnd);
    }

    /** Starts many tasks at once. They keep running. */
    Row many() {
      long began = System.nanoTime();
      List<CompletableFuture<Void>> starts =
          IntStream.range(0, CONCURRENT_STARTS).mapToObj(task -> begin(ClusterState.other(++number))).toList();
      long failed = starts.stream().filter(start -> start.handle((done, failure) -> failure != null).join()).count();
      double seconds = (System.nanoTime() - began) / NANOS_PER_MILLI / 1e3;
      return new Row(CONCURRENT_STARTS + " tasks started at once: without a network", Long.toString(failed), "0", failed == 0,
          Row.number("all run after %.1f s", seconds));
    }

    /** Stops everything that was started here. */
    void end() {
      started.stream().map(TaskController::remove).toList().forEach(CompletableFuture::join);
      started.clear();
    }
  }

  /** Measures what the networks of an idle node cost. They are compared with the kernel once a minute. */
  private static final class IdleCost {

    private static final int SETTLING_SECONDS = 8;
    private static final int SECONDS = 60;
    private static final double GOAL_PERCENT = 1;

    private IdleCost() {}

    /** Starts once everything that the tasks need is written, including files. */
    static Row measure(Machine machine, int tasks) throws InterruptedException {
      machine.apply(ClusterState.all(machine.nextVersion()));
      Thread.sleep(SETTLING_SECONDS * 1_000L);
      Meter meter = Meter.start(List.of());
      double before = ProcessUse.ofSelf().cpuSeconds();
      Thread.sleep(SECONDS * 1_000L);
      double used = ProcessUse.ofSelf().cpuSeconds() - before;
      return Row.below("of a core in use while nothing changes", 100 * used / meter.seconds(), GOAL_PERCENT, "%",
          Row.number("%.2f s in %.0f s, %d services known, %d tasks open", used, meter.seconds(), ClusterState.SERVICES, tasks));
    }
  }
}
