package io.swarmd.agent.usage;

import io.grpc.Status;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.worker.TaskWatcher;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.HostUsage;
import io.swarmd.api.v1.ReportProxyChecksRequest;
import io.swarmd.api.v1.ReportProxyChecksResponse;
import io.swarmd.api.v1.ReportUsageRequest;
import io.swarmd.api.v1.ReportUsageResponse;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.rollout.ErrorCounters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads the counters of the node's tasks every ten seconds and sends them to the leader
 * (docs/reference/dispatch/resource-usage.md, 14.1). It has an event loop of its own, so that tasks and heartbeats never wait for
 * the kernel's files. A node with nothing to measure has no timer.
 */
public final class UsageReporter implements TaskWatcher, AutoCloseable {

  private static final Duration PERIOD = Duration.ofSeconds(10);
  /** For managers that do not support the call, in case they get upgraded. */
  private static final Duration PERIOD_IF_UNSUPPORTED = Duration.ofMinutes(5);

  private final Environment environment;
  private final EventLoop loop;
  private final Function<ReportUsageRequest, CompletableFuture<ReportUsageResponse>> leader;
  private final Function<ReportProxyChecksRequest, CompletableFuture<ReportProxyChecksResponse>> checks;
  private final Map<String, Watched> tasks = new LinkedHashMap<>();

  /** The scraped counts for the next report, by task id. */
  private final Map<String, CountedRequests> requests = new HashMap<>();
  private volatile boolean closed;
  private Optional<Supplier<HostUsage>> host = Optional.empty();
  private BiConsumer<List<MeasuredTask>, HostUsage> observer = (_, _) -> { };
  private boolean scheduled;
  private boolean reportedAny;
  private long quietUntilNanos;

  private record Watched(Task task, TaskController controller) {}

  /** @param leader sends a report; fails with a gRPC status */
  public UsageReporter(Environment environment, Function<ReportUsageRequest, CompletableFuture<ReportUsageResponse>> leader,
      Function<ReportProxyChecksRequest, CompletableFuture<ReportProxyChecksResponse>> checks) {
    this.environment = environment;
    this.loop = environment.newLoop("agent-usage");
    this.leader = leader;
    this.checks = checks;
    this.quietUntilNanos = environment.monotonicNanos();
  }

  /** Also reports the whole machine, even without tasks. */
  public void measureHost(Supplier<HostUsage> meter) {
    loop.execute(() -> {
      host = Optional.of(meter);
      schedule();
    });
  }

  /** Passes on the measurements of each report, so that the observer needs no timer. */
  public void observe(BiConsumer<List<MeasuredTask>, HostUsage> measured) {
    loop.execute(() -> observer = measured);
  }

  /** The loop on which the observer is called. */
  public Executor loop() {
    return loop;
  }

  @Override
  public void taken(Task task, TaskController controller) {
    controller.reportChecksTo(checks);
    if (controller.isMeasured()) {
      loop.execute(() -> {
        tasks.put(task.getId(), new Watched(task, controller));
        schedule();
      });
    }
  }

  @Override
  public void removed(String taskId) {
    loop.execute(() -> tasks.remove(taskId));
  }

  /** Reads the counters now. A reading that waits while this is closed never completes; later ones have no tasks. */
  public CompletableFuture<List<MeasuredTask>> measureNow() {
    return closed ? CompletableFuture.completedFuture(List.of()) : CompletableFuture.supplyAsync(this::measure, loop);
  }

  private List<MeasuredTask> measure() {
    List<MeasuredTask> measured = new ArrayList<>();
    for (Watched each : tasks.values()) {
      each.controller().counters().ifPresent(counters -> measured.add(new MeasuredTask(each.task(),
          each.controller().containerStatus().map(ContainerStatus::getContainerId).orElse(""),
          counters.toBuilder().setTaskId(each.task().getId()).build(), each.controller().startedAt())));
    }
    return measured;
  }

  private void schedule() {
    if (!scheduled) {
      scheduled = true;
      loop.schedule(PERIOD, this::report);
    }
  }

  /** A report that gets lost is not repeated: the next one has the same counters, only higher. */
  private void report() {
    scheduled = false;
    if (!tasks.isEmpty() || host.isPresent()) {
      schedule();
    }
    long now = environment.monotonicNanos();
    if (now - quietUntilNanos < 0) {
      return;
    }
    ReportUsageRequest.Builder report = ReportUsageRequest.newBuilder().setClockNanos(now);
    List<MeasuredTask> measured = measure();
    for (MeasuredTask task : measured) {
      CountedRequests read = requests.get(task.task().getId());
      report.addTasks(read == null ? task.counters() : task.counters().toBuilder().setRequests(read).build());
    }
    requests.clear();
    host.map(Supplier::get).ifPresent(report::setHost);
    observer.accept(measured, report.getHost());
    // One empty report says that the last task has ended.
    if (report.getTasksCount() > 0 || reportedAny || report.hasHost()) {
      reportedAny = report.getTasksCount() > 0;
      leader.apply(report.build()).whenComplete((answer, failure) -> {
        if (failure != null && Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED) {
          loop.execute(() -> quietUntilNanos = now + PERIOD_IF_UNSUPPORTED.toNanos());
        } else if (failure == null && answer.getReadCount() > 0) {
          loop.execute(() -> scrapeMetrics(report.getTasksList(), answer.getReadMap()));
        }
      });
    }
  }

  /**
   * Scrapes the metrics that the leader requests (docs/reference/dispatch/resource-usage.md, 14.3). Reports never wait for a
   * task.
   */
  private void scrapeMetrics(List<TaskCounters> running, Map<String, String> labels) {
    Map<String, ErrorCounters> byService = new HashMap<>();
    labels.forEach((serviceId, label) -> ErrorCounters.parse(label).ifPresent(counters -> byService.put(serviceId, counters)));
    running.stream().map(counters -> tasks.get(counters.getTaskId()))
        .filter(each -> each != null && byService.containsKey(each.task().getServiceId()))
        .forEach(each -> each.controller().requests(byService.get(each.task().getServiceId()))
            .thenAccept(counts -> loop.execute(() -> requests.put(each.task().getId(), counts))));
  }

  @Override
  public void close() {
    closed = true;
    loop.close();
  }
}
