package io.swarmd.orchestrator.data;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.data.DataHome;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.SlotHome;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.PinnedVolume;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Stores the homes of slots that became sticky while they had tasks, deletes those of services that are not sticky any more, and
 * ends the moves of slots and volumes. The scheduler stores first homes and begins moves.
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
      case Resource resource -> DataHome.of(resource).isPresent();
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
        StickyPlan.homes(service.getId(), after).forEach(this::enqueueSlot);
      }
      case Resource resource when resource.getKind().equals(Home.KIND) -> moving.forEach(this::enqueue);
      case Resource resource -> SlotHome.of(resource).ifPresent(this::enqueueSlot);
      case Node node -> moving.forEach(this::enqueue);
      default -> { }
    }
  }

  private void enqueueSlot(SlotHome home) {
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
    Optional<Task> copying = tasks.stream().filter(SlotHomes::isCopying).findFirst();
    List<Unit.Write> writes = new ArrayList<>();
    if (copying.isPresent()) {
      moving.add(slot);
      writes.addAll(endMove(copying.get(), mode, stored, view));
    } else {
      moving.remove(slot);
    }
    if (mode == Sticky.OFF) {
      writes.addAll(Records.deleting(view, Table.RESOURCE, id));
    } else if (writes.isEmpty()) {
      SlotHome.current(stored, tasks, nodeId -> view.get(Table.NODE, nodeId))
          .filter(home -> !home.nodeId().equals(SlotHome.nodeWithData(stored).orElse("")))
          .ifPresent(home -> writes.addAll(Records.putting(view, Table.RESOURCE, home.resource(stored))));
    }
    if (!writes.isEmpty()) {
      writes.addFirst(new Unit.Require("the label of " + id + " is the same", head -> mode(slot, head) == mode));
      write(slot, new Unit(id, writes));
    }
  }

  private static Sticky mode(Slot slot, StoreView view) {
    return view.get(Table.SERVICE, slot.serviceId()).map(service -> Sticky.of(service.getSpec())).orElse(Sticky.OFF);
  }

  private static boolean isCopying(Task task) {
    return !task.getCopyFromNodeId().isEmpty() && TaskStates.wanted(task) && TaskStates.onAgent(task);
  }

  /** Aborts the move, or makes the complete copy the home. Returns nothing while the copy runs. */
  private static List<Unit.Write> endMove(Task task, Sticky mode, Optional<Resource> stored, StoreView view) {
    Task named = SlotVolumes.named(task);
    List<Mount> copied = IntStream.range(0, task.getSpec().getContainer().getMountsCount())
        .filter(at -> SlotVolumes.copies(named, at)).mapToObj(task.getSpec().getContainer()::getMounts).toList();
    List<Home> volumes = copied.stream().flatMap(mount -> Homes.of(task, mount, view).stream()).distinct().toList();
    String source = task.getCopyFromNodeId();
    boolean slotMoves = mode == Sticky.MOVE && SlotHome.nodeWithData(stored).equals(Optional.of(source));
    boolean counts = copied.isEmpty() ? slotMoves : copied.stream().allMatch(mount ->
        Homes.copiedData(task, mount, view).isPresent() && Homes.of(task, mount, view)
            .map(home -> home.movesTo().isEmpty() ? mode == Sticky.MOVE : home.movesTo().equals(task.getNodeId()))
            .orElse(slotMoves));
    boolean follows = !volumes.isEmpty()
        && Homes.of(task, view).stream().anyMatch(home -> home.nodeId().equals(task.getNodeId()));
    // A source that was removed may have sent everything before.
    if (!counts || !follows && view.get(Table.NODE, source).filter(node -> !NodeFitness.drained(node)).isPresent()) {
      return Writes.desire(List.of(task), TaskState.SHUTDOWN);
    }
    Optional<Node> target = view.get(Table.NODE, task.getNodeId());
    if (TaskStates.observed(task) != TaskState.READY_VALUE || NodeFitness.losesTasks(target)) {
      return List.of();
    }
    Node node = target.orElseThrow();
    List<Unit.Write> writes = new ArrayList<>();
    writes.add(new Unit.Update<>(Table.TASK, task.toBuilder().clearCopyFromNodeId().clearCopyMounts().build()));
    Stream<Home> contained = Homes.all(view).stream()
        .filter(home -> Homes.movingAround(home, view).filter(volumes::contains).isPresent());
    Stream.concat(volumes.stream(), contained).forEach(home ->
        writes.add(new Unit.Update<>(Table.RESOURCE, home.movedTo(node).resource(view.get(Table.RESOURCE, home.id())))));
    if (mode != Sticky.OFF && stored.isPresent()) {
      Resource arrived = SlotHome.on(node, task.getServiceId(), task.getSlot()).resource(stored);
      writes.add(new Unit.Update<>(Table.RESOURCE,
          PinnedVolume.changeInSlot(task, arrived, data -> slotMoves ? data.movedTo(node) : data, view)));
    }
    return writes;
  }
}
