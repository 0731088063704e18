package io.swarmd.agent.pressure;

import io.swarmd.api.Task;
import io.swarmd.api.v1.NodeCondition;
import io.swarmd.api.v1.ServiceUsage;
import io.swarmd.loop.Environment;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.task.TaskStates;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** While a disk is nearly full, finds its largest consumers and removes large stopped containers. Runs on one loop. */
final class DiskPressure {

  private static final Logger log = LoggerFactory.getLogger(DiskPressure.class);
  private static final Duration SURVEY_PERIOD = Duration.ofMinutes(10);
  /** Smaller containers are worth more for debugging than their space is. */
  private static final long MIN_DISCARDED_BYTES = 8L << 20;

  private final Environment environment;
  private final Executor loop;
  private final Function<LocalTask, CompletableFuture<Void>> discard;
  private final Runnable changed;
  private final Set<String> checkedAfterExit = new HashSet<>();
  private Optional<NodeCondition> condition = Optional.empty();
  private int surveyedPercent;
  private long surveyedAtNanos;
  private boolean isBusy;

  DiskPressure(Environment environment, Executor loop, Function<LocalTask, CompletableFuture<Void>> discard, Runnable changed) {
    this.environment = environment;
    this.loop = loop;
    this.discard = discard;
    this.changed = changed;
  }

  Optional<NodeCondition> condition() {
    return condition;
  }

  /** @param usedPercent 0 while all disks have room */
  void check(int usedPercent, Map<String, LocalTask> tasks) {
    checkedAfterExit.retainAll(tasks.keySet());
    if (usedPercent == 0) {
      surveyedPercent = 0;
      condition = Optional.empty();
    } else if (!isBusy) {
      isBusy = true;
      List<LocalTask> all = List.copyOf(tasks.values());
      var _ = inTurn(all, this::reclaim).thenComposeAsync(_ -> surveyIfDue(usedPercent, all), loop).whenCompleteAsync((_, _) -> {
        isBusy = false;
        changed.run();
      }, loop);
    }
  }

  /** One at a time, as the disk is busy enough. */
  private CompletableFuture<Void> inTurn(List<LocalTask> tasks, Function<LocalTask, CompletableFuture<Void>> step) {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (LocalTask task : tasks) {
      done = done.thenComposeAsync(_ -> step.apply(task), loop).exceptionally(failure -> {
        log.debug("cannot measure or free the disk space of task {}", TaskName.of(task.task()), failure);
        return null;
      });
    }
    return done;
  }

  private CompletableFuture<Void> reclaim(LocalTask local) {
    Task task = local.task();
    if (!TaskStates.terminal(task) || checkedAfterExit.contains(task.getId())) {
      return CompletableFuture.completedFuture(null);
    }
    return local.measure(_ -> false).thenComposeAsync(size -> size.ownBytes() < MIN_DISCARDED_BYTES
        ? CompletableFuture.<Void>completedFuture(null) : discard.apply(local).thenRunAsync(() -> {
          log.info("removed the stopped container of task {} to free {}", TaskName.of(task), Amounts.bytes(size.ownBytes()));
          surveyedPercent = 0;
        }, loop), loop).thenRunAsync(() -> checkedAfterExit.add(task.getId()), loop);
  }

  private CompletableFuture<Void> surveyIfDue(int usedPercent, List<LocalTask> tasks) {
    if (tasks.isEmpty()) {
      // Also after a start, when the node is described before its tasks are known.
      surveyedPercent = 0;
    } else if (usedPercent == surveyedPercent && environment.monotonicNanos() - surveyedAtNanos < SURVEY_PERIOD.toNanos()) {
      return CompletableFuture.completedFuture(null);
    } else {
      surveyedPercent = usedPercent;
    }
    List<ServiceUsage> found = new ArrayList<>();
    Set<String> countedVolumes = ConcurrentHashMap.newKeySet();
    return inTurn(tasks, local -> local.measure(countedVolumes::add).thenAcceptAsync(size -> found.add(ServiceUsage.newBuilder()
        .setServiceId(local.task().getServiceId()).setBytes(size.ownBytes() + size.volumeBytes()).setLogBytes(size.logBytes())
        .build()), loop)).thenRunAsync(() -> {
          surveyedAtNanos = environment.monotonicNanos();
          NodeCondition measured = Consumers.largest(NodeCondition.Code.DISK_PRESSURE, found.stream());
          condition = Optional.of(Consumers.stable(condition, measured));
        }, loop);
  }
}
