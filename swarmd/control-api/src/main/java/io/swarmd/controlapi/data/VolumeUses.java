package io.swarmd.controlapi.data;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.SlotHome;
import io.swarmd.model.data.Sticky;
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
import io.swarmd.store.data.PinnedVolume;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
  private final Map<String, List<PinnedVolume>> slots;

  public VolumeUses(StoreView view) {
    this.view = view;
    this.slots = view.find(Index.RESOURCE_BY_KIND, Index.kindKey(SlotHome.KIND)).stream()
        .flatMap(slot -> PinnedVolume.in(slot, view).stream()).collect(Collectors.groupingBy(PinnedVolume::name));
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
    return List.copyOf(services.getOrDefault(name, Map.of()).values());
  }

  /** The claims of the sticky slots that stand for a volume without a home. */
  List<VolumeClaim> slots(String name) {
    return slots.getOrDefault(name, List.of()).stream().map(volume -> volume.claim(view)).toList();
  }

  /** Whether only sticky slots use the volume, and all have their data on other nodes. */
  boolean slotsAvoid(String name, String nodeId) {
    return slots.containsKey(name) && services(name).stream().allMatch(service -> Sticky.isOn(service.getSpec())
        && SlotHome.of(view.byIdPrefix(Table.RESOURCE, SlotHome.prefix(service.getId()))).stream()
            .filter(home -> home.isForgotten() || home.nodeId().equals(nodeId))
            .noneMatch(home -> mounts(service.getSpec(), home.slot(), name)));
  }

  private static boolean mounts(ServiceSpec spec, long slot, String name) {
    return spec.getTask().getContainer().getMountsList().stream()
        .anyMatch(mount -> VolumeNames.mounted(mount, spec.getAnnotations(), slot).filter(name::equals).isPresent());
  }

  /** Says which constraint would keep a service down if the node were the home; empty if none would. */
  public Optional<String> constraintAgainst(String name, Node node) {
    return services(name).stream().map(Service::getSpec)
        .filter(spec -> spec.getTask().getContainer().getMountsList().stream()
            .anyMatch(mount -> VolumeNames.followsHome(mount, spec) && VolumeNames.mounted(mount, spec).contains(name)))
        .flatMap(spec -> Constraint.parseOrNone(spec.getTask().getPlacement().getConstraintsList()).stream()
            .filter(constraint -> !constraint.matches(node))
            .map(constraint -> "service " + spec.getAnnotations().getName() + " mounts volume " + name
                + ", and its constraint " + constraint + " keeps it off node " + NodeName.of(node)))
        .findFirst();
  }

  /** Also those that have ended. */
  List<Task> tasks(String name) {
    return tasks.getOrDefault(name, List.of());
  }

  /** The tasks that may write to it now, as far as managers know, and that its home would bind. */
  List<Task> running(String name) {
    return tasks(name).stream().filter(task -> TaskStates.onAgent(task) && task.getCopyFromNodeId().isEmpty()
        && view.get(Table.NODE, task.getNodeId()).filter(node -> !NodeFitness.down(node)).isPresent()
        && followsHome(task, name)).toList();
  }

  private boolean followsHome(Task task, String name) {
    ServiceSpec service = view.get(Table.SERVICE, task.getServiceId()).orElseThrow().getSpec();
    return task.getSpec().getContainer().getMountsList().stream().anyMatch(mount -> VolumeNames.followsHome(mount, service)
        && VolumeNames.mounted(mount, task.getServiceAnnotations(), task.getSlot()).filter(name::equals).isPresent());
  }

  /** The volume without its copies. */
  LocalVolume.Builder describe(String name) {
    LocalVolume.Builder volume = LocalVolume.newBuilder().setName(name);
    services(name).forEach(service -> volume.addUsersBuilder().setServiceId(service.getId())
        .setServiceName(service.getSpec().getAnnotations().getName()).addAllNodeIds(nodesOf(service, name)));
    Optional<Home> home = Homes.named(name, view);
    if (home.isEmpty() && Upload.isVolume(name)) {
      return volume.setState("copy of an uploaded directory");
    }
    if (home.isEmpty()) {
      return volume.setState(slots.containsKey(name) ? "kept by a sticky slot" : "no home");
    }
    volume.setHasHome(true).setNodeId(home.get().nodeId())
        .setNodeName(NodeName.of(view.get(Table.NODE, home.get().nodeId()), home.get().nodeName()));
    return home.get().isForgotten() ? volume.setState("its next task chooses the node") : withState(volume, home.get());
  }

  private List<String> nodesOf(Service service, String name) {
    List<Task> own = tasks(name).stream().filter(task -> task.getServiceId().equals(service.getId())).toList();
    List<String> now = own.stream().filter(task -> TaskStates.onAgent(task) && TaskStates.wanted(task)).map(Task::getNodeId)
        .distinct().sorted().toList();
    return !now.isEmpty() ? now : own.stream()
        .filter(task -> TaskStates.mayHaveOutput(task) && TaskStates.observed(task) != TaskState.REJECTED_VALUE
            && !task.getNodeId().isEmpty() && task.getCopyFromNodeId().isEmpty())
        .max(TaskTime.FIRST_MADE_FIRST).map(Task::getNodeId).stream().toList();
  }

  private LocalVolume.Builder withState(LocalVolume.Builder volume, Home home) {
    Optional<Task> carrier = Homes.carrier(home, view);
    if (carrier.isPresent()) {
      TaskStatus status = carrier.get().getStatus();
      return volume.setMoving(true).setState("moves to " + nameOf(carrier.get().getNodeId()) + ": "
          + (status.getErr().isEmpty() ? status.getMessage() : status.getErr()));
    }
    boolean leaves = !home.movesTo().isEmpty() && view.get(Table.NODE, home.nodeId()).filter(NodeFitness::drained).isPresent();
    Optional<Task> blocked = running(home.name()).stream().filter(VolumeChecks::blocks).findFirst();
    if (blocked.isPresent()) {
      return volume.setState(blocked.get().getStatus().getErr());
    }
    if (!running(home.name()).isEmpty()) {
      return volume.setMoving(leaves).setState(leaves ? "waits for its tasks to stop" : "in use");
    }
    List<Task> waiting = tasks(home.name()).stream().filter(task -> TaskStates.wanted(task) && TaskStates.unassigned(task))
        .toList();
    if (waiting.isEmpty()) {
      return volume.setState(leaves ? "moves to " + nameOf(home.movesTo()) + " with its next task" : "kept, no task");
    }
    boolean comes = waiting.stream().anyMatch(task -> task.getStatus().getErr().isEmpty());
    return volume.setMoving(leaves && comes)
        .setState(comes ? "waits for its next task" : waiting.getFirst().getStatus().getErr());
  }

  private String nameOf(String nodeId) {
    return NodeName.of(view.get(Table.NODE, nodeId), nodeId);
  }
}
