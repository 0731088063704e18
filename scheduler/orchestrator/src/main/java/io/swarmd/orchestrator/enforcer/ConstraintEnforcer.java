package io.swarmd.orchestrator.enforcer;

import io.swarmd.api.GenericResource;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.Resources;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.model.access.TeamNodes;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.container.TaskGpus;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.resource.Available;
import io.swarmd.model.resource.GenericResources;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.update.SpecChange;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.access.Teams;
import io.swarmd.store.control.Reconciler;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Rejects tasks that their changed node may no longer hold, because of its labels, role or resources (orchestration sheet, 13).
 * The keys are node ids.
 */
public final class ConstraintEnforcer extends Reconciler<String> {

  private static final String ERROR = "assigned node no longer meets constraints";

  @Override
  public String name() {
    return "constraint-enforcer";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE, Table.SERVICE, Table.RESOURCE).lookingUp(Table.TASK);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return change.object() instanceof Node || Teams.changesPolicy(change) || Teams.changesOwner(change, after);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (change.object() instanceof Node) {
      enqueue(change.id());
    } else if (isWokenBy(change, after)) {
      after.all(Table.NODE).forEach(node -> enqueue(node.getId()));
    }
  }

  @Override
  protected void reconcile(String nodeId, StoreView view, Instant now) {
    view.get(Table.NODE, nodeId).filter(node -> node.getSpec().getAvailability() == Availability.ACTIVE)
        .ifPresent(node -> misfits(node, view).forEach(
            task -> write(nodeId, Unit.of(task.getId(),
                new Unit.Update<>(Table.TASK, Rejection.of(task, "constraint enforcer", ERROR, view, now))))));
  }

  /** Subtracts the tasks one by one from the node's resources, and returns those that no longer fit. */
  private static List<Task> misfits(Node node, StoreView view) {
    List<Task> misfits = new ArrayList<>();
    List<Task> holders = new ArrayList<>();
    Available left = Available.of(node);
    for (Task task : view.find(Index.TASK_BY_NODE, node.getId())) {
      if (!Rejection.isPossible(task)) {
        continue;
      }
      Resources reserved = Available.reservedBy(task.getSpec());
      List<GenericResource> assigned = notShared(task, holders);
      // A task that is not assigned yet uses nothing. The scheduler decides whether it fits.
      boolean takes = !TaskStates.unassigned(task);
      if (!mayStay(task, node, view) || takes && !holds(left, reserved, assigned)) {
        misfits.add(task);
      } else if (takes) {
        left = left.minus(reserved, assigned);
        if (!assigned.isEmpty()) {
          holders.add(task);
        }
      }
    }
    return misfits;
  }

  /** Its generic resources, but for GPUs that it shares with an older or newer task of its slot (scheduling sheet, 2.9). */
  private static List<GenericResource> notShared(Task task, List<Task> holders) {
    List<GenericResource> assigned = task.getAssignedGenericResourcesList();
    if (assigned.isEmpty()) {
      return assigned;
    }
    List<GenericResource> shared = holders.stream()
        .filter(other -> other.getServiceId().equals(task.getServiceId()) && other.getSlot() == task.getSlot())
        .filter(other -> Stream.of(task, other).anyMatch(one -> !TaskGpus.counted(one.getServiceAnnotations()).isEmpty()))
        .flatMap(other -> TaskGpus.of(other).stream()).map(id -> GenericResources.named(TaskGpus.KIND, id)).toList();
    return assigned.stream().filter(one -> !shared.contains(one)).toList();
  }

  /**
   * Goes by the constraints of the spec that the task's slot is to run, and by those of its team. An unfinished update replaces
   * tasks at its own pace: a mistyped constraint must not stop them all at once.
   */
  private static boolean mayStay(Task task, Node node, StoreView view) {
    Optional<Service> service = view.get(Table.SERVICE, task.getServiceId());
    TaskSpec asking = service.map(found -> SlotVersions.isNewest(found, Slot.of(task), task.getTaskSet())
        ? found.getSpec().getTask() : found.getPreviousSpec().getTask()).orElse(task.getSpec());
    Predicate<TaskSpec> met = spec ->
        ServiceConstraints.of(spec).and(Teams.of(task, view).map(TeamNodes::constraints).orElse(List.of())).met(node);
    return met.test(asking) || service.filter(SpecChange::isUpdating).isPresent() && met.test(task.getSpec());
  }

  private static boolean holds(Available left, Resources reserved, List<GenericResource> assigned) {
    return reserved.getMemoryBytes() <= left.memoryBytes() && reserved.getNanoCpus() <= left.nanoCpus()
        && assigned.stream().allMatch(one -> isThere(left.generic(), one));
  }

  private static boolean isThere(List<GenericResource> left, GenericResource assigned) {
    if (assigned.hasNamedResourceSpec()) {
      return left.contains(assigned);
    }
    return GenericResources.enough(left, List.of(assigned)) && left.stream()
        .anyMatch(one -> one.hasDiscreteResourceSpec()
            && GenericResources.kind(one).equals(GenericResources.kind(assigned)));
  }
}
