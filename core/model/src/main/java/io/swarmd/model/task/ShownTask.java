package io.swarmd.model.task;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.TaskLoss;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/** Additional information for lists of tasks. Pure. */
public final class ShownTask {

  /** The task outlives its node, so it stores the node's name; it is small enough to do so on every manager. */
  public static final String REMOVED_NODE = "swarmd.removed-node";
  /** The default status message of nodes. */
  private static final String PREPARING = "preparing";
  /** The default time that a task may take to stop. */
  public static final Duration GRACE = Duration.ofSeconds(10);

  private ShownTask() {}

  /** Stores the node's name in a task of a node that is being removed. */
  public static Task ofRemovedNode(Task task, String name) {
    Task.Builder named = task.toBuilder();
    named.getAnnotationsBuilder().putLabels(REMOVED_NODE, name);
    return named.build();
  }

  /** The name of the task's removed node; empty unless it was removed. */
  public static Optional<String> removedNode(Task task) {
    return Optional.ofNullable(task.getAnnotations().getLabelsMap().get(REMOVED_NODE));
  }

  /**
   * The task's error, its image transfer progress, or when it will be killed if it is stopping; otherwise empty. These are
   * unknown for an unfinished task on a down node, so it reports only that.
   *
   * @param isDown takes a node id. It may cost an RPC, so it is called only for tasks with something to report.
   */
  public static String error(Task task, Predicate<String> isDown, Instant now) {
    String note = note(task, now);
    return !note.isEmpty() && TaskStates.onAgent(task) && isDown.test(task.getNodeId()) ? "its node is down" : note;
  }

  /** How long the task may take to stop. */
  public static Duration grace(Task task) {
    ContainerSpec container = task.getSpec().getContainer();
    return container.hasStopGracePeriod() ? WireTime.duration(container.getStopGracePeriod()) : GRACE;
  }

  private static String note(Task task, Instant now) {
    if (TaskStates.lost(task) && TaskStates.onAgent(task)) {
      return "its node was down";
    }
    if (task.getStatus().getLoss() != TaskLoss.NOT_LOST && TaskStates.terminal(task)
        && task.getStatus().getErr().isEmpty()) {
      return "replaced while its node was down";
    }
    if (task.getStatus().getErr().isEmpty() && task.getStatus().getState() == TaskState.PREPARING && TaskStates.wanted(task)) {
      return task.getStatus().getMessage().equals(PREPARING) ? "" : task.getStatus().getMessage();
    }
    if (task.getStatus().getErr().isEmpty() && task.getStatus().getState() == TaskState.RUNNING && TaskStates.wanted(task)) {
      return RunningMessage.of(task.getStatus()).note();
    }
    if (!task.getStatus().getErr().isEmpty() || TaskStates.wanted(task) || !TaskStates.onAgent(task)) {
      return task.getStatus().getErr();
    }
    Duration grace = grace(task);
    Duration stopping = Duration.between(WireTime.instant(task.getMeta().getUpdatedAt()), now);
    return stopping.compareTo(grace) < 0 ? "stopping, killed in " + (grace.minus(stopping).toSeconds() + 1) + " s"
        : "stopping for " + stopping.toSeconds() + " s";
  }
}
