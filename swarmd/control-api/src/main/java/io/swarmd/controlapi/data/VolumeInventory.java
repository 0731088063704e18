package io.swarmd.controlapi.data;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.v1.HostPath;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.PlanHomesRequest;
import io.swarmd.api.v1.PlanHomesResponse;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.plan.HomePlan;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.service.Stack;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.backup.SafeBackup;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.data.Homes;
import io.swarmd.store.group.ManagerGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists local volumes from the store and from the nodes, and plans homes from that. Members see those of their stacks. Blocks
 * while it waits for nodes.
 *
 * @param backupStatus describes the backups of a volume
 */
public record VolumeInventory(Environment environment, Store store, ManagerGroup managers, VolumeNodes nodes,
    BiFunction<String, StoreView, String> backupStatus) {

  private static final int MAX_PLANNED_SERVICES = 1000;

  /** @param managerId the manager that the client has called, which may have the project's directory */
  public PlanHomesResponse planHomes(PlanHomesRequest request, String managerId, StoreView view, Rights rights) {
    VolumeHomesService.checkNames(request.getNamesList());
    if (request.getServicesCount() > MAX_PLANNED_SERVICES) {
      throw Refusal.invalidArgument("services: more than " + MAX_PLANNED_SERVICES + " in one request");
    }
    return HomePlan.of(request, servicesOf(request.getStack(), view), view.all(Table.NODE), query -> {
      VolumeHomesService.checkNames(query.getNamesList());
      return list(query.build(), view, rights).toBuilder().setNodeId(managerId).build();
    });
  }

  private static Map<String, Service> servicesOf(String stack, StoreView view) {
    return view.byNamePrefix(Table.SERVICE, stack + "_").stream()
        .filter(service -> Stack.of(service.getSpec().getAnnotations()).equals(stack))
        .collect(Collectors.toMap(Table.SERVICE::objectName, service -> service));
  }

  private String ownNodeId() {
    return managers.members().stream().filter(member -> member.raftId() == managers.ownRaftId()).findFirst()
        .map(ManagerGroup.Member::nodeId).orElse("");
  }

  ListLocalVolumesResponse list(ListLocalVolumesRequest request, StoreView view, Rights rights) {
    Predicate<String> visible = name -> rights.seesAll() || rights.owns(VolumeNames.owner(name));
    boolean all = request.getNamesCount() == 0;
    SortedSet<String> names = new TreeSet<>(all ? storedNames(view) : request.getNamesList());
    names.removeIf(visible.negate());
    ListLocalVolumesResponse.Builder response = ListLocalVolumesResponse.newBuilder().setNodeId(ownNodeId());
    Map<String, List<VolumeCopy>> copies = new HashMap<>();
    Map<String, NodeVolumes> answers = new LinkedHashMap<>();
    if (!request.getStoredOnly() && (all || !names.isEmpty())) {
      // Any path can be queried, and which containers use it is private to the host.
      List<String> local = names.stream().map(VolumeNames::local).filter(name -> !name.isEmpty()).distinct().toList();
      List<String> requested = all ? List.of()
          : local.stream().filter(name -> rights.admin() || !VolumeNames.isDirectory(name)).toList();
      LocalVolumesCall call = LocalVolumesCall.newBuilder().addAllNames(requested).setMeasure(request.getMeasure())
          .setCheckReplaceable(request.getCheckReplaceable())
          .addAllPaths(local.stream().filter(name -> VolumeNames.isDirectory(name) && rights.mayMount(name)).toList()).build();
      queryNodes(call, view, response, answers).stream().filter(copy -> all
              ? (visible.test(copy.getName()) || local.contains(copy.getName()))
                  && (copy.hasStamp() || VolumeNames.isLocal(copy.getDriver(), copy.getOptionsMap()))
              : local.contains(copy.getName()))
          .map(copy -> rights.admin() ? copy : copy.toBuilder().clearOptions().build())
          .forEach(copy -> copies.computeIfAbsent(copy.getName(), _ -> new ArrayList<>()).add(copy));
    }
    assignToReplicas(copies, names, view);
    if (all) {
      names.addAll(copies.keySet());
    }
    VolumeUses uses = new VolumeUses(view);
    Predicate<String> responded = nodeId -> !request.getStoredOnly()
        && response.getUnaskedList().stream().noneMatch(node -> node.getNodeId().equals(nodeId));
    for (String name : names) {
      LocalVolume.Builder volume = uses.describe(name).addAllCopies(copies.getOrDefault(name, List.of()))
          .setBackup(backupStatus.apply(name, view)).setOwned(rights.owns(VolumeNames.owner(name)));
      if (VolumeNames.isDirectory(name)) {
        addPaths(volume, answers, view);
      }
      Homes.named(name, view).filter(Home::hasFiles).map(Home::claim).stream()
          .flatMap(claim -> problem(claim, responded.test(claim.getNodeId()), volume.getCopiesList(), view).stream()).findFirst()
          .ifPresent(problem -> volume.setProblem(problem).setState(problem).setMoving(false));
      VolumeRuns.state(name, view)
          .ifPresent(state -> volume.setBackupSummary(VolumeBackup.summary(state, environment.now())));
      if (volume.hasBackupSummary()) {
        SafeBackup.of(name, store.view())
            .ifPresent(backup -> volume.getBackupSummaryBuilder().setSafe(WireTime.timestamp(backup.time())));
      }
      response.addVolumes(volume);
    }
    return response.build();
  }

  /** A copy on the node of a replica's own home is listed under that home. */
  private static void assignToReplicas(Map<String, List<VolumeCopy>> copies, Set<String> names, StoreView view) {
    Set<VolumeCopy> assigned = new HashSet<>();
    for (String name : names) {
      Homes.named(name, view).filter(home -> Replica.in(home.name()).isPresent()).ifPresent(home -> {
        List<VolumeCopy> own = copies.getOrDefault(home.localName(), List.of()).stream()
            .filter(copy -> copy.getNodeId().equals(home.nodeId())).toList();
        copies.put(name, new ArrayList<>(own));
        if (Homes.named(home.localName(), view).isEmpty()) {
          assigned.addAll(own);
        }
      });
    }
    copies.forEach((name, list) -> list.removeIf(copy -> copy.getName().equals(name) && assigned.contains(copy)));
    copies.values().removeIf(List::isEmpty);
  }

  private static void addPaths(LocalVolume.Builder directory, Map<String, NodeVolumes> answers, StoreView view) {
    String name = directory.getName();
    answers.forEach((nodeId, answer) -> directory.addPaths(answer.getPathsList().stream()
        .filter(path -> path.getName().equals(VolumeNames.local(name))).findFirst().orElse(HostPath.getDefaultInstance())
        .toBuilder().setName(name).setNodeId(nodeId)));
    if (Homes.named(name, view).filter(home -> !home.toCreate() && !home.isUnused()).isPresent()
        && directory.getPathsList().stream()
            .anyMatch(path -> path.getNodeId().equals(directory.getNodeId()) && path.getState() == HostPath.State.MISSING)) {
      String problem = directory.getNodeName() + " has lost " + VolumeNames.describe(name) + ": restore it there, or run "
          + "\"swarmctl volume home " + name + " " + directory.getNodeName() + "\" to start with an empty one";
      directory.setProblem(problem).setState(problem);
    }
  }

  private static Optional<String> problem(VolumeClaim home, boolean homeResponded, List<VolumeCopy> copies, StoreView view) {
    if (view.get(Table.NODE, home.getNodeId()).filter(VolumeChecks::areMadeBy).filter(node -> !NodeFitness.down(node))
        .isEmpty()) {
      return Optional.empty();
    }
    Optional<VolumeCopy> own = copies.stream().filter(copy -> copy.getNodeId().equals(home.getNodeId())).findFirst();
    // Nodes list only the directories that have files.
    boolean isKnown = homeResponded && (own.isPresent() || !VolumeNames.isDirectory(home.getName()));
    return isKnown ? VolumeChecks.problem(home, own) : VolumeChecks.obstacle(home);
  }

  private static List<String> storedNames(StoreView view) {
    return Stream.concat(Homes.all(view).stream().map(Home::name), view.all(Table.SERVICE).stream()
        .flatMap(service -> Homes.namesOf(service, view).stream()).filter(name -> !VolumeNames.isDirectory(name))).toList();
  }

  /** Returns the volumes of all nodes, adds unresponsive nodes to the response, and puts each node into the map. */
  private List<VolumeCopy> queryNodes(LocalVolumesCall call, StoreView view, ListLocalVolumesResponse.Builder response,
      Map<String, NodeVolumes> byNode) {
    List<Node> engines = VolumeNodes.withEngines(view);
    Map<String, NodeVolumes> answers = nodes.query(
        engines.stream().filter(node -> VolumeNodes.skipReason(node).isEmpty()).map(Node::getId).toList(), call).join();
    List<VolumeCopy> copies = new ArrayList<>();
    for (Node node : engines) {
      NodeVolumes answer = answers.getOrDefault(node.getId(), NodeVolumes.getDefaultInstance());
      byNode.put(node.getId(), answer);
      VolumeNodes.skipReason(node).ifPresent(response::addUnasked);
      if (!answer.getError().isEmpty()) {
        response.addUnasked(VolumeNodes.skipped(node, answer.getError(), true));
      }
      answer.getVolumesList().forEach(
          copy -> copies.add(copy.toBuilder().setNodeId(node.getId()).setNodeName(NodeName.of(node)).build()));
    }
    return copies;
  }
}
