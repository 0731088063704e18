package io.swarmd.scheduler.data;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.data.GroupNodes;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.MissingHome;
import io.swarmd.store.data.MoveState;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The homes that pin a pending task, and the rules for them (docs/reference/orchestration/homes.md). Pure. */
final class TaskData {

  private final Task task;
  private final StoreView view;
  private final ServiceSpec service;
  private final List<Home> all;
  /** The homes that have a node. */
  private final List<Home> homes;
  private final Optional<GroupNodes> group;

  TaskData(Task task, StoreView view) {
    this.task = task;
    this.view = view;
    this.service = view.get(Table.SERVICE, task.getServiceId()).map(Service::getSpec).orElse(ServiceSpec.getDefaultInstance());
    this.group = PlacementGroup.key(task).map(key -> new GroupNodes(key, view));
    this.all = Homes.of(task, view).stream().map(this::unlessRejected).toList();
    this.homes = all.stream().filter(home -> !home.isForgotten()).toList();
  }

  /** A node on which tasks have only failed to start has no data, and may lack a directory or a device that another has. */
  private Home unlessRejected(Home home) {
    if (!home.isUnused() || home.isForgotten()) {
      return home;
    }
    List<Task> tried =
        view.find(Index.TASK_BY_NODE, home.nodeId()).stream().filter(other -> Homes.isUsedBy(home, other)).toList();
    return tried.isEmpty() || tried.stream().anyMatch(MissingHome::mayHaveRun) || tried.stream().anyMatch(TaskStates::onAgent)
        ? home : home.forgotten(view.get(Table.RESOURCE, home.id()).orElseThrow()).withToCreate(home.toCreate());
  }

  private Optional<Node> node(String id) {
    return view.get(Table.NODE, id);
  }

  /** The ids of the resources and nodes whose changes may change the destination. */
  Set<String> dependencies() {
    Set<String> ids = new LinkedHashSet<>();
    Stream.concat(Homes.mountedBy(task).stream(), all.stream().map(Home::name))
        .forEach(name -> ids.addAll(List.of(Home.id(name), VolumeBackup.id(name))));
    VolumeRuns.of(task, view).forEach(operation -> ids.add(BackupOperations.resourceId(operation.getId())));
    homes.forEach(home -> ids.addAll(List.of(home.nodeId(), home.nodeName(), home.movesTo())));
    return ids;
  }

  Destination destination() {
    // Without its record, the task could start on empty or half-restored data.
    Optional<String> unreadable = view.find(Index.UNREADABLE_RESOURCE, Index.UNREADABLE).stream().map(Resource::getId)
        .filter(id -> dependencies().contains(id)).findFirst();
    if (unreadable.isPresent()) {
      return new Destination.Absent("", TaskReason.other(UnreadableRecordException.message(unreadable.get())));
    }
    return VolumeRuns.hold(task, view).<Destination>map(reason -> new Destination.Absent("", reason)).orElseGet(this::unlessHeld);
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
    Optional<Home> home = group.flatMap(GroupNodes::home);
    Optional<Node> node = node(target.get());
    String because = (home.isPresent() ? "has the data of" : "runs") + " group " + groupName();
    return NodeFitness.losesTasks(node)
        ? new Destination.Absent(target.get(), Destination.waitsFor(
            NodeName.of(node, home.map(Home::nodeName).orElse(target.get())), because, unavailableReason(node)))
        : new Destination.At(target.get(), because);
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
    if (MissingHome.of(task, view).stream().anyMatch(missing -> !missing.isForEachNode(service))) {
      return new Destination.Unknown();
    }
    Optional<Home> contested = all.stream().filter(home -> home.isContested() && home.isForgotten()).findFirst();
    if (contested.isPresent()) {
      return new Destination.Absent("", TaskReason.waitsFor("a choice, as several nodes have " + contested.get().contents()
          + ": run \"swarmctl volume home " + contested.get().localName() + " NODE\""));
    }
    Destination free = homes.isEmpty() ? withGroup() : fromHomes();
    return free instanceof Destination.Absent ? free : blockingTask(free)
        .<Destination>map(other -> new Destination.Occupied(other.getNodeId(), other.getId())).orElse(free);
  }

  private Destination fromHomes() {
    Home first = homes.getFirst();
    for (Home home : homes) {
      if (NodeFitness.losesTasks(node(home.nodeId()))) {
        return absent(home);
      }
    }
    for (Home home : homes) {
      if (!home.nodeId().equals(first.nodeId())) {
        return new Destination.Absent(home.nodeId(),
            TaskReason.waitsFor("its data to be on one node: it needs " + located(first) + " and " + located(home)));
      }
    }
    return new Destination.At(first.nodeId(), "has " + first.contents());
  }

  private String located(Home home) {
    return home.contents() + " on " + NodeName.of(node(home.nodeId()), home.nodeName());
  }

  private Destination absent(Home home) {
    Optional<Node> node = node(home.nodeId());
    String name = NodeName.of(node, home.nodeName());
    String why = unavailableReason(node);
    if (node.filter(found -> !NodeFitness.down(found)).isPresent()) {
      why += moveState(home, node.get());
    } else if (view.byName(Table.NODE, name).stream().anyMatch(other -> !NodeFitness.down(other))) {
      why += "; another node has that name now: if it has the data, run \"swarmctl "
          + (Sticky.isOn(service) ? "service home " + Replica.of(task) : "volume home " + home.name()) + " " + name + "\"";
    }
    return new Destination.Absent(home.nodeId(), Destination.waitsFor(name, "has " + home.contents(), why));
  }

  private String moveState(Home home, Node source) {
    if (!home.movesTo().isEmpty()) {
      return ", and the data " + MoveState.of(home, view).text();
    }
    if (Sticky.of(service) != Sticky.MOVE) {
      return "";
    }
    return Sticky.copies(source) ? ", and the data needs another node" : ", and has no swarmd that could send the data";
  }

  private static String unavailableReason(Optional<Node> node) {
    return node.isEmpty() ? "it was removed from the swarm" : NodeFitness.down(node.get()) ? "it is down" : "it is drained";
  }

  private Optional<Task> blockingTask(Destination free) {
    Collection<Task> slot = !Sticky.isOn(service) ? List.of()
        : view.find(Index.TASK_BY_SLOT, Index.slotKey(task.getServiceId(), task.getSlot(), ""));
    return slot.stream().filter(other -> mayRun(other) && !isPreparedNextTo(other, free)).findFirst()
        .or(() -> homes.stream().flatMap(home -> Homes.tasksOn(home, view).stream()).filter(this::replaces).findFirst());
  }

  /** A task waits for the stopping tasks of its service or of its database, and for tasks of removed services. */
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
        && other.getStatus().getState() == TaskState.RUNNING && free.nodeId().equals(other.getNodeId());
  }

  /** A stopping task on a lost node has no relevant data, unless that node is the home, which the slot waits for anyway. */
  private boolean mayRun(Task other) {
    return TaskStates.onAgent(other)
        && (TaskStates.wanted(other) || node(other.getNodeId()).filter(node -> !NodeFitness.down(node)).isPresent());
  }

  /** The writes that store the homes when the task is assigned. A task that goes to a home ends any move from there. */
  List<Unit.Write> homeWrites(Node chosen) {
    return all.stream().map(home -> home.on(chosen))
        .filter(placed -> !Homes.named(placed.name(), view).equals(Optional.of(placed)))
        .flatMap(placed -> Homes.putting(placed, view).stream()).toList();
  }
}
