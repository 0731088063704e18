package io.swarmd.controlapi.data;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.LocalVolume.Use;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.files.Upload;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.MountedVolumes;
import io.swarmd.store.data.MoveState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The services and tasks that mount each local volume and directory, in one state of the store. Reads all services. Immutable.
 */
public final class VolumeUses {

  private final StoreView view;
  /** Services by name, for each name of a volume. */
  private final Map<String, Map<String, Service>> services = new HashMap<>();
  private final Map<String, List<Task>> tasks = new HashMap<>();
  private final Set<String> perNode;

  public VolumeUses(StoreView view) {
    this.view = view;
    this.perNode = Homes.records(view).stream().filter(home -> Replica.in(home.name()).isPresent()).map(Home::localName)
        .collect(Collectors.toSet());
    for (Service service : view.all(Table.SERVICE)) {
      ServiceSpec spec = service.getSpec();
      if (!ServiceMode.of(spec).everyNode() && (hasMounts(spec) || hasMounts(service.getPreviousSpec()))) {
        spec.getTask().getContainer().getMountsList().forEach(
            mount -> VolumeNames.mounted(mount, spec).forEach(name -> add(name, service)));
        view.find(Index.TASK_BY_SERVICE, service.getId()).forEach(task -> Homes.mountedBy(task).forEach(name -> {
          tasks.computeIfAbsent(name, _ -> new ArrayList<>()).add(task);
          if (TaskStates.wanted(task) && !TaskStates.terminal(task)) {
            add(name, service);
          }
        }));
      }
    }
  }

  private static boolean hasMounts(ServiceSpec spec) {
    return spec.getTask().getContainer().getMountsCount() > 0;
  }

  private void add(String name, Service service) {
    services.computeIfAbsent(name, _ -> new TreeMap<>()).put(service.getSpec().getAnnotations().getName(), service);
  }

  List<Service> services(String name) {
    return Replica.in(name).isPresent() ? MountedVolumes.users(name, view)
        : List.copyOf(services.getOrDefault(name, Map.of()).values());
  }

  /** Says which constraint would keep a service down if the node were the home; empty if none would. */
  public Optional<String> constraintAgainst(String name, Node node) {
    return MountedVolumes.users(name, view).stream().map(Service::getSpec)
        .flatMap(spec -> Constraint.parseOrNone(spec.getTask().getPlacement().getConstraintsList()).stream()
            .filter(constraint -> !constraint.matches(node))
            .map(constraint -> "service " + spec.getAnnotations().getName() + " mounts volume " + name
                + ", and its constraint " + constraint + " keeps it off node " + NodeName.of(node)))
        .findFirst();
  }

  /** Also those that have ended. */
  private List<Task> tasks(String name) {
    Optional<Home> home = Homes.named(name, view);
    if (home.isEmpty()) {
      return tasks.getOrDefault(name, List.of());
    }
    return Replica.in(name).map(replica -> view.byName(Table.SERVICE, replica.service()).stream()
            .flatMap(service -> view.find(Index.TASK_BY_SERVICE, service.getId()).stream()))
        .orElseGet(() -> tasks.getOrDefault(name, List.of()).stream())
        .filter(task -> Homes.namesOf(task, view).contains(name)).toList();
  }

  /** The tasks that may write to it now, as far as managers know, and that its home would bind. */
  List<Task> running(String name) {
    return tasks(name).stream().filter(task -> TaskStates.onAgent(task)
        && view.get(Table.NODE, task.getNodeId()).filter(node -> !NodeFitness.down(node)).isPresent()
        && (Replica.in(name).isPresent() || followsHome(task, name))).toList();
  }

  private boolean followsHome(Task task, String name) {
    ServiceSpec service = view.get(Table.SERVICE, task.getServiceId()).orElseThrow().getSpec();
    return task.getSpec().getContainer().getMountsList().stream().anyMatch(mount -> VolumeNames.followsHome(mount, service)
        && VolumeNames.mounted(mount, task.getServiceAnnotations(), task.getSlot()).filter(name::equals).isPresent());
  }

  /** The volume without its copies. */
  LocalVolume.Builder describe(String name) {
    Optional<Home> home = Homes.named(name, view);
    if (home.isEmpty()) {
      LocalVolume.Builder volume = LocalVolume.newBuilder().setName(name).setPerNode(perNode.contains(name));
      services(name).forEach(service -> volume.addUsersBuilder().setServiceId(service.getId())
          .setServiceName(service.getSpec().getAnnotations().getName()).addAllNodeIds(nodesOf(service, name)));
      return volume.setState(Upload.isVolume(name) ? "copy of an uploaded directory" : "no home");
    }
    LocalVolume.Builder volume = MountedVolumes.describe(home.get(), view).toBuilder();
    volume.getUsersBuilderList()
        .forEach(user -> user.addAllNodeIds(nodesOf(view.get(Table.SERVICE, user.getServiceId()).orElseThrow(), name)));
    if (home.get().isForgotten()) {
      return volume.setState(home.get().isContested() ? "several nodes have it: choose one" : "its next task chooses the node");
    }
    return withState(volume, home.get());
  }

  private List<String> nodesOf(Service service, String name) {
    List<Task> own = tasks(name).stream().filter(task -> task.getServiceId().equals(service.getId())).toList();
    List<String> now = own.stream().filter(task -> TaskStates.onAgent(task) && TaskStates.wanted(task)).map(Task::getNodeId)
        .distinct().sorted().toList();
    return !now.isEmpty() ? now : own.stream()
        .filter(task -> TaskStates.mayHaveOutput(task) && TaskStates.observed(task) != TaskState.REJECTED_VALUE
            && !task.getNodeId().isEmpty())
        .max(TaskTime.FIRST_MADE_FIRST).map(Task::getNodeId).stream().toList();
  }

  private LocalVolume.Builder withState(LocalVolume.Builder volume, Home home) {
    if (!home.movesTo().isEmpty()) {
      MoveState move = MoveState.of(home, view);
      return volume.setUse(move.isActive() ? Use.MOVING : Use.WAITING).setMoving(move.isActive()).setState(move.text());
    }
    List<Task> running = running(home.name());
    Optional<Task> blocked = running.stream().filter(VolumeChecks::blocks).findFirst();
    if (blocked.isPresent()) {
      return volume.setUse(Use.WAITING).setState(blocked.get().getStatus().getErr());
    }
    if (!running.isEmpty()) {
      return volume.setUse(running.stream().anyMatch(TaskStates::wanted) ? Use.IN_USE : Use.PENDING).setState("in use");
    }
    List<Task> waiting = tasks(home.name()).stream().filter(task -> TaskStates.wanted(task) && TaskStates.unassigned(task))
        .toList();
    if (waiting.isEmpty()) {
      return volume.setUse(Use.IDLE).setState("kept, no task");
    }
    return waiting.stream().anyMatch(task -> task.getStatus().getErr().isEmpty())
        ? volume.setUse(Use.PENDING).setState("waits for its next task")
        : volume.setUse(Use.WAITING).setState(waiting.getFirst().getStatus().getErr());
  }
}
