package io.swarmd.orchestrator.sticky;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.sticky.SlotHome;
import io.swarmd.model.sticky.Sticky;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Stores the homes of slots that became sticky while they had tasks, deletes those of services that are not sticky any more, and
 * ends moves. The scheduler stores a slot's first home and begins moves.
 */
public final class SlotHomes extends Reconciler<Slot> {

  /** Slots whose task is copying data. They depend on two nodes. */
  private final Set<Slot> moving = new LinkedHashSet<>();

  @Override
  public String name() {
    return "slot-homes";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE, Table.SERVICE, Table.TASK, Table.RESOURCE).lookingUp(Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return switch (change.object()) {
      case Task task -> isOfStickySlot(task, after);
      case Service service -> changesLabel(service, change);
      case Resource resource -> resource.getKind().equals(SlotHome.KIND);
      default -> true;
    };
  }

  private static boolean isOfStickySlot(Task task, StoreView view) {
    return !task.getCopyFromNodeId().isEmpty() || Sticky.isOn(view.get(Table.SERVICE, task.getServiceId()));
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    moving.clear();
    super.restart(view, now);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    switch (change.object()) {
      case Task task when isOfStickySlot(task, after) -> enqueue(Slot.of(task));
      case Service service when changesLabel(service, change) -> {
        after.find(Index.TASK_BY_SERVICE, service.getId()).forEach(task -> enqueue(Slot.of(task)));
        StickyPlan.homes(service.getId(), after).forEach(this::lookAtSlot);
      }
      case Resource resource -> SlotHome.of(resource).ifPresent(this::lookAtSlot);
      case Node node -> moving.forEach(this::enqueue);
      default -> { }
    }
  }

  private void lookAtSlot(SlotHome home) {
    enqueue(Slot.numbered(home.serviceId(), home.slot()));
  }

  private static boolean changesLabel(Service service, Change<?> change) {
    return Sticky.of(service.getSpec()) != (change instanceof Change.Updated<?> updated && updated.old() instanceof Service old
        ? Sticky.of(old.getSpec()) : Sticky.OFF);
  }

  @Override
  protected void reconcile(Slot slot, StoreView view, Instant now) {
    String id = SlotHome.id(slot.serviceId(), slot.number());
    Sticky mode = mode(slot, view);
    Optional<Resource> stored = view.get(Table.RESOURCE, id);
    Collection<Task> tasks = Slots.tasks(slot, view);
    Optional<Task> copying = tasks.stream().filter(SlotHomes::copies).findFirst();
    List<Unit.Write> writes = new ArrayList<>();
    if (copying.isPresent()) {
      moving.add(slot);
      writes.addAll(endMove(copying.get(), mode, stored, view));
    } else {
      moving.remove(slot);
    }
    if (mode == Sticky.OFF) {
      stored.ifPresent(resource -> writes.add(new Unit.Delete<>(Table.RESOURCE, id, Table.RESOURCE.version(resource))));
    } else if (writes.isEmpty()) {
      SlotHome.present(stored, tasks, nodeId -> view.get(Table.NODE, nodeId))
          .filter(home -> !home.nodeId().equals(SlotHome.nodeWithData(stored).orElse("")))
          .ifPresent(home -> writes.addAll(Unit.storing(home.resource(stored), SlotHome.EXTENSION, view)));
    }
    if (!writes.isEmpty()) {
      writes.addFirst(new Unit.Require("the label of " + id + " is the same", head -> mode(slot, head) == mode));
      write(slot, new Unit(id, writes));
    }
  }

  private static Sticky mode(Slot slot, StoreView view) {
    return view.get(Table.SERVICE, slot.serviceId()).map(service -> Sticky.of(service.getSpec())).orElse(Sticky.OFF);
  }

  private static boolean copies(Task task) {
    return !task.getCopyFromNodeId().isEmpty() && TaskStates.wanted(task) && TaskStates.onAgent(task);
  }

  /** Aborts the move, or makes the complete copy the slot's home. Returns nothing while the copy runs. */
  private static List<Unit.Write> endMove(Task task, Sticky mode, Optional<Resource> stored, StoreView view) {
    String source = task.getCopyFromNodeId();
    // A source that was removed may have sent everything before.
    if (mode != Sticky.MOVE || !SlotHome.nodeWithData(stored).equals(Optional.of(source))
        || view.get(Table.NODE, source).filter(node -> !NodeFitness.drained(node)).isPresent()) {
      return Writes.desire(List.of(task), TaskState.SHUTDOWN);
    }
    Optional<Node> target = view.get(Table.NODE, task.getNodeId());
    if (TaskStates.observed(task) != TaskState.READY_VALUE || NodeFitness.losesTasks(target)) {
      return List.of();
    }
    SlotHome home = SlotHome.on(target.orElseThrow(), task.getServiceId(), task.getSlot());
    return List.of(new Unit.Update<>(Table.TASK, task.toBuilder().clearCopyFromNodeId().build()),
        new Unit.Update<>(Table.RESOURCE, home.resource(stored)));
  }
}
