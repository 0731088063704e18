package io.swarmd.scheduler.data;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.data.DataHome;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.SlotHome;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.data.GroupNodes;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.PinnedVolume;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The homes that pin a pending task, and the rules for them (docs/reference/orchestration/sticky-slots-and-volume-homes.md, 24.3,
 * 24.4 and 24.8). Pure.
 */
final class TaskData {

  private final Task task;
  private final Sticky mode;
  private final StoreView view;
  private final Collection<Task> slot;
  private final List<Home> volumes;
  private final Optional<SlotHome> slotHome;
  private final Optional<GroupNodes> group;
  /** The homes that have a node. */
  private final List<DataHome> homes = new ArrayList<>();

  TaskData(Task task, Sticky mode, StoreView view) {
    this.task = task;
    this.mode = mode;
    this.view = view;
    this.group = PlacementGroup.key(task).map(key -> new GroupNodes(key, view));
    this.volumes = Homes.of(task, view);
    this.slot = mode == Sticky.OFF ? List.of()
        : view.find(Index.TASK_BY_SLOT, Index.slotKey(task.getServiceId(), task.getSlot(), ""));
    this.slotHome = mode == Sticky.OFF ? Optional.empty()
        : SlotHome.current(view.get(Table.RESOURCE, SlotHome.id(task.getServiceId(), task.getSlot())), slot, this::node)
            .filter(home -> !home.isForgotten());
    volumes.stream().filter(home -> !home.isForgotten()).forEach(homes::add);
    // The slot stands for the data that has no home of its own. Without such data it follows its volumes.
    slotHome.filter(_ -> homes.isEmpty() || mounts().stream().anyMatch(this::isSlotOnly)).ifPresent(homes::add);
  }

  private List<Mount> mounts() {
    return task.getSpec().getContainer().getMountsList();
  }

  private Optional<Node> node(String id) {
    return view.get(Table.NODE, id);
  }

  private boolean isSlotOnly(Mount mount) {
    return Homes.isSlotOnly(task, mount, view);
  }

  /** The ids of the resources and nodes whose changes may change the destination. */
  Set<String> dependencies() {
    Set<String> ids = new LinkedHashSet<>();
    ids.add(SlotHome.id(task.getServiceId(), task.getSlot()));
    Homes.mountedBy(task).forEach(name -> ids.addAll(List.of(Home.id(name), VolumeBackup.id(name))));
    VolumeRuns.of(task, view).forEach(state -> ids.add(VolumeBackup.id(state.getVolume())));
    homes.forEach(home -> ids.addAll(List.of(home.nodeId(), home.nodeName(), movesTo(home))));
    return ids;
  }

  Destination destination() {
    // Without its record, the task could start on empty or half-restored data.
    Optional<String> unreadable = view.find(Index.UNREADABLE_RESOURCE, Index.UNREADABLE).stream().map(Resource::getId)
        .filter(id -> dependencies().contains(id)).findFirst();
    if (unreadable.isPresent()) {
      return new Destination.Absent("", TaskReason.other(UnreadableRecordException.message(unreadable.get())));
    }
    return VolumeRuns.of(task, view).filter(state -> VolumeBackup.holdsTasks(state.getRun())).findFirst()
        .<Destination>map(state -> new Destination.Absent("", VolumeBackup.heldReason(state)))
        .orElseGet(this::unlessHeld);
  }

  /** Nodes find the owner by its name alone. The group ensures that it belongs to the same stack. */
  private Optional<String> missingOwner() {
    return group.flatMap(nodes ->
        SharedNamespace.owners(task.getServiceAnnotations()).stream().filter(owner -> !nodes.hasMember(owner)).findFirst());
  }

  /** For a task without data of its own. */
  private Destination withGroup() {
    Optional<String> target = group.flatMap(GroupNodes::current);
    if (target.isEmpty()) {
      return new Destination.Anywhere();
    }
    Optional<DataHome> home = group.flatMap(GroupNodes::home);
    Optional<Node> node = node(target.get());
    String because = (home.isPresent() ? "has the data of" : "runs") + " group " + groupName();
    return NodeFitness.losesTasks(node)
        ? new Destination.Absent(target.get(), Destination.waitsFor(
            NodeName.of(node, home.map(DataHome::nodeName).orElse(target.get())), because, unavailableReason(node)))
        : new Destination.At(target.get(), because, Optional.empty());
  }

  private String groupName() {
    return PlacementGroup.name(task.getServiceAnnotations());
  }

  private Destination unlessHeld() {
    Optional<String> owner = missingOwner();
    if (owner.isPresent()) {
      return new Destination.Absent("", TaskReason.waitsFor(owner.get() + ", whose namespace it shares: group " + groupName()
          + " has no such service").blockedByService(owner.get()));
    }
    Destination free = homes.isEmpty() ? withGroup() : fromHomes();
    return free instanceof Destination.Absent ? free : blockingTask(free)
        .<Destination>map(other -> new Destination.Occupied(other.getNodeId(), other.getId())).orElse(free);
  }

