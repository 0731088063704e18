package io.swarmd.scheduler.data;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Team;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.task.TaskStates;
import io.swarmd.scheduler.filter.Filters;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import io.swarmd.scheduler.volume.Volumes;
import io.swarmd.store.Change;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.data.GroupNodes;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.MissingHome;
import io.swarmd.store.ordered.Multimaps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The tasks that wait for a node and have a placement group, or data that may have a home. Each is
 * decided when it is added, and again when its slot, its group, a home or a node that it depends on has changed.
 */
public final class PinnedTasks {

  /** A task with its service's current sticky mode and its destination. */
  public record Decided(Task task, Sticky mode, Destination destination) {

    /** Extends the assignment unit to require that nothing has changed meanwhile, and to store the homes. */
    public Unit guard(Unit placement, Node chosen, StoreView view) {
      List<Home> volumes = Homes.of(task, view);
      List<Unit.Write> writes = new ArrayList<>();
      writes.add(new Unit.Require("task " + task.getId() + " has its data where it had, and no other task is in its way",
          head -> Destination.mode(task, head) == mode && Homes.of(task, head).equals(volumes)
              && Destination.of(task, head).equals(destination)));
      writes.addAll(placement.writes());
      writes.addAll(new TaskData(task, view).homeWrites(chosen));
      return new Unit(placement.key(), writes);
    }
  }

  /** What the scheduler does with a decided task. */
  public sealed interface Next {

    record AnyNode() implements Next {}

    record On(Host host) implements Next {}

    /** @param error empty to leave the task as it is */
    record Wait(Optional<TaskReason> error) implements Next {}
  }

  /** A dependency of all tasks in placement groups. */
  private static final String ANY_GROUP = "/";

  private final Hosts hosts;
  private final Volumes volumes;
  /** Of sticky services only. */
  private final Map<String, Sticky> modes = new HashMap<>();
  private final Set<String> changedModes = new LinkedHashSet<>();
  private final Map<String, Task> tasks = new LinkedHashMap<>();
  private final Map<String, Decided> decided = new HashMap<>();
  /** The ids of resources, nodes and services, and the names of nodes, that each decision depends on. */
  private final Map<String, Set<String>> dependencies = new HashMap<>();
  private final Map<String, Set<String>> dependents = new HashMap<>();
  private final Set<String> changed = new LinkedHashSet<>();
  private long position;
  private long volumePosition;

  public PinnedTasks(Hosts hosts, Volumes volumes) {
    this.hosts = hosts;
    this.volumes = volumes;
  }

  /** Call this with every change. */
  public void update(Change<?> change) {
    if (dependents.containsKey(ANY_GROUP)) {
      GroupNodes.keyOf(change).ifPresent(this::touch);
      if (GroupNodes.mayMoveAny(change)) {
        touch(ANY_GROUP);
      }
    }
    switch (change.object()) {
      case Service service -> {
        setMode(service.getId(), change instanceof Change.Deleted<?> ? Sticky.OFF : Sticky.of(service.getSpec()));
        touch(service.getId());
      }
      case Task task when !tasks.isEmpty() -> {
        touch(slotOf(task));
        // Only a terminated or stopping task unblocks those that share its volumes.
        if (change instanceof Change.Deleted<?> || TaskStates.terminal(task) || !TaskStates.wanted(task)) {
          Homes.mountedBy(task).forEach(name -> touch(Home.id(name)));
        }
      }
      case Resource resource -> {
        touch(resource.getId());
        BackupOperations.of(resource).map(BackupOperations::names).orElse(List.of())
            .forEach(name -> touch(VolumeBackup.id(name)));
        Home.of(resource).flatMap(home -> Replica.in(home.name())).ifPresent(replica -> touch(replica.toString()));
      }
      case Node node -> {
        touch(node.getId());
        touch(NodeName.of(node));
      }
      default -> { }
    }
  }

  private void touch(String key) {
    changed.addAll(dependents.getOrDefault(key, Set.of()));
  }

  /** Call this before the first task is added. */
  public void start(StoreView view) {
    view.all(Table.SERVICE).forEach(service -> setMode(service.getId(), Sticky.of(service.getSpec())));
    changedModes.clear();
  }

  private void setMode(String serviceId, Sticky mode) {
    Sticky before = mode == Sticky.OFF ? modes.remove(serviceId) : modes.put(serviceId, mode);
    if (mode != (before == null ? Sticky.OFF : before)) {
      changedModes.add(serviceId);
    }
  }

  /** The services whose label changed since the last call. Their waiting tasks have to be added again. */
  public List<String> takeChangedServices() {
    List<String> services = List.copyOf(changedModes);
    changedModes.clear();
    return services;
  }

