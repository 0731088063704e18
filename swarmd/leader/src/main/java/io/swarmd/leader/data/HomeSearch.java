package io.swarmd.leader.data;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.HomeChoice;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.MissingHome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides where the data of one service is, for the mounts that have neither a home nor an exemption. It never takes a task away
 * from the files that it has, and never chooses among several copies (docs/reference/orchestration/homes.md). Pure.
 */
final class HomeSearch {

  private final Service service;
  private final ServiceSpec spec;
  private final StoreView view;
  /** The tasks that stand for their slots. */
  private final List<Task> tasks;
  private final List<MissingHome> missing;

  HomeSearch(Service service, StoreView view) {
    this.service = service;
    this.spec = service.getSpec();
    this.view = view;
    this.tasks = currentTasks(service, view);
    Map<String, MissingHome> distinct = new LinkedHashMap<>();
    tasks.stream().flatMap(task -> Stream.concat(MissingHome.of(task, view).stream(), unreachableHomes(task)))
        .forEach(data -> distinct.putIfAbsent(replicaFor(data).home(data.name()), data));
    this.missing = List.copyOf(distinct.values());
  }

  /** A stopped service has its data where its last tasks ran. */
  private static List<Task> currentTasks(Service service, StoreView view) {
    Map<Long, List<Task>> slots = view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> !TaskStates.leaving(task))
        .collect(Collectors.groupingBy(task -> Replica.of(task).slot(), TreeMap::new, Collectors.toList()));
    return slots.values().stream().flatMap(slot -> {
      List<Task> live = slot.stream().filter(HomeSearch::isLive).sorted(TaskTime.FIRST_MADE_FIRST).toList();
      return live.isEmpty() ? slot.stream().max(TaskTime.FIRST_MADE_FIRST).stream() : live.stream();
    }).toList();
  }

  private static boolean isLive(Task task) {
    return TaskStates.wanted(task) && !TaskStates.terminal(task);
  }

  /** Members of a database cluster often use one volume name, each constrained to its own node. */
  private Stream<MissingHome> unreachableHomes(Task task) {
    if (!TaskStates.unassigned(task) || OneOff.is(spec)) {
      return Stream.empty();
    }
    return Homes.usesOf(task, view).stream().filter(use -> Replica.in(use.home().name()).isEmpty() && belongsToOthers(use.home()))
        .map(use -> new MissingHome(task, use.home().name(), "", use.mount()));
  }

  private boolean belongsToOthers(Home home) {
    Optional<Node> node = view.get(Table.NODE, home.nodeId()).filter(found -> !allows(spec, found));
    if (node.isEmpty() || (VolumeNames.of(service.getPreviousSpec()).contains(home.name())
        && allows(service.getPreviousSpec(), node.get()))) {
      return false;
    }
    return view.find(Index.TASK_BY_SERVICE, service.getId()).stream().noneMatch(task -> task.getNodeId().equals(home.nodeId()))
        && Homes.usesOf(home, view).stream().anyMatch(use -> !use.mount().getReadonly()
            && allows(use.service().getSpec(), node.get()) && isKeptApart(use.service().getSpec()));
  }

  private boolean isKeptApart(ServiceSpec other) {
    return view.all(Table.NODE).stream().noneMatch(node -> allows(spec, node) && allows(other, node));
  }

  private static boolean allows(ServiceSpec spec, Node node) {
    return Constraint.allMatch(Constraint.parseOrNone(spec.getTask().getPlacement().getConstraintsList()), node);
  }

  private boolean allows(String nodeId) {
    return view.get(Table.NODE, nodeId).filter(node -> allows(spec, node)).isPresent();
  }

  private boolean needsNoHome(MissingHome data) {
    return data.isForEachNode(spec) || (data.mount().getReadonly() && data.target().isEmpty() && !Sticky.isOn(spec));
  }

  private Replica replicaFor(MissingHome data) {
    return needsNoHome(data) ? Replica.of(data.task()).wholeService() : Replica.of(data.task());
  }

  /** Whether the data can only be this replica's, so that other nodes' files do not matter. */
  private boolean isApart(MissingHome data) {
    return data.name().isEmpty() || !data.target().isEmpty() || VolumeNames.isPerReplica(data.mount(), spec)
        || Homes.named(data.name(), view).isPresent() || otherUsers(data.name()).anyMatch(other -> hasOwn(other, data.name()));
  }

  private Stream<Service> otherUsers(String name) {
    return view.find(Index.SERVICE_BY_MOUNT, VolumeNames.source(name)).stream()
        .filter(other -> !other.getId().equals(service.getId()) && !OneOff.is(other.getSpec()))
        .filter(other -> VolumeNames.of(other.getSpec()).contains(name));
  }

  private boolean hasOwn(Service other, String name) {
    return MissingHome.hasSeveralTasks(other.getSpec())
        || Homes.ownedBy(Table.SERVICE.objectName(other), view).stream().anyMatch(home -> home.localName().equals(name));
  }

  boolean isComplete() {
    return missing.isEmpty();
  }

  /** What the nodes have to report first; empty if the store tells enough. */
  Optional<LocalVolumesCall> question() {
    List<String> names = missing.stream().filter(data -> !needsNoHome(data) && data.target().isEmpty() && !data.name().isEmpty())
        .map(MissingHome::name).distinct().sorted().toList();
    return names.isEmpty() ? Optional.empty() : Optional.of(FoundCopies.question(names));
  }

  /** The new records, by replica. */
  Collection<List<Home>> decide(Map<String, NodeVolumes> responses) {
    Map<Replica, List<Home>> decided = new LinkedHashMap<>();
    Set<String> names = new HashSet<>();
    for (MissingHome data : missing) {
      Home home = decide(data, new FoundCopies(data.name(), responses));
      if (names.add(home.name())) {
        decided.computeIfAbsent(replicaFor(data), _ -> new ArrayList<>()).add(home);
      }
    }
    return decided.values();
  }

  private Home decide(MissingHome data, FoundCopies found) {
    Replica replica = Replica.of(data.task());
    if (needsNoHome(data) || (!Sticky.isOn(spec) && data.target().isEmpty() && found.isShared(this::allows))) {
      return Home.undecided(replica.wholeService().home(data.name()));
    }
    Home own = Home.undecided(replica.home(data.name())).mountedAt(data.target(), service);
    Optional<String> before = data.predecessor(view).map(Task::getNodeId);
    if (isApart(data)) {
      return place(own, before.or(() -> placeOfSlot(data)), data);
    }
    Set<String> usedByOthers = nodesOfOthers(data.name(), found);
    Set<String> copies = new TreeSet<>(found.nodesWithFiles());
    copies.addAll(usedByOthers);
    formerNodes(data.name()).filter(found::isUnknownOn).forEach(copies::add);
    before.ifPresent(copies::add);
    List<String> possible = copies.stream().filter(id -> allows(id) || before.equals(Optional.of(id))).toList();
    if (possible.size() > 1) {
      return place(own, before, data).withUnused(false).withContested(true);
    }
    Optional<String> node = possible.stream().findFirst();
    if (usedByOthers.stream().anyMatch(id -> !node.equals(Optional.of(id)))) {
      return place(own, node, data);
    }
    // Constraints that rule out the only copy make the task wait. Unrelated files may have the same path as a directory.
    boolean mayBeUnknown = VolumeNames.isDirectory(data.name());
    Optional<String> only = copies.size() == 1 && !mayBeUnknown ? copies.stream().findFirst() : Optional.empty();
    return place(Home.undecided(data.name()), node.or(() -> only).or(() -> placeOfSlot(data)), data);
  }

  private Home place(Home home, Optional<String> nodeId, MissingHome data) {
    Optional<Node> node = nodeId.flatMap(id -> view.get(Table.NODE, id));
    if (node.isPresent()) {
      return home.on(node.get());
    }
    List<Service> others = home.name().equals(data.name()) ? otherUsers(data.name()).toList() : List.of();
    Optional<Node> common = others.isEmpty() ? Optional.empty()
        : commonNode(Stream.concat(Stream.of(service), others.stream()).toList());
    return common.map(home::on).orElse(home).withUnused(true).withToCreate(isCreatedLikeFirst(data));
  }

  /** New data that services share has to be where their other data is. */
  private Optional<Node> commonNode(List<Service> users) {
    return users.stream().flatMap(user -> Homes.usesOf(user, view).stream())
        .flatMap(use -> view.get(Table.NODE, use.home().nodeId()).stream()).findFirst()
        .or(() -> new HomeChoice(view).of(users.stream().map(Service::getSpec).toList(), _ -> true));
  }

  /** A replica that is added after a deploy gets its directory as the first one did. */
  private boolean isCreatedLikeFirst(MissingHome data) {
    return VolumeNames.isPerSlot(data.mount()) && VolumeNames.mounted(data.mount(), spec.getAnnotations(), 1)
        .flatMap(first -> Homes.named(first, view)).isPresent();
  }

  /** A sticky slot stays on its node when its mounts change. */
  private Optional<String> placeOfSlot(MissingHome data) {
    if (!Sticky.isOn(spec)) {
      return Optional.empty();
    }
    Optional<Replica> replica = Optional.of(Replica.of(data.task()));
    List<Home> own = Homes.ownedBy(Table.SERVICE.objectName(service), view).stream()
        .filter(home -> !home.hasFiles() && Replica.in(home.name()).equals(replica)).toList();
    List<Home> homes = own.isEmpty() ? Homes.of(data.task(), view) : own;
    return !homes.isEmpty() ? homes.stream().map(Home::nodeId).filter(id -> !id.isEmpty()).findFirst()
        : new MissingHome(data.task(), "", "", data.mount()).predecessor(view).map(Task::getNodeId);
  }

  private Set<String> nodesOfOthers(String name, FoundCopies found) {
    return otherUsers(name).flatMap(other -> currentTasks(other, view).stream())
        .filter(task -> MissingHome.mayHaveRun(task) && Homes.mountedBy(task).contains(name))
        .filter(task -> !readsEmptyCopy(task, name, found)).map(Task::getNodeId)
        .filter(id -> view.get(Table.NODE, id).isPresent()).collect(Collectors.toSet());
  }

  /** A reader does not wait for the search, so it may have started away from the files. */
  private static boolean readsEmptyCopy(Task task, String name, FoundCopies found) {
    List<String> withFiles = found.nodesWithFiles();
    return !withFiles.isEmpty() && !withFiles.contains(task.getNodeId()) && !found.isUnknownOn(task.getNodeId())
        && task.getSpec().getContainer().getMountsList().stream()
            .filter(mount -> VolumeNames.mounted(mount, task.getServiceAnnotations(), task.getSlot()).equals(Optional.of(name)))
            .allMatch(Mount::getReadonly);
  }

  private Stream<String> formerNodes(String name) {
    return view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> TaskStates.mayHaveOutput(task) && MissingHome.mayHaveRun(task) && Homes.mountedBy(task).contains(name))
        .map(Task::getNodeId);
  }

  /** The service's records that say nothing any more: exemptions, and homes without files. */
  List<Home> obsolete() {
    return Homes.ownedBy(Table.SERVICE.objectName(service), view).stream().filter(this::isObsolete).toList();
  }

  private boolean isObsolete(Home home) {
    if (home.isExemption()) {
      return !VolumeNames.of(spec).contains(home.localName())
          && tasks.stream().noneMatch(task -> Homes.mountedBy(task).contains(home.localName()));
    }
    if (home.hasFiles()) {
      return false;
    }
    List<Task> slot = tasks.stream().filter(task -> Homes.isUsedBy(home, task)).toList();
    return !Sticky.isOn(spec)
        || (missing.isEmpty() && !slot.isEmpty() && slot.stream().noneMatch(task -> Homes.of(task, view).contains(home)));
  }
}