  private Destination fromHomes() {
    List<DataHome> leaving = homes.stream().filter(home -> NodeFitness.losesTasks(node(home.nodeId())) || isLeftBehind(home))
        .toList();
    Optional<DataHome> stuck = leaving.stream().filter(home -> !mayLeave(home)).findFirst();
    if (stuck.isPresent()) {
      return absent(stuck.get());
    }
    Function<DataHome, String> wanted = home -> leaving.contains(home) ? movesTo(home) : home.nodeId();
    List<DataHome> deciding = homes.stream().filter(home -> !wanted.apply(home).isEmpty()).toList();
    Optional<Destination> apart = splitAcrossNodes(deciding, wanted).or(() -> splitAcrossNodes(leaving, DataHome::nodeId));
    if (apart.isPresent()) {
      return apart.get();
    }
    Optional<Home> outer = volumes.stream().filter(leaving::contains)
        .flatMap(home -> Homes.movingAround(home, view).stream()).filter(home -> !volumes.contains(home)).findFirst();
    if (outer.isPresent()) {
      return new Destination.Absent(outer.get().nodeId(),
          TaskReason.waitsFor(outer.get().contents() + " to move, which contains its own"));
    }
    Optional<Destination.Copy> copy = leaving.stream().findFirst().map(home -> copyFrom(home.nodeId()));
    if (deciding.isEmpty()) {
      return new Destination.Away(copy.orElseThrow());
    }
    DataHome first = deciding.getFirst();
    String target = wanted.apply(first);
    String because = (leaving.contains(first) ? "will receive " : "has ") + first.contents();
    return NodeFitness.losesTasks(node(target))
        ? new Destination.Absent(target, Destination.waitsFor(NodeName.of(node(target), target), because,
            unavailableReason(node(target))))
        : new Destination.At(target, because, copy);
  }

  /**
   * A drain may end before a volume had a task to move with. It still follows the volumes that have already moved and stay there.
   */
  private boolean isLeftBehind(DataHome home) {
    return homes.stream().anyMatch(other -> other.nodeId().equals(movesTo(home)))
        && !NodeFitness.losesTasks(node(movesTo(home)));
  }

  private static String movesTo(DataHome home) {
    return home instanceof Home volume ? volume.movesTo() : "";
  }

  private boolean shouldMove(DataHome home) {
    boolean isDirectory = home instanceof Home volume && VolumeNames.isDirectory(volume.name());
    return !movesTo(home).isEmpty() || (mode == Sticky.MOVE && !isDirectory);
  }

  private boolean mayLeave(DataHome home) {
    return shouldMove(home) && node(home.nodeId()).filter(node -> !NodeFitness.down(node) && Sticky.copies(node)).isPresent();
  }

  private Destination absent(DataHome home) {
    Optional<Node> node = node(home.nodeId());
    String name = NodeName.of(node, home.nodeName());
    String why = unavailableReason(node);
    if (node.filter(found -> !NodeFitness.down(found)).isPresent()) {
      why += shouldMove(home) ? ", and has no swarmd that could send the data" : "";
    } else if (view.byName(Table.NODE, name).stream().anyMatch(other -> !NodeFitness.down(other))) {
      why += "; another node has that name now: if it has the data, run \"swarmctl " + (home instanceof Home volume
          ? "volume home " + volume.name() : "service home " + task.getServiceAnnotations().getName() + "." + task.getSlot())
          + " " + name + "\"";
    }
    return new Destination.Absent(home.nodeId(), Destination.waitsFor(name, "has " + home.contents(), why));
  }

  private static String unavailableReason(Optional<Node> node) {
    return node.isEmpty() ? "it was removed from the swarm" : NodeFitness.down(node.get()) ? "it is down" : "it is drained";
  }

  /** Empty if all homes are on one node. */
  private Optional<Destination> splitAcrossNodes(List<DataHome> all, Function<DataHome, String> nodeOf) {
    Function<DataHome, String> text = home -> home.contents() + " on " + NodeName.of(node(nodeOf.apply(home)), home.nodeName());
    return all.stream().filter(home -> !nodeOf.apply(home).equals(nodeOf.apply(all.getFirst()))).findFirst()
        .map(other -> new Destination.Absent(nodeOf.apply(other), TaskReason.waitsFor(
            "its data to be on one node: it needs " + text.apply(all.getFirst()) + " and " + text.apply(other))));
  }

