package io.swarmd.orchestrator.restart;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.ordered.Multimaps;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** All delayed starts, ordered by due time. Each task has at most one. */
public final class DelayedStarts {

  private final Map<String, DelayedStart> byTask = new HashMap<>();
  private final TreeSet<DelayedStart> queue =
      new TreeSet<>(Comparator.comparing(DelayedStart::dueAt).thenComparing(DelayedStart::taskId));
  private final Map<String, Set<String>> byAwaitedTask = new HashMap<>();
  private final Map<String, Set<String>> byAwaitedNode = new HashMap<>();
  /** Tasks whose time has come but that are not started yet. */
  private final Set<String> due = new HashSet<>();

  /** Adds a start and replaces an earlier one of the same task. The old task may have stopped already. */
  public void add(DelayedStart start, StoreView view) {
    cancel(start.taskId());
    put(start.awaited().filter(awaited -> stopped(awaited, view)).isPresent() ? start.awaitingNothing() : start);
  }

  /**
   * Adds the start of a waiting task that this leader does not know. A former leader created it, or it was written although its
   * outcome was unknown.
   */
  public void adopt(Task task, Slot slot, Instant now) {
    boolean waits = TaskStates.desired(task) == TaskState.READY_VALUE && !task.getWaitsForOthers()
        && TaskStates.observed(task) <= TaskState.COMPLETE_VALUE;
    if (waits && !byTask.containsKey(task.getId())) {
      put(DelayedStart.found(task, slot, now));
    }
  }

  private static boolean stopped(DelayedStart.Awaited awaited, StoreView view) {
    Optional<Task> task = view.get(Table.TASK, awaited.taskId());
    if (task.isEmpty() || TaskStates.stopped(task.get())) {
      return true;
    }
    Optional<Node> node = view.get(Table.NODE, awaited.nodeId());
    return !awaited.nodeId().isEmpty() && (node.isEmpty() || NodeFitness.down(node.get()));
  }

  /** Starts no longer wait for this task. */
  public void taskStopped(String taskId) {
    endWaits(byAwaitedTask.remove(taskId));
  }

  /** Starts no longer wait for tasks on this node, which is down or removed. */
  public void nodeLost(String nodeId) {
    endWaits(byAwaitedNode.remove(nodeId));
  }

  private void endWaits(Set<String> waiting) {
    for (String taskId : waiting == null ? List.<String>of() : List.copyOf(waiting)) {
      DelayedStart start = byTask.get(taskId);
      cancel(taskId);
      put(start.awaitingNothing());
    }
  }

  public void cancel(String taskId) {
    due.remove(taskId);
    DelayedStart start = byTask.remove(taskId);
    if (start != null) {
      queue.remove(start);
      start.awaited().ifPresent(awaited -> {
        Multimaps.remove(byAwaitedTask, awaited.taskId(), taskId);
        Multimaps.remove(byAwaitedNode, awaited.nodeId(), taskId);
      });
    }
  }

  private void put(DelayedStart start) {
    byTask.put(start.taskId(), start);
    queue.add(start);
    start.awaited().ifPresent(awaited -> {
      byAwaitedTask.computeIfAbsent(awaited.taskId(), id -> new HashSet<>()).add(start.taskId());
      byAwaitedNode.computeIfAbsent(awaited.nodeId(), id -> new HashSet<>()).add(start.taskId());
    });
  }

  /** The slots of the starts that became due. Each start is returned once. */
  public List<Slot> fallDue(Instant now) {
    List<Slot> slots = new ArrayList<>();
    while (!queue.isEmpty() && !queue.first().dueAt().isAfter(now)) {
      DelayedStart start = queue.pollFirst();
      due.add(start.taskId());
      slots.add(start.slot());
    }
    return slots;
  }

  /** Whether the task waits and its time has not come yet. */
  public boolean waiting(String taskId) {
    return byTask.containsKey(taskId) && !due.contains(taskId);
  }

  /** Whether the task's time has come and it is not started yet. */
  public boolean due(String taskId) {
    return due.contains(taskId);
  }

  /** Whether the task is due although the task that it waited for has not stopped. */
  public boolean hasGivenUp(String taskId) {
    return due(taskId) && byTask.get(taskId).awaited().isPresent();
  }

  public Optional<Instant> nextDue() {
    return queue.isEmpty() ? Optional.empty() : Optional.of(queue.first().dueAt());
  }
}
