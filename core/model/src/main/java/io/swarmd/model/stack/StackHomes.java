package io.swarmd.model.stack;

import io.swarmd.api.Mount;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.CreateHomesRequest;
import io.swarmd.api.v1.CreateHomesResponse;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.PlanHomesRequest;
import io.swarmd.api.v1.PlanHomesResponse;
import io.swarmd.api.v1.PlannedHomes;
import io.swarmd.model.data.VolumeNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The homes that one deploy gives to local volumes and data directories, with the texts for its user
 * (docs/reference/orchestration/homes.md, 24.6). Pure.
 *
 * @param services with all their mounts
 */
public record StackHomes(DeployStackRequest request, List<ServiceSpec> services, PlanHomesResponse plan) {

  /** @param planner asks the nodes. It is not called for a stack without volumes and bind mounts. */
  public static StackHomes plan(DeployStackRequest request, List<ServiceSpec> services, Collection<Service> stored,
      Function<PlanHomesRequest, PlanHomesResponse> planner) {
    List<String> names = services.stream().flatMap(spec -> mounts(spec)
            .filter(mount -> mount.getType() == Mount.Type.VOLUME
                || (isInProject(request, mount) && !isExistingReadOnlyBind(mount, services, stored)))
            .flatMap(mount -> VolumeNames.mounted(mount, spec).stream()))
        .filter(VolumeNames::isValid).distinct().toList();
    if (names.isEmpty() && services.stream().flatMap(StackHomes::mounts).noneMatch(mount -> mount.getType() == Mount.Type.BIND)) {
      return new StackHomes(request, services, PlanHomesResponse.getDefaultInstance());
    }
    return new StackHomes(request, services, planner.apply(PlanHomesRequest.newBuilder().setStack(request.getApply().getStack())
        .addAllServices(services).addAllNames(names).setHostDirectories(true)
        .addAllOrphans(request.getApply().getPrune() ? List.of() : DeployRequests.orphans(request, stored))
        .setOnManager(request.getOnManager()).build()));
  }

  private static Stream<Mount> mounts(ServiceSpec spec) {
    return spec.getTask().getContainer().getMountsList().stream();
  }

  private static boolean isInProject(DeployStackRequest request, Mount mount) {
    return mount.getType() == Mount.Type.BIND && request.getProjectPathsList().contains(mount.getSource());
  }

  /** Running services read it from their nodes, and none writes to it. The fix is to upload it, not to pin it. */
  private static boolean isExistingReadOnlyBind(Mount directory, List<ServiceSpec> services, Collection<Service> stored) {
    Predicate<Mount> same = mount -> mount.getSource().equals(directory.getSource());
    return services.stream().flatMap(StackHomes::mounts).filter(same).allMatch(Mount::getReadonly)
        && stored.stream().flatMap(service -> mounts(service.getSpec())).anyMatch(same);
  }

  public List<String> warnings(int nodeCount) {
    List<String> warnings = new ArrayList<>();
    if (nodeCount > 1) {
      services.forEach(spec -> mounts(spec).filter(mount -> isOnEachNode(mount, spec)).forEach(mount -> warnings.add(
          spec.getAnnotations().getName() + " mounts " + mount.getSource()
              + " from the node that runs the task: each node has its own data there")));
    }
    warnings.addAll(plan.getErrorsCount() == 0 ? plan.getWarningsList() : List.of());
    return warnings;
  }

  /** Paths next to the Compose file exist on one machine only. Where they get no home, the tasks may run on others. */
  private boolean isOnEachNode(Mount mount, ServiceSpec spec) {
    return isInProject(request, mount) && !mount.getReadonly() && !VolumeNames.hasOptedOut(mount, spec)
        && !VolumeNames.followsHome(mount, spec);
  }

  /** The new homes. Store them before the services, or their first tasks go to any node. */
  public CreateHomesRequest toCreate() {
    CreateHomesRequest.Builder homes = CreateHomesRequest.newBuilder();
    for (PlannedHomes group : plan.getGroupsList()) {
      if (group.getFreshCount() > 0) {
        homes.addGroupsBuilder().addAllNames(group.getNamesList()).setNodeId(group.getNodeId())
            .addAllPreferredNodeIds(group.getPreferredNodeIdsList()).addAllToCreate(group.getToCreateList())
            .addAllUsers(group.getNodeId().isEmpty() ? users(group) : List.of());
      }
    }
    return homes.build();
  }

  private List<ServiceSpec> users(PlannedHomes group) {
    return services.stream().filter(spec -> group.getUsersList().contains(spec.getAnnotations().getName())).toList();
  }

  /** For a dry run: a line for each new home. If services change, also one for each other mount with data. */
  public List<String> plannedLines(boolean changesServices) {
    List<String> lines = new ArrayList<>();
    plan.getGroupsList().forEach(group -> group.getNamesList().stream()
        .filter(name -> group.getFreshList().contains(name) || (changesServices && isUsable(name)))
        .forEach(name -> lines.add("Would keep " + place(name, group.getNodeName(), group))));
    if (changesServices) {
      plan.getUnpinnedList().forEach(line -> lines.add("Would not pin " + line));
    }
    return lines;
  }

  public List<String> keptLines(CreateHomesResponse created) {
    return plan.getGroupsList().stream().flatMap(group -> group.getNamesList().stream().filter(this::isUsable)
        .map(name -> "Keeping " + place(name, created.getNodesOrDefault(name, group.getNodeName()), group))).toList();
  }

  private boolean isUsable(String name) {
    return !plan.getUnusableList().contains(name);
  }

  private static String place(String name, String node, PlannedHomes group) {
    String undecided = group.getUsersCount() > 1 ? "one node that suits its services" : "the node of its first task";
    return VolumeNames.describe(name) + " on " + (node.isEmpty() ? undecided : node);
  }
}
