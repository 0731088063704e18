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
import io.swarmd.model.node.NodeName;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the services and tasks that mount volumes (docs/reference/orchestration/data-safety.md). Pure, and looks up by key. */
public final class MountedVolumes {

  private MountedVolumes() {}

  /** The services that the home of this volume or directory applies to, or would if it had one, by name. */
  public static List<Service> users(String name, StoreView view) {
    Optional<Home> home = Homes.named(name, view);
    if (home.isPresent()) {
      return Homes.usesOf(home.get(), view).stream().map(Homes.Use::service).distinct().toList();
    }
    return view.find(Index.SERVICE_BY_MOUNT, VolumeNames.source(name)).stream()
        .filter(service -> Homes.namesOf(service, view).contains(name))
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
    return new DrainPlan(node, Homes.on(node.getId(), view).stream().map(home -> describe(home, view)).toList(),
        user -> Sticky.of(view.get(Table.SERVICE, user.getServiceId()).orElseThrow().getSpec()));
  }

  /** The names of the volumes and directories whose data would be lost with the node. */
  public static List<String> dataOn(Node node, StoreView view) {
    Stream<String> ofEachNode = view.find(Index.TASK_BY_NODE, node.getId()).stream()
        .filter(task -> TaskStates.wanted(task) && TaskStates.onAgent(task)).flatMap(task -> writtenWithoutHome(task, view));
    return Stream.concat(Homes.on(node.getId(), view).stream().filter(Home::hasFiles).map(Home::name), ofEachNode).distinct()
        .sorted().toList();
  }

  private static Stream<String> writtenWithoutHome(Task task, StoreView view) {
    return task.getSpec().getContainer().getMountsList().stream()
        .filter(mount -> VolumeNames.holdsData(mount, Homes.specOf(task, view)) && Homes.of(task, mount, view).isEmpty())
        .flatMap(mount -> VolumeNames.mounted(mount, task.getServiceAnnotations(), task.getSlot()).stream());
  }

  /** A home with its users, and without its state. */
  public static LocalVolume describe(Home home, StoreView view) {
    LocalVolume.Builder volume = LocalVolume.newBuilder().setName(home.name()).setHasHome(true).setNodeId(home.nodeId())
        .setNodeName(NodeName.of(view.get(Table.NODE, home.nodeId()), home.nodeName())).setProjectPath(home.projectPath())
        .setTarget(home.target()).setStack(home.stack());
    Map<Service, List<Homes.Use>> users = Homes.usesOf(home, view).stream()
        .collect(Collectors.groupingBy(Homes.Use::service, LinkedHashMap::new, Collectors.toList()));
    users.forEach((service, uses) -> volume.addUsersBuilder().setServiceId(service.getId())
        .setServiceName(Table.SERVICE.objectName(service)).addAllSlots(uses.stream().map(Homes.Use::slot).distinct().toList()));
    return volume.build();
  }
}
