package io.swarmd.agent.pressure;

import io.swarmd.agent.system.KernelLog;
import io.swarmd.agent.usage.MeasuredTask;
import io.swarmd.api.Task;
import io.swarmd.api.v1.HostUsage;
import io.swarmd.api.v1.NodeCondition;
import io.swarmd.api.v1.ServiceUsage;
import io.swarmd.loop.Environment;
import io.swarmd.model.node.NodeConditions;
import io.swarmd.model.resource.Available;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives a node's memory conditions from its measurements and from OOM kills. For one thread. */
final class MemoryPressure {

  /** Longer than the longest restart backoff, so that a crash loop is one condition. */
  private static final Duration KILL_MEMORY = Duration.ofMinutes(5);
  private static final long MAX_LOW_BYTES = 256L << 20;
  private static final int LOW_DIVISOR = 20;

  private record Kill(Task task, long atNanos, boolean isRepeated) {}

  private final Environment environment;
  private final Instant since;
  private final Function<String, Optional<KernelLog.OomKill>> kernel;
  /** Of the last measurement, by task id. */
  private final Map<String, MeasuredTask> running = new HashMap<>();
  /** The last kill at its own limit that each task has survived. */
  private final Map<String, Kill> survived = new HashMap<>();
  private Optional<NodeCondition> low = Optional.empty();
  private Optional<NodeCondition> exhausted = Optional.empty();
  private long exhaustedAtNanos;
  private long otherProgramsBytes;
  private Optional<Task> culprit = Optional.empty();

  MemoryPressure(Environment environment, Function<String, Optional<KernelLog.OomKill>> kernel) {
    this.environment = environment;
    this.since = environment.now();
    this.kernel = kernel;
  }

  void measured(List<MeasuredTask> tasks, HostUsage host) {
    long outsideTasks = host.getMemoryBytes() - tasks.stream().mapToLong(task -> task.counters().getMemoryBytes()).sum();
    // The system's usual share must not hide a leaking task.
    otherProgramsBytes = outsideTasks > host.getMemoryTotalBytes() / 2 ? outsideTasks : 0;
    tasks.forEach(task -> countKills(task, tasks));
    running.clear();
    tasks.forEach(task -> running.put(task.task().getId(), task));
    survived.values().removeIf(kill -> isOld(kill.atNanos()) || !running.containsKey(kill.task().getId()));
    exhausted = exhausted.filter(_ -> !isOld(exhaustedAtNanos));
    long threshold = Math.min(MAX_LOW_BYTES, host.getMemoryTotalBytes() / LOW_DIVISOR) * (low.isPresent() ? 2 : 1);
    low = host.getMemoryTotalBytes() - host.getMemoryBytes() >= threshold ? Optional.empty() : Optional.of(
        Consumers.stable(low, largest(NodeCondition.Code.LOW_MEMORY, tasks.stream().map(MemoryPressure::usage))));
  }

  private NodeCondition largest(NodeCondition.Code code, Stream<ServiceUsage> tasks) {
    ServiceUsage others = ServiceUsage.newBuilder().setBytes(otherProgramsBytes).build();
    return Consumers.largest(code, Stream.concat(tasks, Stream.of(others)));
  }

  private boolean isOld(long nanos) {
    return environment.monotonicNanos() - nanos >= KILL_MEMORY.toNanos();
  }

  private void countKills(MeasuredTask measured, List<MeasuredTask> all) {
    Task task = measured.task();
    MeasuredTask last = running.get(task.getId());
    long kills = measured.counters().getOomKills() - (last == null ? 0 : last.counters().getOomKills());
    // The counter of an adopted task may be months old.
    if (kills <= 0 || (last == null && measured.startedAt().filter(since::isAfter).isPresent())) {
      return;
    }
    Optional<KernelLog.OomKill> kill = lastKill(task, measured.containerId());
    if (kill.map(KernelLog.OomKill::atOwnLimit).orElse(task.getSpec().getResources().getLimits().getMemoryBytes() > 0)) {
      survived.put(task.getId(), new Kill(task, environment.monotonicNanos(), kills > 1 || survived.containsKey(task.getId())));
    } else {
      exhaust(task, kill, all);
    }
  }

  private Optional<KernelLog.OomKill> lastKill(Task task, String containerId) {
    return kernel.apply(containerId.isEmpty() ? task.getId() : containerId);
  }

  /** A task has ended because the node had no memory left. */
  void killed(Task task, List<MeasuredTask> others) {
    exhaust(task, lastKill(task, task.getStatus().getContainer().getContainerId()), others);
  }

  /** The killed process no longer shows in any counter, and is often the cause. */
  private void exhaust(Task killed, Optional<KernelLog.OomKill> kill, List<MeasuredTask> tasks) {
    long bytes = Math.max(kill.map(KernelLog.OomKill::bytes).orElse(0L),
        Optional.ofNullable(running.get(killed.getId())).map(last -> last.counters().getMemoryBytes()).orElse(0L));
    Stream<ServiceUsage> others = tasks.stream().filter(other -> !other.task().getId().equals(killed.getId()))
        .map(MemoryPressure::usage);
    exhausted = Optional.of(Consumers.stable(exhausted,
        largest(NodeCondition.Code.OUT_OF_MEMORY, Stream.concat(Stream.of(usage(killed, bytes)), others))));
    exhaustedAtNanos = environment.monotonicNanos();
    culprit = exhausted.flatMap(NodeConditions::culprit).flatMap(largest ->
        Stream.concat(Stream.of(killed), tasks.stream().map(MeasuredTask::task))
            .filter(task -> task.getServiceId().equals(largest.getServiceId())).findFirst());
  }

  /** A culprit with another limit or reservation gets a new chance at once. */
  void assigned(Task task) {
    if (culprit.filter(old -> old.getServiceId().equals(task.getServiceId())
        && !old.getSpec().getResources().equals(task.getSpec().getResources())).isPresent()) {
      exhausted = Optional.empty();
    }
  }

  private static ServiceUsage usage(MeasuredTask measured) {
    return usage(measured.task(), measured.counters().getMemoryBytes());
  }

  private static ServiceUsage usage(Task task, long bytes) {
    return ServiceUsage.newBuilder().setServiceId(task.getServiceId()).setBytes(bytes)
        .setReservedBytes(Available.reservedBy(task.getSpec()).getMemoryBytes()).build();
  }

  List<NodeCondition> conditions() {
    NodeCondition.Builder kills = NodeCondition.newBuilder().setCode(NodeCondition.Code.PROCESSES_KILLED);
    survived.values().stream()
        .collect(Collectors.toMap(kill -> kill.task().getServiceId(), Kill::isRepeated, (_, _) -> true, TreeMap::new))
        .forEach((service, isRepeated) -> kills.addConsumersBuilder().setServiceId(service).setRepeatedKills(isRepeated));
    return Stream.concat(exhausted.or(() -> low).stream(), Stream.of(kills.build()).filter(_ -> !survived.isEmpty())).toList();
  }
}
