package io.swarmd.store.data;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.model.data.AnonymousVolume;
import io.swarmd.model.data.Database;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Finds the homes of services and tasks (docs/reference/orchestration/homes.md). Pure, and looks up by key only. */
public final class Homes {

  /** Further slots get no homes from a name with a template. */
  private static final int MAX_SLOTS = 1000;

  /**
   * A home as one replica has it.
   *
   * @param mount with the name of an anonymous volume as its source; the default instance for a home without files
   */
  public record Use(Service service, long slot, Mount mount, Home home) {}

  private Homes() {}

  /** Also an exemption. */
  static Optional<Home> stored(String name, StoreView view) {
    return view.get(Table.RESOURCE, Home.id(name)).flatMap(Home::of);
  }

  public static Optional<Home> named(String name, StoreView view) {
    return stored(name, view).filter(home -> !home.isExemption());
  }

  /** Includes exemptions. */
  public static List<Home> records(StoreView view) {
    return parse(view.find(Index.RESOURCE_BY_KIND, Index.kindKey(Home.KIND))).toList();
  }

  public static List<Home> all(StoreView view) {
    return records(view).stream().filter(home -> !home.isExemption()).toList();
  }

  public static List<Home> on(String nodeId, StoreView view) {
    return parse(view.find(Index.HOME_BY_NODE, nodeId)).sorted(Comparator.comparing(Home::name)).toList();
  }

  private static Stream<Home> parse(Collection<Resource> resources) {
    return resources.stream().flatMap(resource -> Home.of(resource).stream());
  }

  /** The homes of a service's replicas, and its exemptions. */
  public static List<Home> ownedBy(String service, StoreView view) {
    return parse(view.byIdPrefix(Table.RESOURCE, Home.KIND + "." + service + "."))
        .filter(home -> Replica.in(home.name()).isPresent()).toList();
  }

  private static List<Home> ownedBy(Replica replica, StoreView view) {
    Collection<Resource> found = view.byIdPrefix(Table.RESOURCE, Home.KIND + "." + replica.home(""));
    return found.isEmpty() ? List.of() : parse(found).toList();
  }

  /** The numbers of the slots that have homes of their own, lowest first. */
  public static List<Long> slotsWithData(Service service, StoreView view) {
    return ownedBy(Table.SERVICE.objectName(service), view).stream().filter(home -> !home.isExemption())
        .map(home -> Replica.in(home.name()).orElseThrow().slot()).distinct().sorted().toList();
  }

  static ServiceSpec specOf(Task task, StoreView view) {
    return view.get(Table.SERVICE, task.getServiceId()).map(Service::getSpec).orElse(ServiceSpec.getDefaultInstance());
  }

  /** Whether the leader has found that the service needs no home for this name. The sticky label overrides that. */
  static boolean isExempt(Replica replica, String name, ServiceSpec spec, StoreView view) {
    return !Sticky.isOn(spec) && view.get(Table.RESOURCE, Home.id(replica.wholeService().home(name))).isPresent();
  }

  /** The home that applies to one mount of a task. */
  public static Optional<Home> of(Task task, Mount mount, StoreView view) {
    return VolumeNames.mounted(mount, task.getServiceAnnotations(), task.getSlot())
        .flatMap(name -> of(Replica.of(task), name, mount, specOf(task, view), view));
  }

  private static Optional<Home> of(Replica replica, String name, Mount mount, ServiceSpec spec, StoreView view) {
    if (!VolumeNames.followsHome(mount, spec)) {
      return Optional.empty();
    }
    Optional<Home> own = stored(replica.home(name), view);
    if (own.isPresent() || isExempt(replica, name, spec, view) || (VolumeNames.isPerReplica(mount, spec) && replica.slot() > 1)) {
      return own;
    }
    return stored(name, view);
  }

  /** All homes of a task: those of its mounts in their order, then those of its anonymous volumes. */
  public static List<Home> of(Task task, StoreView view) {
    List<Use> uses = usesOf(task, view);
    return uses.isEmpty() ? List.of() : uses.stream().map(Use::home).distinct().toList();
  }

  public static List<Use> usesOf(Task task, StoreView view) {
    List<Home> own = ownedBy(Replica.of(task), view);
    if (own.isEmpty() && task.getSpec().getContainer().getMountsCount() == 0) {
      return List.of();
    }
    Service service = view.get(Table.SERVICE, task.getServiceId()).orElse(Service.getDefaultInstance());
    Replica replica = Replica.of(task);
    List<Use> uses = new ArrayList<>();
    for (Mount mount : task.getSpec().getContainer().getMountsList()) {
      of(task, mount, view).ifPresent(home -> uses.add(new Use(service, replica.slot(), mount, home)));
    }
    if (task.hasJobIteration() || ServiceMode.of(service.getSpec()).everyNode()) {
      return uses;
    }
    for (Home home : own) {
      if (!home.target().isEmpty() && isInherited(home, service)) {
        new AnonymousVolume(home.localName(), home.target()).mountIn(task.getSpec(), service.getSpec())
            .ifPresent(mount -> uses.add(new Use(service, replica.slot(), mount, home)));
      }
    }
    if (uses.isEmpty() && Sticky.isOn(service.getSpec())) {
      own.stream().filter(home -> !home.hasFiles())
          .forEach(home -> uses.add(new Use(service, replica.slot(), Mount.getDefaultInstance(), home)));
    }
    return uses;
  }

