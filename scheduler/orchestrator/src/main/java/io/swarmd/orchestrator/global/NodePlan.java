package io.swarmd.orchestrator.global;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.task.TaskStates;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The changes that one global service needs on a changed node (orchestration sheet, section 6, node events).
 *
 * @param create whether the node gets a task
 * @param shutDown tasks to shut down
 * @param delete tasks of a removed node
 */
public record NodePlan(boolean create, List<Task> shutDown, List<Task> delete) {

  public static final NodePlan NOTHING = new NodePlan(false, List.of(), List.of());

  /**
   * @param node empty when it was removed
   * @param tasks the service's tasks on the node
   * @param waits whether the service waits for others, so that tasks which run may not be replaced yet
   * @param updatable selects the tasks that decide the state of a slot
   */
  public static NodePlan of(Optional<Node> node, Collection<Task> tasks, ServiceConstraints constraints,
      TaskDrift drift, boolean waits, UnaryOperator<List<Task>> updatable) {
    if (node.isEmpty()) {
      return new NodePlan(false, List.of(), List.copyOf(tasks));
    }
    if (!NodeFitness.holdsGlobalTasks(node.get())) {
      return new NodePlan(false, wanted(tasks), List.of());
    }
    if (NodeFitness.paused(node.get()) || !constraints.met(node.get())) {
      return NOTHING;
    }
    List<Task> standing = updatable.apply(List.copyOf(tasks));
    if (waits && standing.stream().anyMatch(task -> TaskStates.wanted(task) && !task.getWaitsForOthers())) {
      return NOTHING;
    }
    Optional<Task> kept = standing.stream().filter(task -> !drift.dirty(task))
        .min(Comparator.comparing(TaskStates::terminal));
    // A running task is stopped when its replacement is prepared.
    boolean isPreparing = kept.filter(task -> task.getDesiredState() == TaskState.READY && !task.getWaitsForOthers()).isPresent();
    List<Task> others = standing.stream().filter(task -> kept.filter(task::equals).isEmpty())
        .filter(task -> !isPreparing || task.getStatus().getState() != TaskState.RUNNING).toList();
    return new NodePlan(kept.isEmpty(), wanted(others), List.of());
  }

  /** Whether it shuts down a running task of an earlier version. */
  public boolean stopsOutdatedTask(TaskDrift drift) {
    return shutDown.stream().anyMatch(task -> task.getStatus().getState() == TaskState.RUNNING && drift.dirty(task));
  }

  private static List<Task> wanted(Collection<Task> tasks) {
    return tasks.stream().filter(TaskStates::wanted).toList();
  }
}