  /** Excludes volumes that another task has copied to the new node. Includes those that no task has used yet. */
  private Destination.Copy copyFrom(String source) {
    List<Mount> named = SlotVolumes.named(mode.in(task)).getSpec().getContainer().getMountsList();
    List<Integer> movable = IntStream.range(0, named.size()).filter(at -> SlotVolumes.moves(named.get(at))).boxed().toList();
    boolean slotLeaves = mode == Sticky.MOVE && slotHome.filter(home -> home.nodeId().equals(source)).isPresent();
    List<Integer> copied = IntStream.range(0, named.size()).filter(at -> {
      Optional<Home> home = Homes.of(task, mounts().get(at), view);
      return movable.contains(at) ? home.map(its -> its.isForgotten() || its.nodeId().equals(source)).orElse(slotLeaves)
          : home.filter(its -> isCopiedHostPath(its, source)).isPresent();
    }).boxed().toList();
    return new Destination.Copy(source, copied.equals(movable) ? List.of() : copied);
  }

  /** Only a user's request moves a host path, never a sticky slot. */
  private boolean isCopiedHostPath(Home home, String source) {
    return home.nodeId().equals(source) && !home.movesTo().isEmpty() && Homes.movingAround(home, view).isEmpty();
  }

  private Optional<Task> blockingTask(Destination free) {
    return slot.stream().filter(other -> mayRun(other) && !isPreparedNextTo(other, free)).findFirst()
        .or(() -> free.copy().flatMap(_ -> volumes.stream().flatMap(home -> Homes.carrier(home, view).stream()).findFirst()))
        .or(() -> volumes.stream().filter(home -> !home.isForgotten())
            .flatMap(home -> user(home, free.copy().filter(copy -> copy.sourceId().equals(home.nodeId())).isPresent()).stream())
            .findFirst());
  }

  /**
   * A volume is copied once no task uses it. Otherwise a task waits only for those it replaces: stopping tasks of its service
   * or of its database, and tasks of removed services.
   */
  private Optional<Task> user(Home home, boolean copies) {
    return Homes.tasksOn(home, view).stream().filter(other -> copies || replaces(other)).findFirst();
  }

  private boolean replaces(Task other) {
    if (other.getServiceId().equals(task.getServiceId())) {
      return !TaskStates.wanted(other);
    }
    return view.get(Table.SERVICE, other.getServiceId()).isEmpty()
        || (!TaskStates.wanted(other) && VolumeWriter.corrupt(other, task));
  }

  /** The orchestrator starts it only when the other has stopped (docs/reference/orchestration/services.md, 10.5). */
  private boolean isPreparedNextTo(Task other, Destination free) {
    return task.getDesiredState() == TaskState.READY && TaskStates.wanted(other)
        && other.getStatus().getState() == TaskState.RUNNING && free.copy().isEmpty() && free.nodeId().equals(other.getNodeId());
  }

  /** A stopping task on a lost node has no relevant data, unless that node is the home, which the slot waits for anyway. */
  private boolean mayRun(Task other) {
    return TaskStates.onAgent(other)
        && (TaskStates.wanted(other) || node(other.getNodeId()).filter(node -> !NodeFitness.down(node)).isPresent());
  }

  /** The writes that store the homes when the task is assigned. A task that goes to a home ends any move from there. */
  List<Unit.Write> homeWrites(Destination destination, Node chosen) {
    Optional<Node> source = destination.copy().flatMap(copy -> node(copy.sourceId()));
    List<Unit.Write> writes = new ArrayList<>();
    for (Home home : volumes) {
      boolean isNewDirectory = VolumeNames.isDirectory(home.name()) && home.movesTo().isEmpty();
      Home placed = source.isEmpty() || home.nodeId().equals(chosen.getId()) || isNewDirectory ? home.on(chosen)
          : (home.isForgotten() ? home.on(source.get()).movingTo(chosen.getId()) : home).carriedBy(task.getId());
      if (!placed.equals(home)) {
        writes.addAll(Records.putting(view, Table.RESOURCE, placed.resource(view.get(Table.RESOURCE, home.id()))));
      }
    }
    if (mode != Sticky.OFF) {
      SlotHome home = slotHome.filter(_ -> source.isPresent())
          .orElseGet(() -> SlotHome.on(source.orElse(chosen), task.getServiceId(), task.getSlot()));
      Optional<Resource> stored = view.get(Table.RESOURCE, home.id());
      if (!SlotHome.nodeWithData(stored).equals(Optional.of(home.nodeId()))) {
        writes.addAll(Records.putting(view, Table.RESOURCE, home.resource(stored)));
      } else if (source.isPresent()) {
        stored.map(old -> PinnedVolume.changeInSlot(mode.in(task), old, data -> data.carriedBy(task.getId()), view))
            .filter(carried -> !carried.equals(stored.get()))
            .ifPresent(carried -> writes.addAll(Records.putting(view, Table.RESOURCE, carried)));
      }
    }
    return writes;
  }
}
