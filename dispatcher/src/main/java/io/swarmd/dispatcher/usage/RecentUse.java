package io.swarmd.dispatcher.usage;

import io.swarmd.api.Task;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.loop.Environment;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.scaling.TaskUse;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Keeps the last few usage reports of autoscaled services' tasks. One thread writes; any may read. */
final class RecentUse implements TaskUse {

  /** Four reports span 30 s, and are never quite on time. */
  private static final Duration SPAN = Duration.ofSeconds(35);

  private final Environment environment;
  private final Duration expiry;
  /** The oldest first. */
  private final Map<String, List<Sample>> tasks = new ConcurrentHashMap<>();

  /**
   * The counters of one report.
   *
   * @param clockNanos by the node's clock
   * @param receivedNanos by this manager's
   */
  private record Sample(long clockNanos, long receivedNanos, TaskCounters counters) {}

  /** @param expiry how long metrics count after a task's last report */
  RecentUse(Environment environment, Duration expiry) {
    this.environment = environment;
    this.expiry = expiry;
  }

  void addSample(Task task, TaskCounters counters, long clockNanos, StoreView view) {
    if (view.get(Table.SERVICE, task.getServiceId()).filter(of -> Scaling.isSet(of.getSpec().getAnnotations())).isPresent()) {
      Stream<Sample> kept = tasks.getOrDefault(task.getId(), List.of()).stream()
          .filter(sample -> clockNanos - sample.clockNanos > 0 && clockNanos - sample.clockNanos <= SPAN.toNanos());
      tasks.put(task.getId(),
          Stream.concat(kept, Stream.of(new Sample(clockNanos, environment.monotonicNanos(), counters))).toList());
    }
  }

  void evictExpired() {
    long now = environment.monotonicNanos();
    tasks.values().removeIf(samples -> isExpired(samples, now));
  }

  private boolean isExpired(List<Sample> samples, long nowNanos) {
    return nowNanos - samples.getLast().receivedNanos > expiry.toNanos();
  }

  @Override
  public Optional<Use> of(String taskId, Duration within) {
    long now = environment.monotonicNanos();
    List<Sample> samples = tasks.getOrDefault(taskId, List.of()).stream()
        .filter(sample -> Duration.ofNanos(now - sample.receivedNanos).compareTo(within) <= 0).toList();
    if (samples.size() < 2 || isExpired(samples, now)) {
      return Optional.empty();
    }
    Sample first = samples.getFirst();
    Sample last = samples.getLast();
    return Optional.of(new Use(Rates.between(first.counters, last.counters, last.clockNanos - first.clockNanos).cpus(),
        samples.stream().skip(1).mapToDouble(sample -> Rates.between(sample.counters, sample.counters, 0).memoryBytes())
            .average().orElseThrow()));
  }
}
