package io.swarmd.orchestrator.reaper;

import io.swarmd.api.Cluster;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.reason.UpdateReason;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.orchestrator.job.Iteration;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Deletes stopped tasks with the desired state REMOVE, orphaned tasks without a service, and the oldest tasks of slots with too
 * much history (orchestration sheet, 12). Each deletion is a separate unit.
 *
 * <p>Deletes in batches: 250 ms after the first change, or at once when more than 1,000 keys wait.
 */
public final class TaskReaper extends Reconciler<TaskReaper.Key> {

  static final Duration TICK = Duration.ofMillis(250);
  /** With more keys than this, it does not wait for the tick. */
  static final int BATCH = 1_000;

  private static final String CLUSTER_NAME = "default";
  /** The limit for each slot when the cluster sets none. */
  private static final long DEFAULT_LIMIT = 5;

  /** The keys to reconcile. */
  sealed interface Key {

    /** Processes all keys gathered since the last tick. */
    record Tick() implements Key {}

    /** A task to delete, whatever its history. */
    record Ended(String taskId) implements Key {}

    /** A slot that may have too many tasks. */
    record History(Slot slot) implements Key {}
  }

  private static final Key NEXT_TICK = new Key.Tick();

  private final Set<Key> gathered = new LinkedHashSet<>();

  @Override
  public String name() {
    return "task-reaper";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.TASK).lookingUp(Table.CLUSTER, Table.SERVICE);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    gathered.clear();
    view.all(Table.TASK).stream().filter(TaskReaper::ended).forEach(task -> enqueue(new Key.Ended(task.getId())));
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    if (change instanceof Change.Deleted<?> || !(change.object() instanceof Task task)) {
      return false;
    }
    return change instanceof Change.Created<?> || ended(task)
        || (!TaskStates.wanted(task) && deletable(task, new Iteration(task.getJobIteration())));
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (isWokenBy(change, after) && change.object() instanceof Task task) {
      gather(ended(task) ? new Key.Ended(task.getId()) : new Key.History(Slots.of(task, after)), now);
    }
  }

  private void gather(Key key, Instant now) {
    gathered.add(key);
    if (gathered.size() > BATCH) {
      enqueue(NEXT_TICK);
    } else {
      enqueueAt(NEXT_TICK, now.plus(TICK));
    }
  }

  @Override
  protected void reconcile(Key key, StoreView view, Instant now) {
    switch (key) {
      case Key.Tick tick -> {
        gathered.forEach(this::enqueue);
        gathered.clear();
      }
      case Key.Ended(String taskId) ->
          view.get(Table.TASK, taskId).filter(TaskReaper::ended).ifPresent(task -> delete(key, task));
      case Key.History(Slot slot) -> view.get(Table.SERVICE, slot.serviceId())
          .map(EffectiveService::of).ifPresent(service -> surplus(slot, service, view).forEach(task -> delete(key, task)));
    }
  }

  private void delete(Key key, Task task) {
    write(key, Unit.of(task.getId(), new Unit.Delete<>(Table.TASK, task.getId(), Table.TASK.version(task))));
  }

  /** Whether to delete the task, whatever its history. */
  private static boolean ended(Task task) {
    return TaskStates.removable(task)
        || task.getServiceId().isEmpty() && TaskStates.observed(task) == TaskState.ORPHANED_VALUE;
  }

  private static List<Task> surplus(Slot slot, Service service, StoreView view) {
    List<Task> tasks = Slots.tasks(slot, view).stream().filter(task -> !ended(task)).toList();
    return surplus(tasks, limit(view.byName(Table.CLUSTER, CLUSTER_NAME).stream().findFirst(), service), service);
  }

  /** How many tasks a slot of the service may have, including the live one; negative for no limit. */
  static long limit(Optional<Cluster> cluster, Service service) {
    long limit =
        cluster.map(c -> c.getSpec().getOrchestration().getTaskHistoryRetentionLimit()).orElse(DEFAULT_LIMIT);
    return limit == 0 && mayEnd(service) ? 1 : limit;
  }

  /** Whether a slot can end for good. Its last task is the record of that: without it the slot would be filled again. */
  private static boolean mayEnd(Service service) {
    RestartRule rule = RestartRule.of(service.getSpec().getTask());
    return ServiceMode.of(service).job() || rule.counts() || rule.condition() != RestartCondition.ANY
        || ServiceOption.MAY_COMPLETE.isOn(service.getSpec());
  }

  /**
   * The tasks of a slot that exceed the limit, oldest first.
   *
   * @param service the service of the slot; a task named in its update status is kept, so that users can inspect it
   */
  static List<Task> surplus(Collection<Task> slot, long limit, Service service) {
    if (limit < 0 || slot.size() <= limit) {
      return List.of();
    }
    Optional<Task> lastWord = lastWord(slot);
    String failedId = UpdateReason.of(service.getUpdateStatus()).taskId();
    return slot.stream().sorted(TaskTime.FIRST_MADE_FIRST)
        .filter(task -> deletable(task, Iteration.of(service)) && !task.getId().equals(failedId)
            && lastWord.filter(task::equals).isEmpty())
        .limit(slot.size() - limit).toList();
  }

  /** The task whose end was final for the slot, if younger tasks were stopped in its favour. */
  private static Optional<Task> lastWord(Collection<Task> slot) {
    return slot.stream().noneMatch(Task::getGaveWay) || slot.stream().anyMatch(TaskStates::wanted) ? Optional.empty()
        : slot.stream().filter(task -> !task.getGaveWay()).max(TaskTime.FIRST_MADE_FIRST);
  }

  private static boolean deletable(Task task, Iteration current) {
    if (task.hasJobIteration() && TaskStates.completed(task) && current.counts(task)) {
      // Without this task the slot would run again (orchestration sheet, 12.3).
      return false;
    }
    return TaskStates.terminal(task) || TaskStates.unassigned(task) && !TaskStates.wanted(task);
  }
}
