package io.swarmd.model.data;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Describes for users where a slot's data is and what its task is doing. Pure.
 *
 * @param node the name of the node that has the data
 * @param reason why its task waits
 */
public record ShownHome(SlotHome home, String node, Use use, String text, ReasonCode reason) {

  public ShownHome(SlotHome home, String node, Use use, String text) {
    this(home, node, use, text, ReasonCode.OTHER);
  }

  /** What happens with the data. */
  public enum Use {
    /** A task has it on its node. Such a slot cannot be forgotten. */
    IN_USE,
    /** The slot has no task that should run. */
    IDLE,
    /** A task is about to get a node. */
    PENDING,
    /** A task cannot get a node. */
    WAITING,
    /** A task copies it to another node. */
    MOVING
  }

  /**
   * Leaves out slots that were forgotten.
   *
   * @param tasks all tasks of the homes' service
   * @param nodes finds a node by its id
   */
  public static List<ShownHome> of(List<SlotHome> homes, Collection<Task> tasks, Function<String, Optional<Node>> nodes) {
    Map<Long, List<Task>> slots = tasks.stream().filter(TaskStates::wanted).collect(Collectors.groupingBy(Task::getSlot));
    return homes.stream().filter(home -> !home.isForgotten())
        .map(home -> of(home, slots.getOrDefault(home.slot(), List.of()), nodes)).toList();
  }

  private static ShownHome of(SlotHome home, List<Task> wanted, Function<String, Optional<Node>> nodes) {
    boolean inUse = wanted.stream().anyMatch(task -> TaskStates.onAgent(task) && task.getNodeId().equals(home.nodeId())
        && !VolumeChecks.blocks(task));
    Optional<Task> newest = wanted.stream().filter(task -> !TaskStates.terminal(task)).max(TaskTime.FIRST_MADE_FIRST);
    String node = NodeName.of(nodes.apply(home.nodeId()), home.nodeName());
    if (inUse || newest.isEmpty()) {
      return inUse ? new ShownHome(home, node, Use.IN_USE, "in use") : new ShownHome(home, node, Use.IDLE, "kept, no task");
    }
    Task task = newest.get();
    TaskReason reason = TaskReason.of(task);
    String error = reason.text();
    if (!task.getCopyFromNodeId().isEmpty()) {
      String progress = error.isEmpty() ? task.getStatus().getMessage() : error;
      return new ShownHome(home, node, Use.MOVING,
          "moves to " + NodeName.of(nodes.apply(task.getNodeId()), task.getNodeId()) + ": " + progress);
    }
    return error.isEmpty() ? new ShownHome(home, node, Use.PENDING, "waits for its old task to stop")
        : new ShownHome(home, node, Use.WAITING, reason.isWaiting() ? error : "waits: " + error, reason.code());
  }

  /** Why the slot cannot be forgotten now; empty if it can. */
  public Optional<String> forgetRejection(String slotName) {
    return use == Use.IN_USE ? Optional.of(slotName + " has a task on " + node
        + ", which would pin it there again: drain that node or stop the service first") : Optional.empty();
  }

  /** What forgetting the slot would do. */
  public ChangePlan forgetPlan(String slotName) {
    return ChangePlan.newBuilder().addChanges("Unpins " + slotName + " from " + node + ", so that it can start on any node.")
        .addWarnings("On another node it starts without its data, which stays on " + node + ".")
        .setRefusal(forgetRejection(slotName).orElse("")).build();
  }
}
