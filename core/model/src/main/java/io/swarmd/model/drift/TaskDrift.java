package io.swarmd.model.drift;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskState;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.restart.Completion;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;

/** Whether a task differs from its service's current spec and must be replaced (orchestration sheet, section 4). */
public final class TaskDrift {

  private final Service service;
  private final ServiceConstraints constraints;
  private final Function<String, Optional<Node>> nodes;
  /** For the slots that keep the previous spec during a rollout. */
  private final Optional<TaskDrift> previous;
  /** The service's normalized spec; computed when a task with another version is found. */
  private volatile TaskSpec asked;
  /** The last spec compared: the tasks of a service usually share one instance. */
  private volatile Plain compared;

  private record Plain(TaskSpec given, TaskSpec form) {}

  /** @param nodes returns a node by its id; empty when there is none */
  public TaskDrift(Service service, Function<String, Optional<Node>> nodes) {
    this.service = service;
    this.constraints = ServiceConstraints.of(service.getSpec().getTask());
    this.nodes = nodes;
    this.previous = !SlotVersions.differ(service) ? Optional.empty()
        : Optional.of(new TaskDrift(SlotVersions.previous(service, 0).toBuilder().clearRollout().build(), nodes));
  }

  /** A slot is dirty when it has more than one task, or a dirty one. */
  public boolean dirty(Collection<Task> updatable) {
    return updatable.size() > 1 || updatable.stream().anyMatch(this::dirty);
  }

  /** Whether the task has to be replaced. */
  public boolean dirty(Task task) {
    if (previous.isPresent() && !SlotVersions.isNewest(service, Slot.of(task), task.getTaskSet())) {
      return previous.get().dirty(task);
    }
    if (service.hasSpecVersion() && task.hasSpecVersion() && service.getSpecVersion().equals(task.getSpecVersion())) {
      // A task of this version that was made while another one was tried has the ports of that one.
      return service.hasRollout() && hasOtherEndpoint(task);
    }
    if (hasOtherEndpoint(task)) {
      return true;
    }
    if (KnownLabels.replaceTask(service.getSpec(), task.getServiceAnnotations())
        || (Completion.isConfirmed(task) && !ServiceOption.MAY_COMPLETE.isOn(service.getSpec()))) {
      return true;
    }
    if (task.getSpec().equals(service.getSpec().getTask())) {
      return false;
    }
    TaskSpec asks = asked();
    TaskSpec has = plain(task.getSpec());
    if (asks.equals(has) || onlyPlacementDiffers(asks, has) && staysFit(task)) {
      return false;
    }
    return !keepsItsCredentials(task) || !withoutPullOptions(asks).equals(withoutPullOptions(has));
  }

  private boolean hasOtherEndpoint(Task task) {
    return task.hasEndpoint()
        && !NormalForm.of(task.getEndpoint().getSpec()).equals(NormalForm.of(service.getSpec().getEndpoint()));
  }

  private TaskSpec asked() {
    TaskSpec known = asked;
    if (known == null) {
      known = NormalForm.of(service.getSpec().getTask());
      asked = known;
    }
    return known;
  }

  private TaskSpec plain(TaskSpec given) {
    Plain known = compared;
    if (known == null || !known.given().equals(given)) {
      known = new Plain(given, NormalForm.of(given));
      compared = known;
    }
    return known.form();
  }

  private static boolean onlyPlacementDiffers(TaskSpec asks, TaskSpec has) {
    return asks.toBuilder().clearPlacement().build().equals(has.toBuilder().clearPlacement().build());
  }

  private boolean staysFit(Task task) {
    return !task.getNodeId().isEmpty() && nodes.apply(task.getNodeId()).filter(constraints::met).isPresent();
  }

  /** New registry credentials alone do not restart a task whose image was already pulled. */
  private static boolean keepsItsCredentials(Task task) {
    int observed = TaskStates.observed(task);
    return TaskStates.wanted(task) && observed >= TaskState.READY_VALUE && observed <= TaskState.RUNNING_VALUE;
  }

  private static TaskSpec withoutPullOptions(TaskSpec spec) {
    return spec.hasContainer()
        ? spec.toBuilder().setContainer(spec.getContainer().toBuilder().clearPullOptions()).build() : spec;
  }
}
