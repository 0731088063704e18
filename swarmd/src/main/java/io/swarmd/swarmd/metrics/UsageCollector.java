package io.swarmd.swarmd.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.swarmd.agent.usage.MeasuredTask;
import io.swarmd.api.Task;
import io.swarmd.api.v1.RouteCounters;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.TaskName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Exports the resource usage of the node's tasks as metrics, read at each scrape. Names and labels are cAdvisor's, so that its
 * dashboards work (docs/reference/dispatch/resource-usage.md, 14.1).
 *
 * @param timeout how long a scrape waits for the agent; after that it has all other metrics
 * @param directory the node's state directory
 */
record UsageCollector(Supplier<CompletableFuture<List<MeasuredTask>>> agent, Duration timeout, Supplier<Instant> clock,
    Path directory) implements MultiCollector {

  /** Well within the 10 s that Prometheus waits. */
  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(3);

  private static final double NANOS_PER_SECOND = 1e9;
  private static final String LABEL = "container_label_com_docker_";

  private record Row(Labels labels, MeasuredTask measured) {}

  @Override
  public MetricSnapshots collect() {
    List<Row> rows = agent.get().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).exceptionally(silent -> List.of()).join()
        .stream().map(task -> new Row(labels(task), task)).toList();
    long now = clock.get().getEpochSecond();
    return MetricSnapshots.of(
        counter("container_cpu_usage_seconds", rows, Labels.of("cpu", "total"),
            metric(TaskCounters::hasCpuNanos, counters -> counters.getCpuNanos() / NANOS_PER_SECOND)),
        gauge("container_memory_usage_bytes", rows,
            metric(TaskCounters::hasMemoryWithCacheBytes, TaskCounters::getMemoryWithCacheBytes)),
        gauge("container_memory_working_set_bytes", rows, metric(TaskCounters::hasMemoryBytes, TaskCounters::getMemoryBytes)),
        gauge("container_spec_memory_limit_bytes", rows,
            task -> Optional.of(task.task().getSpec().getResources().getLimits().getMemoryBytes())),
        counter("container_network_receive_bytes", rows, Labels.EMPTY,
            metric(TaskCounters::hasReceivedBytes, TaskCounters::getReceivedBytes)),
        counter("container_network_transmit_bytes", rows, Labels.EMPTY,
            metric(TaskCounters::hasSentBytes, TaskCounters::getSentBytes)),
        counter("container_fs_reads_bytes", rows, Labels.EMPTY,
            metric(TaskCounters::hasDiskReadBytes, TaskCounters::getDiskReadBytes)),
        counter("container_fs_writes_bytes", rows, Labels.EMPTY,
            metric(TaskCounters::hasDiskWrittenBytes, TaskCounters::getDiskWrittenBytes)),
        gauge("container_last_seen", rows, task -> Optional.of(now)),
        gauge("container_start_time_seconds", rows, task -> task.startedAt().map(Instant::getEpochSecond)),
        requests(rows), responseTimes(rows), freeSpace());
  }

  /** Each proxy has its own series, as a new one counts from zero. */
  private static CounterSnapshot requests(List<Row> rows) {
    CounterSnapshot.Builder counter =
        CounterSnapshot.builder().name("swarm_route_requests").help(MetricNames.help("swarm_route_requests_total"));
    forEachRoute(rows, (labels, route) -> IntStream.range(0, route.getAnswersCount()).forEach(at ->
        counter.dataPoint(CounterDataPointSnapshot.builder().labels(labels.add("code", (at + 1) + "xx"))
            .value((double) route.getAnswers(at)).build())));
    return counter.build();
  }

  private static GaugeSnapshot responseTimes(List<Row> rows) {
    String name = "swarm_route_response_seconds";
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(MetricNames.help(name));
    forEachRoute(rows, (labels, route) ->
        gauge.dataPoint(GaugeDataPointSnapshot.builder().labels(labels).value(route.getResponseMillis() / 1e3).build()));
    return gauge.build();
  }

  private static void forEachRoute(List<Row> rows, BiConsumer<Labels, RouteCounters> action) {
    rows.stream().map(Row::measured).forEach(proxy -> proxy.counters().getDoor().getRoutesList()
        .forEach(route -> action.accept(Labels.of("door", proxy.task().getId(), "route", route.getName()), route)));
  }

  /** Dashboards pick containers by {@code id=~"/docker/.*"}, so the id has that form wherever the group really is. */
  private static Labels labels(MeasuredTask measured) {
    Task task = measured.task();
    Labels labels = Labels.of(
        "id", measured.containerId().isEmpty() ? "/swarmd/" + task.getId() : "/docker/" + measured.containerId(),
        "name", TaskName.of(task),
        "image", task.getSpec().getContainer().getImage(),
        LABEL + "swarm_node_id", task.getNodeId(),
        LABEL + "swarm_service_id", task.getServiceId(),
        LABEL + "swarm_service_name", task.getServiceAnnotations().getName(),
        LABEL + "swarm_task_id", task.getId(),
        LABEL + "swarm_task_name", TaskName.of(task));
    String stack = task.getSpec().getContainer()
        .getLabelsOrDefault(Stack.LABEL, task.getServiceAnnotations().getLabelsOrDefault(Stack.LABEL, ""));
    return stack.isEmpty() ? labels : labels.add(LABEL + "stack_namespace", stack);
  }

  private static Function<MeasuredTask, Optional<? extends Number>> metric(
      Predicate<TaskCounters> present, ToDoubleFunction<TaskCounters> value) {
    return task -> Optional.of(task.counters()).filter(present).map(value::applyAsDouble);
  }

  private static CounterSnapshot counter(
      String name, List<Row> rows, Labels more, Function<MeasuredTask, Optional<? extends Number>> metric) {
    CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(MetricNames.help(name + "_total"));
    rows.forEach(row -> metric.apply(row.measured()).ifPresent(value -> counter.dataPoint(
        CounterDataPointSnapshot.builder().labels(row.labels().merge(more)).value(value.doubleValue()).build())));
    return counter.build();
  }

  private static GaugeSnapshot gauge(String name, List<Row> rows, Function<MeasuredTask, Optional<? extends Number>> metric) {
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(MetricNames.help(name));
    rows.forEach(row -> metric.apply(row.measured()).ifPresent(value -> gauge.dataPoint(
        GaugeDataPointSnapshot.builder().labels(row.labels()).value(value.doubleValue()).build())));
    return gauge.build();
  }

  private GaugeSnapshot freeSpace() {
    String name = "swarm_node_disk_free_bytes";
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(MetricNames.help(name));
    try {
      long free = Files.getFileStore(directory).getUsableSpace();
      return gauge.dataPoint(GaugeDataPointSnapshot.builder().value((double) free).build()).build();
    } catch (IOException unseen) {
      return gauge.build();
    }
  }
}
