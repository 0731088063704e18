package io.swarmd.orchestrator.restart;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.TaskLoss;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.rules.TaskVerdict;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Decides between the lost tasks of a slot and their replacement (docs/reference/orchestration/lost-nodes.md, 25.2). Pure.
 *
 * @param shutDown lost tasks that cannot get the slot back
 * @param keep the lost task that gets it back
 */
public record LostTaskPlan(List<Task> shutDown, Optional<Task> keep) {

  /** @param slot all tasks of the slot */
  public static LostTaskPlan of(Service service, Collection<Task> slot, StoreView view) {
    List<Task> lost = slot.stream().filter(TaskStates::lost).toList();
    List<Task> replacements = slot.stream().filter(TaskStates::wanted).toList();
    if (ServiceMode.of(service).job() || replacements.stream().anyMatch(task -> TaskVerdict.asReported(task).runs())) {
      return new LostTaskPlan(lost, Optional.empty());
    }
    List<Task> hopeless = lost.stream().filter(task -> !mayBeKept(task, view)).toList();
    if (!hopeless.isEmpty()) {
      return new LostTaskPlan(hopeless, Optional.empty());
    }
    boolean underWay = replacements.stream().anyMatch(TaskStates::onAgent);
    return new LostTaskPlan(List.of(), lost.stream().filter(task -> !Slots.lostItsNode(task, view))
        .filter(task -> !underWay || isAsGoodAsReplacement(task, service, view)).max(TaskTime.FIRST_MADE_FIRST));
  }

  private static boolean mayBeKept(Task task, StoreView view) {
    Optional<Node> node = view.get(Table.NODE, task.getNodeId());
    return task.getStatus().getState() == TaskState.RUNNING && !Homes.hasLostItsData(task, view)
        && (!NodeFitness.losesTasks(node) || node.filter(NodeFitness::mayReturn).isPresent());
  }

  /** A node that is back may have rebooted, so only its report shows that the task still runs. */
  private static boolean isAsGoodAsReplacement(Task task, Service service, StoreView view) {
    return task.getStatus().getLoss() == TaskLoss.FOUND
        && !new TaskDrift(service, id -> view.get(Table.NODE, id)).dirty(TaskStates.withLoss(task, TaskLoss.NOT_LOST));
  }
}