  /** Adds the task if it may have data on a node, and returns whether it did. A volume may get its home while the task waits. */
  public boolean add(Task task, StoreView view) {
    boolean isFree = Homes.namesOf(task, view).isEmpty() && PlacementGroup.key(task).isEmpty()
        && MissingHome.lastWithAnonymousVolumes(task, view).isEmpty() && VolumeRuns.hold(task, view).isEmpty();
    if (!modes.containsKey(task.getServiceId()) && (isFree || view.get(Table.SERVICE, task.getServiceId()).isEmpty())) {
      return false;
    }
    tasks.put(task.getId(), task);
    changed.add(task.getId());
    return true;
  }

  /**
   * A pending task of a non-sticky service, without any stale sticky label. Empty if a service with homes was removed: the task
   * is about to be removed too, and would start on the data of one that still runs.
   */
  public static Optional<Task> asOrdinary(Task task, StoreView view) {
    if (view.get(Table.SERVICE, task.getServiceId()).isPresent()) {
      return Optional.of(Sticky.OFF.in(task));
    }
    boolean wasSticky = Sticky.of(task.getServiceAnnotations()) != Sticky.OFF
        || !Homes.of(task, view).isEmpty();
    return wasSticky || PlacementGroup.key(task).isPresent() ? Optional.empty() : Optional.of(task);
  }

  public void remove(String taskId) {
    Task task = tasks.isEmpty() ? null : tasks.remove(taskId);
    if (task != null) {
      changed.remove(taskId);
      forgetDecision(taskId);
    }
  }

  /** Empty for other tasks. */
  public Optional<Decided> decisionOf(String taskId) {
    return Optional.ofNullable(decided.get(taskId));
  }

  /** Decides the tasks for which something has changed. */
  public List<Decided> decide(StoreView view) {
    if (!tasks.isEmpty()) {
      hosts.since(position).filter(some -> volumePosition == volumes.position()).ifPresentOrElse(
          some -> some.forEach(one -> touch(one.host().id())),
          () -> changed.addAll(tasks.keySet()));
    }
    position = hosts.position();
    volumePosition = volumes.position();
    List<Decided> all = new ArrayList<>(changed.size());
    for (String taskId : changed) {
      Task task = tasks.get(taskId);
      Sticky mode = modes.getOrDefault(task.getServiceId(), Sticky.OFF);
      TaskData data = new TaskData(task, view);
      Decided decision = new Decided(mode.in(task), mode, data.destination());
      forgetDecision(taskId);
      decided.put(taskId, decision);
      Set<String> keys = data.dependencies();
      keys.addAll(List.of(task.getServiceId(), decision.destination().nodeId(), slotOf(task),
          Replica.of(task).wholeService().toString()));
      PlacementGroup.key(task).ifPresent(group -> keys.addAll(List.of(group, ANY_GROUP)));
      UnpinnedData.of(task, view).ifPresent(unpinned -> keys.add(unpinned.writer().getNodeId()));
      keys.remove("");
      dependencies.put(taskId, keys);
      keys.forEach(key -> dependents.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(taskId));
      all.add(decision);
    }
    changed.clear();
    return all;
  }

  /** Call right before placing the task: other tasks may have filled its node since the decision. */
  public Next next(Decided decision, Optional<Team> team, StoreView view) {
    return switch (decision.destination()) {
      case Destination.Anywhere _ -> nodeForGroup(decision.task(), team, view).<Next>map(Next.On::new)
          .or(() -> withUnpinnedData(decision.task(), team, view)).orElseGet(Next.AnyNode::new);
      case Destination.Absent absent -> new Next.Wait(Optional.of(absent.error()));
      // Every update passes through this, and clients would show an error as a failure.
      case Destination.Occupied _, Destination.Unknown _ -> new Next.Wait(Optional.of(TaskReason.NONE));
      case Destination.At home -> hosts.find(home.nodeId()).filter(Host::present).map(host -> {
        Optional<TaskReason> error = home.rejectionReason(decision.task(), host, volumes, team);
        return error.isEmpty() ? new Next.On(host) : new Next.Wait(error);
      }).map(Next.class::cast).orElse(new Next.Wait(Optional.empty()));
    };
  }

  /** If several members choose at once, the guard lets only the first write pass. */
  private Optional<Host> nodeForGroup(Task task, Optional<Team> team, StoreView view) {
    return PlacementGroup.key(task).flatMap(key -> {
      Filters filters = Filters.of(task, volumes, team);
      return new GroupNodes(key, view)
          .choose(node -> hosts.find(node.getId()).filter(host -> host.present() && filters.firstFailed(host) < 0).isPresent());
    }).flatMap(node -> hosts.find(node.getId()));
  }

  private Optional<Next> withUnpinnedData(Task task, Optional<Team> team, StoreView view) {
    return UnpinnedData.of(task, view).flatMap(data -> hosts.find(data.writer().getNodeId()).filter(Host::present)
        .flatMap(host -> data.next(task, host, Filters.of(task, volumes, team))));
  }

  private void forgetDecision(String taskId) {
    if (decided.remove(taskId) != null) {
      dependencies.remove(taskId).forEach(key -> Multimaps.remove(dependents, key, taskId));
    }
  }

  private static String slotOf(Task task) {
    return Replica.of(task).toString();
  }
}
