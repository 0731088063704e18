package io.swarmd.orchestrator.restart;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.restart.RestartHistory;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * How to replace the failed tasks of one slot (orchestration sheet, 9.1). All are shut down. They get one replacement if the
 * restart policy of the newest replaceable one allows it.
 *
 * @param shutDown the failed tasks
 * @param replacement empty when the slot gets no new task
 */
public record RestartPlan(List<Task> shutDown, Optional<Replacement> replacement) {

  /**
   * How a replacement starts.
   *
   * @param delay how long it waits
   * @param stopsFirst the old task that must stop first, if any
   */
  public record Replacement(Duration delay, Optional<Task> stopsFirst) {}

  /**
   * @param failed tasks that should run but ended, or whose node may no longer hold them; not empty
   * @param nodes finds a node by its id
   */
  public static RestartPlan of(Collection<Task> failed, RestartHistory history,
      Function<String, Optional<Node>> nodes) {
    return new RestartPlan(List.copyOf(failed),
        failed.stream().filter(history::allowsRestartOf).max(TaskTime.OLDEST_FIRST)
            .map(task -> replacementOf(task, nodes.apply(task.getNodeId()))));
  }

  /**
   * The same plan without a delay for tasks of removed nodes, see {@link
   * io.swarmd.model.service.ServiceOption#REPLACE_AT_ONCE}.
   */
  public RestartPlan withoutDelayAfterRemoval(Function<String, Optional<Node>> nodes) {
    boolean removed = shutDown.stream()
        .anyMatch(task -> !task.getNodeId().isEmpty() && nodes.apply(task.getNodeId()).isEmpty());
    return removed
        ? new RestartPlan(shutDown, replacement.map(it -> new Replacement(Duration.ZERO, it.stopsFirst()))) : this;
  }

  private static Replacement replacementOf(Task old, Optional<Node> node) {
    Duration delay = node.isPresent() && NodeFitness.losesTasks(node)
        ? Duration.ZERO : RestartRule.of(old.getSpec()).delay();
    boolean awaitsStop = !TaskStates.terminal(old) && node.filter(NodeFitness::down).isEmpty();
    return new Replacement(delay, awaitsStop ? Optional.of(old) : Optional.empty());
  }
}