  /** A later service of the same name gets an anonymous volume only if it would pin one there itself. */
  private static boolean isInherited(Home home, Service service) {
    return home.wasCreatedFor(service) || Sticky.isOn(service.getSpec())
        || new Database(service.getSpec()).keepsDataAt(home.target());
  }

  /** The homes that the service's replicas have, or would have if they ran. */
  public static List<Use> usesOf(Service service, StoreView view) {
    ServiceSpec spec = service.getSpec();
    boolean differs = Sticky.isOn(spec) || VolumeWriter.mounts(spec).stream().anyMatch(VolumeNames::isPerSlot);
    long replicas = differs && !Schedule.isJobOrScheduled(spec) ? spec.getReplicated().getReplicas() : 1;
    SortedSet<Long> slots = new TreeSet<>(slotsWithData(service, view));
    LongStream.rangeClosed(1, Math.clamp(replicas, 1, MAX_SLOTS)).forEach(slots::add);
    Task.Builder sample =
        Task.newBuilder().setServiceId(service.getId()).setServiceAnnotations(spec.getAnnotations()).setSpec(spec.getTask());
    return slots.stream().flatMap(slot -> usesOf(sample.setSlot(slot).build(), view).stream()).toList();
  }

  /** The replicas that a home applies to, by the names of their services. */
  public static List<Use> usesOf(Home home, StoreView view) {
    Collection<Service> services = Replica.in(home.name()).map(replica -> view.byName(Table.SERVICE, replica.service()))
        .orElseGet(() -> view.find(Index.SERVICE_BY_MOUNT, VolumeNames.source(home.name())));
    return services.stream().sorted(Comparator.comparing(Table.SERVICE::objectName))
        .flatMap(service -> usesOf(service, view).stream()).filter(use -> use.home.name().equals(home.name())).toList();
  }

  /** The names of a service's homes, and of its mounts that may get one. */
  public static List<String> namesOf(Service service, StoreView view) {
    List<Home> homes = usesOf(service, view).stream().map(Use::home).filter(Home::hasFiles).toList();
    Set<String> covered = homes.stream().map(Home::localName).collect(Collectors.toSet());
    return Stream.concat(homes.stream().map(Home::name),
        VolumeNames.of(service.getSpec()).stream().filter(name -> !covered.contains(name))).distinct().toList();
  }

  /** The names of a task's homes, and of its mounts that have none. */
  public static List<String> namesOf(Task task, StoreView view) {
    List<Home> homes = of(task, view);
    return Stream.concat(homes.stream().map(Home::name), mountedBy(task).stream()
        .filter(name -> homes.stream().noneMatch(home -> home.localName().equals(name)))).toList();
  }

  /** The names by which its node knows all that a task's spec mounts, with or without a home. */
  public static List<String> mountedBy(Task task) {
    List<Mount> mounts = task.getSpec().getContainer().getMountsList();
    return mounts.isEmpty() ? List.of() : mounts.stream()
        .flatMap(mount -> VolumeNames.mounted(mount, task.getServiceAnnotations(), task.getSlot()).stream()).toList();
  }

  /** The tasks on a home's node that use its data and have not ended. */
  public static List<Task> tasksOn(Home home, StoreView view) {
    return home.isForgotten() ? List.of() : view.find(Index.TASK_BY_NODE, home.nodeId()).stream()
        .filter(task -> TaskStates.onAgent(task) && isUsedBy(home, task)).toList();
  }

  /** Whether the task would use the home's data if it ran on that node. */
  public static boolean isUsedBy(Home home, Task task) {
    if (home.hasFiles() && home.target().isEmpty()) {
      return mountedBy(task).contains(home.localName());
    }
    return Replica.in(home.name()).equals(Optional.of(Replica.of(task)));
  }

  /** Whether the next task has to know when this one has really ended, as both would write the same data. */
  public static boolean keepsData(Task task, StoreView view) {
    return Sticky.isOn(view.get(Table.SERVICE, task.getServiceId())) || !of(task, view).isEmpty()
        || NodeLoss.of(task) == NodeLoss.AT_MOST_ONE;
  }

  /** Whether a home of the task's data was moved to another node, or removed, so that the task's copy is outdated. */
  public static boolean hasLostItsData(Task task, StoreView view) {
    return of(task, view).stream().anyMatch(home -> !home.nodeId().equals(task.getNodeId()));
  }

  public static boolean isAtHome(Task task, StoreView view) {
    return of(task, view).stream().anyMatch(home -> home.nodeId().equals(task.getNodeId()));
  }

  /** The task with the claims that its node has to check. */
  public static Task withClaims(Task task, StoreView view) {
    List<Home> homes = of(task, view);
    Optional<Node> node = homes.isEmpty() ? Optional.empty() : view.get(Table.NODE, task.getNodeId());
    return node.isEmpty() ? task : task.toBuilder().addAllVolumeClaims(homes.stream()
        .filter(home -> !home.isForgotten() && VolumeChecks.areMadeFor(home, node.get())).map(Home::claim).toList()).build();
  }

  /** The task as its node gets it: it names the anonymous volumes that have homes. Stored specs do not change. */
  public static Task withAnonymousVolumes(Task task, StoreView view) {
    return AnonymousVolume.mountedBy(task,
        usesOf(task, view).stream().filter(use -> !use.home.target().isEmpty()).map(Use::mount).toList());
  }

  /** The writes that store a new or changed home. */
  public static List<Unit.Write> putting(Home home, StoreView view) {
    return Records.putting(view, Table.RESOURCE, home.resource(view.get(Table.RESOURCE, home.id())));
  }
}
