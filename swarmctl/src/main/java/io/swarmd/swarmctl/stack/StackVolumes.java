package io.swarmd.swarmctl.stack;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.CreateHomesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.PlanHomesRequest;
import io.swarmd.api.v1.PlanHomesResponse;
import io.swarmd.api.v1.PlannedHomes;
import io.swarmd.compose.project.Project;
import io.swarmd.model.stack.DeployRequests;
import io.swarmd.model.sticky.VolumeNames;
import io.swarmd.model.storage.HomePlan;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.volume.LocalVolumes;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives the local volumes and data directories of a stack their homes
 * (docs/reference/orchestration/sticky-slots-and-volume-homes.md, 24.10).
 */
final class StackVolumes {

  private final Invocation in;
  private final Project project;
  private final Map<String, ServiceSpec> wanted;
  private final Map<String, Service> stored;
  private final List<Node> nodes;
  private final Set<String> warned = new HashSet<>();
  private List<PlannedHomes> groups = List.of();
  private List<String> unusable = List.of();
  private List<String> unpinned = List.of();

  /** @param wanted the specs by name */
  StackVolumes(Invocation in, Project project, Map<String, ServiceSpec> wanted, StoredStack stored) {
    this.in = in;
    this.project = project;
    this.wanted = wanted;
    this.stored = stored.services;
    this.nodes = stored.nodes();
  }

  /**
   * Queries the nodes' volumes and prints warnings. Changes nothing in the cluster. Call again if the mounts change.
   *
   * @param orphans the services that are not in the files, and stay
   * @throws CommandException if a task could start without its data, or while another container writes to it
   */
  void check(List<String> orphans) {
    groups = List.of();
    List<String> names = DeployRequests.volumeNames(wanted.values(), stored.values(), mount -> isInProject(project, mount));
    if (!DeployRequests.needsHomePlan(wanted.values(), names)) {
      return;
    }
    PlanHomesResponse plan = askManager(names, orphans);
    String noHomes = plan.getNoHomes();
    if (nodes.size() > 1) {
      wanted.values().forEach(spec -> warnOfDirectories(spec, noHomes.isEmpty()));
    }
    if (!noHomes.isEmpty()) {
      List<String> local = wanted.values().stream().flatMap(spec -> VolumeNames.of(spec).stream())
          .filter(name -> !VolumeNames.isDirectory(name)).distinct().toList();
      if (nodes.size() > 1 && !local.isEmpty()) {
        warn(List.of("tasks may start on a node that lacks the data of " + String.join(", ", local) + ": " + noHomes));
      }
      return;
    }
    if (plan.getErrorsCount() > 0) {
      throw new CommandException(String.join("\n", plan.getErrorsList()) + "\nNothing was changed.");
    }
    warn(plan.getWarningsList());
    groups = plan.getGroupsList();
    unusable = plan.getUnusableList();
    unpinned = plan.getUnpinnedList();
  }

  private PlanHomesResponse askManager(List<String> names, List<String> orphans) {
    PlanHomesRequest request = PlanHomesRequest.newBuilder().setStack(project.name()).addAllNames(names).addAllOrphans(orphans)
        .addAllServices(wanted.values())
        .setKeepData(in.on(StackCommands.KEEP_DATA.name()))
        .setOnManager(in.isOnManager()).build();
    return LocalVolumes.plan(() -> in.localVolumes().planHomes(request.toBuilder().setHostDirectories(true).build()),
        () -> HomePlan.of(request, stored, nodes, query -> LocalVolumes.list(in, query)
            .orElse(ListLocalVolumesResponse.newBuilder().setNoHomes("the manager's swarmd is too old").build())));
  }

  private static List<Mount> mounts(ServiceSpec spec) {
    return spec.getTask().getContainer().getMountsList();
  }

  static boolean isInProject(Project project, Mount mount) {
    // A project in the root directory contains all paths, which then refer to the nodes.
    return mount.getType() == Mount.Type.BIND && project.directory().getNameCount() > 0
        && ProjectBinds.isBelow(project.directory(), mount);
  }

  /** Paths next to the Compose file exist on this machine only. Where they get no home, the tasks may run on others. */
  private void warnOfDirectories(ServiceSpec spec, boolean homes) {
    for (Mount mount : mounts(spec)) {
      if (isInProject(project, mount) && !mount.getReadonly() && !VolumeNames.hasOptedOut(mount, spec)
          && !(homes && VolumeNames.followsHome(mount, spec))) {
        warn(List.of(spec.getAnnotations().getName() + " mounts " + mount.getSource()
            + " from the node that runs the task: each node has its own data there"));
      }
    }
  }

  /** A line for each new home. If services change, also one for each other mount with data. */
  List<String> plan(boolean changesServices) {
    Stream<String> kept = groups.stream().flatMap(group -> group.getNamesList().stream()
        .filter(name -> group.getFreshList().contains(name) || (changesServices && !unusable.contains(name)))
        .map(name -> "Would keep " + place(name, group.getNodeName(), group)));
    return Stream.concat(kept, unpinned.stream().filter(_ -> changesServices).map(line -> "Would not pin " + line)).toList();
  }

  /** Stores the homes. Call this before services are stored, or their first tasks go to any node. */
  void storeHomes() {
    CreateHomesRequest.Builder request = CreateHomesRequest.newBuilder();
    // Platforms were added to the specs after the check.
    groups.stream().filter(group -> !group.getFreshList().isEmpty()).forEach(group -> request.addGroupsBuilder()
        .addAllNames(group.getNamesList()).setNodeId(group.getNodeId())
        .addAllPreferredNodeIds(group.getPreferredNodeIdsList()).addAllToCreate(group.getToCreateList())
        .addAllUsers(group.getNodeId().isEmpty() ? group.getUsersList().stream().map(wanted::get).toList() : List.of()));
    Map<String, String> made = request.getGroupsCount() == 0 ? Map.of()
        : in.volumeHomes().createHomes(request.build()).getNodesMap();
    groups.forEach(group -> group.getNamesList().stream().filter(name -> !unusable.contains(name)).forEach(
        name -> in.out().println("Keeping " + place(name, made.getOrDefault(name, group.getNodeName()), group))));
    in.out().flush();
  }

  private static String place(String name, String node, PlannedHomes group) {
    return VolumeNames.describe(name) + " on "
        + (!node.isEmpty() ? node : group.getUsersCount() > 1 ? "one node that suits its services"
            : "the node of its first task");
  }

  private void warn(List<String> warnings) {
    in.warn(warnings.stream().filter(warned::add).toList());
  }
}
