package io.swarmd.store.data;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.model.data.DrainPlan;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the services and tasks that mount volumes (docs/reference/orchestration/data-safety.md). Pure, and looks up by key. */
public final class MountedVolumes {

  private MountedVolumes() {}

  /** The services that a home of this volume or directory applies to, by name. */
  public static List<Service> users(String name, StoreView view) {
    return view.find(Index.SERVICE_BY_MOUNT, VolumeNames.source(name)).stream()
        .filter(service -> VolumeNames.of(service.getSpec()).contains(name))
        .sorted(Comparator.comparing(Table.SERVICE::objectName)).toList();
  }

  /**
   * A mount of the service whose database is still open in a task of another one, which was removed, stopped or changed. The
   * service has to wait for that task, with or without a home.
   */
  public static Optional<VolumeWriter> awaitingHandover(Service service, StoreView view) {
    return VolumeWriter.of(service.getSpec()).stream()
        .filter(writer -> !writer.allowsSharing() && (writer.isVolume() || writer.hasDatabaseFiles()))
        .filter(writer -> writer.sources().stream().flatMap(source -> view.find(Index.TASK_BY_WRITABLE_MOUNT, source).stream())
            .anyMatch(task -> !task.getServiceId().equals(service.getId()) && isPredecessor(task, writer, view)))
        .findFirst();
  }

  private static boolean isPredecessor(Task task, VolumeWriter writer, StoreView view) {
    if (!mayRun(task, view)) {
      return false;
    }
    Optional<ServiceSpec> current = view.get(Table.SERVICE, task.getServiceId()).map(Service::getSpec)
        .filter(spec -> VolumeWriter.isActive(spec) && !ServiceMode.of(spec).job());
    boolean stays = current.filter(spec -> spec.getTask().equals(task.getSpec())
        || VolumeWriter.of(spec).stream().anyMatch(writer::corrupts)).isPresent();
    return !stays && VolumeWriter.of(task).stream().anyMatch(writer::corrupts);
  }

  /** A node that is down may never report the end of its task. */
  private static boolean mayRun(Task task, StoreView view) {
    return TaskStates.unassigned(task) ? TaskStates.wanted(task) && !task.getWaitsForOthers()
        : view.get(Table.NODE, task.getNodeId()).filter(node -> !NodeFitness.down(node)).isPresent();
  }

  public static DrainPlan drainPlan(Node node, StoreView view) {
    return new DrainPlan(node, pinnedOrMounted(node, view),
        user -> Sticky.of(view.get(Table.SERVICE, user.getServiceId()).orElseThrow().getSpec()));
  }

  /** The volumes and directories whose data would be lost with the node. */
  public static List<LocalVolume> dataOn(Node node, StoreView view) {
    return pinnedOrMounted(node, view).stream()
        .filter(volume -> volume.getHasHome() ? volume.getNodeId().equals(node.getId()) : isWritten(volume.getName(), view))
        .toList();
  }

  private static List<LocalVolume> pinnedOrMounted(Node node, StoreView view) {
    List<Task> tasks = view.find(Index.TASK_BY_NODE, node.getId()).stream()
        .filter(task -> !Homes.mountedBy(task).isEmpty() && isLatest(task, view)).toList();
    Stream<String> pinned = view.find(Index.HOME_BY_NODE, node.getId()).stream()
        .flatMap(resource -> Home.of(resource).stream()).map(Home::name);
    Stream<String> mounted =
        tasks.stream().flatMap(task -> Homes.mountedBy(task).stream())
            .filter(name -> !VolumeNames.isDirectory(name) || isWritten(name, view));
    Set<String> servicesHere = tasks.stream().map(Task::getServiceId).collect(Collectors.toSet());
    return Stream.concat(pinned, mounted).distinct().sorted().map(name -> describe(name, node, servicesHere, view)).toList();
  }

  private static boolean isWritten(String name, StoreView view) {
    return users(name, view).stream().map(Service::getSpec).anyMatch(spec -> VolumeWriter.mounts(spec).stream()
        .anyMatch(mount -> VolumeNames.holdsData(mount, spec) && VolumeNames.mounted(mount, spec).contains(name)));
  }

  /** A stopped service has its data where its last task ran. */
  private static boolean isLatest(Task task, StoreView view) {
    return (TaskStates.wanted(task) && TaskStates.onAgent(task))
        || view.find(Index.TASK_BY_SLOT, Index.slotKey(task.getServiceId(), task.getSlot(), "")).stream()
            .filter(TaskStates::mayHaveOutput).max(TaskTime.FIRST_MADE_FIRST).filter(task::equals).isPresent();
  }

  private static LocalVolume describe(String name, Node node, Set<String> servicesHere, StoreView view) {
    LocalVolume.Builder volume = LocalVolume.newBuilder().setName(name);
    Homes.named(name, view).ifPresent(home -> volume.setHasHome(true).setNodeId(home.nodeId()));
    users(name, view).forEach(service -> volume.addUsersBuilder().setServiceId(service.getId())
        .setServiceName(Table.SERVICE.objectName(service))
        .addAllNodeIds(servicesHere.contains(service.getId()) ? List.of(node.getId()) : List.of()));
    return volume.build();
  }
}
