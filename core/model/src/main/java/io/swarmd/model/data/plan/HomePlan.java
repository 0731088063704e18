package io.swarmd.model.data.plan;

import io.swarmd.api.Driver;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.HostPath;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.PlanHomesRequest;
import io.swarmd.api.v1.PlanHomesResponse;
import io.swarmd.api.v1.PlannedHomes;
import io.swarmd.api.v1.UnaskedNode;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeUser;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.data.Database;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeText;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.service.Stack;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the homes that a deploy creates, with errors and warnings (docs/reference/orchestration/homes.md, 24.6). Changes nothing.
 */
public final class HomePlan {
  private final PlanHomesRequest request;
  private final Map<String, ServiceSpec> wanted = new LinkedHashMap<>();
  private final Map<String, Service> stored;
  private final Function<ListLocalVolumesRequest.Builder, ListLocalVolumesResponse> list;
  private final ListLocalVolumesResponse response;
  private final Map<String, Node> nodes;
  private final Map<String, LocalVolume> volumes;
  private final HostDirectories directories;
  /** Why a name gets no home. */
  private final Map<String, String> reasons = new HashMap<>();
  private final List<PlannedHomes> groups = new ArrayList<>();
  private final Set<String> errors = new LinkedHashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();

  private HomePlan(PlanHomesRequest request, Map<String, Service> stored, Collection<Node> nodes,
      Function<ListLocalVolumesRequest.Builder, ListLocalVolumesResponse> list) {
    this.request = request;
    request.getServicesList().forEach(spec -> wanted.put(name(spec), spec));
    this.stored = stored;
    this.list = list;
    List<String> names = Stream.concat(request.getNamesList().stream(), HostDirectories.toQuery(request).stream()).toList();
    this.response = names.isEmpty() ? ListLocalVolumesResponse.getDefaultInstance()
        : list.apply(ListLocalVolumesRequest.newBuilder().addAllNames(names));
    this.nodes = nodes.stream().collect(Collectors.toMap(Node::getId, node -> node));
    this.volumes = response.getVolumesList().stream().collect(Collectors.toMap(LocalVolume::getName, volume -> volume));
    this.directories = new HostDirectories(request, volumes, this.nodes);
  }

  /**
   * Computes the plan.
   *
   * @param stored the services of the stack, by name
   * @param list lists volumes as the caller sees them
   */
  public static PlanHomesResponse of(PlanHomesRequest request, Map<String, Service> stored, Collection<Node> nodes,
      Function<ListLocalVolumesRequest.Builder, ListLocalVolumesResponse> list) {
    return new HomePlan(request, stored, nodes, list).plan();
  }

  private PlanHomesResponse plan() {
    PlanHomesResponse.Builder plan = PlanHomesResponse.newBuilder();
    response.getVolumesList().forEach(this::checkCopies);
    response.getVolumesList().stream().filter(this::isUnusable).forEach(volume -> {
      (getsNewUser(volume) ? errors : warnings).add(volume.getProblem());
      plan.addUnusable(volume.getName());
    });
    VolumeNames.groups(wanted.values(), this::mayHaveHome).forEach(names -> decide(names.stream().map(volumes::get).toList()));
    Set<String> pinned = Stream.concat(groups.stream().flatMap(group -> group.getNamesList().stream()),
        volumes.values().stream().filter(LocalVolume::getHasHome).map(LocalVolume::getName)).collect(Collectors.toSet());
    directories.missing(pinned).forEach(warnings::add);
    plan.addAllUnpinned(UnpinnedMounts.of(request.getServicesList(), pinned, reasons));
    plan.addAllGroups(groups).addAllErrors(errors).addAllWarnings(warnings);
    StackLeftovers leftovers = new StackLeftovers(request, stored, plan);
    leftovers.checkServices();
    if (groups.stream().anyMatch(group -> group.getFreshCount() > 0)) {
      list.apply(ListLocalVolumesRequest.newBuilder().setStoredOnly(true)).getVolumesList().forEach(leftovers::checkVolume);
    }
    return plan.build();
  }

  /** Directories of the project are created again after a user has deleted them. */
  private boolean isUnusable(LocalVolume volume) {
    return !volume.getProblem().isEmpty() && (!VolumeNames.isDirectory(volume.getName())
        || (directories.contains(volume) && !directories.isCreatedByLabel(volume)));
  }

  private boolean getsNewUser(LocalVolume volume) {
    Predicate<ServiceSpec> uses = spec -> VolumeWriter.isActive(spec) && VolumeNames.of(spec).contains(volume.getName());
    return wanted.values().stream().filter(uses).anyMatch(spec -> storedSpec(spec).filter(uses).isEmpty());
  }

  /** Measuring is slow, so it is done only for a message. */
  private Optional<LocalVolume> measured(String name) {
    return list.apply(ListLocalVolumesRequest.newBuilder().addNames(name).setMeasure(true)).getVolumesList().stream().findFirst();
  }

  private static String name(ServiceSpec spec) {
    return spec.getAnnotations().getName();
  }

  private static String label(LocalVolume volume) {
    return VolumeNames.describe(volume.getName());
  }

  private String nodeName(String id) {
    return NodeName.of(Optional.ofNullable(nodes.get(id)), response.getVolumesList().stream()
        .filter(volume -> volume.getNodeId().equals(id)).map(LocalVolume::getNodeName).findFirst().orElse(id));
  }

  static Stream<Mount> mountsOf(ServiceSpec spec, LocalVolume volume) {
    return spec.getTask().getContainer().getMountsList().stream()
        .filter(mount -> VolumeNames.mounted(mount, spec).contains(volume.getName()));
  }

  private Optional<ServiceSpec> storedSpec(ServiceSpec spec) {
    return Optional.ofNullable(stored.get(name(spec))).map(Service::getSpec);
  }

  private void checkCopies(LocalVolume volume) {
    List<ServiceSpec> writers = wanted.values().stream()
        .filter(spec -> mountsOf(spec, volume).anyMatch(mount -> !mount.getReadonly())).toList();
    boolean begins = writers.stream().anyMatch(spec -> storedSpec(spec).filter(old -> mountsOf(old, volume).findAny().isPresent())
        .isEmpty());
    Optional<Driver> driver = wanted.values().stream().flatMap(spec -> mountsOf(spec, volume)).map(Mount::getVolumeOptions)
        .filter(options -> options.containsLabels(Stack.LABEL)).map(Mount.VolumeOptions::getDriverConfig).findFirst();
    for (VolumeCopy copy : volume.getCopiesList()) {
      // A copy on a node other than the home gets no task.
      if (!volume.getNodeId().isEmpty() && !volume.getNodeId().equals(copy.getNodeId())) {
        continue;
      }
      if (copy.getContainersCount() > 0 && !writers.isEmpty() && !mayShare(volume, copy, writers)) {
        (begins ? errors : warnings).add(label(volume) + " is in use on " + copy.getNodeName() + " by the container "
            + String.join(", ", copy.getContainersList()) + ", and a task would write to it too: "
            + (copy.getComposeProject().isEmpty() ? "stop that first"
                : "first run \"docker compose down\" there, for the project " + copy.getComposeProject()));
      }
      if (driver.filter(requested -> differs(requested, copy)).isPresent()) {
        errors.add(copy.getNodeName() + " has " + label(volume) + " with a different driver or options, which would override "
            + "those in the file: rename the volume, or remove it from that node");
      }
    }
  }

  /** Unrelated applications often share a host directory, such as one with downloads. */
  private boolean mayShare(LocalVolume volume, VolumeCopy copy, List<ServiceSpec> writers) {
    return directories.contains(volume) && !copy.getComposeProject().equals(request.getStack()) && writers.stream()
        .noneMatch(spec -> mountsOf(spec, volume).anyMatch(new Database(spec)::mayHaveFilesIn));
  }

  /** Options count only where a device is named: a node that gets a copy may add some of its own. */
  private static boolean differs(Driver requested, VolumeCopy copy) {
    boolean local = requested.getName().isEmpty() || requested.getName().equals("local");
    return local != copy.getDriver().equals("local") || !requested.getOptionsMap().equals(copy.getOptionsMap())
        && (!local || requested.containsOptions("device") || copy.containsOptions("device"));
  }

  private boolean mayHaveHome(String name) {
    LocalVolume volume = volumes.get(name);
    if (volume == null || volume.getHasHome()) {
      return volume != null;
    }
    if (volume.getPerNode() || isPerReplica(volume)) {
      reasons.put(name, "each replica has its own");
      return false;
    }
    if (directories.contains(volume)) {
      if (!directories.isWritten(volume)) {
        return volume.getOwned() && directories.writtenNear(volume).anyMatch(this::mayHaveHome)
            && directories.exemption(volume).isEmpty();
      }
      directories.exemption(volume).ifPresent(reason -> reasons.put(name, reason));
      if (reasons.containsKey(name)) {
        return false;
      }
    }
    Optional<ServiceSpec> spread = wanted.values().stream().filter(spec -> isSpread(spec)
        && mountsOf(spec, volume).anyMatch(mount -> VolumeNames.followsHome(mount, spec) && !VolumeNames.isPerSlot(mount)))
        .findFirst();
    spread.ifPresent(spec -> warnings.add(label(volume) + " gets no home, as the replicas of " + name(spec)
        + " need several nodes: each node has its own data"));
    return spread.isEmpty() && volume.getOwned()
        && volume.getCopiesList().stream().allMatch(copy -> VolumeNames.isLocal(copy.getDriver(), copy.getOptionsMap()));
  }

  private boolean isPerReplica(LocalVolume volume) {
    return wanted.values().stream()
        .anyMatch(spec -> mountsOf(spec, volume).anyMatch(mount -> VolumeNames.isPerReplica(mount, spec)));
  }

  private static boolean isSpread(ServiceSpec spec) {
    long most = spec.getTask().getPlacement().getMaxReplicas();
    return most > 0 && most < spec.getReplicated().getReplicas();
  }

  private boolean mountsNothingNew(ServiceSpec spec) {
    return storedSpec(spec).filter(old -> VolumeNames.of(old).containsAll(VolumeNames.of(spec))).isPresent() && !joinsGroup(spec);
  }

  private boolean joinsGroup(ServiceSpec spec) {
    Optional<String> group = PlacementGroup.key(spec.getAnnotations());
    return group.isPresent() && !group.equals(storedSpec(spec).flatMap(old -> PlacementGroup.key(old.getAnnotations())));
  }

  private static List<String> constraints(ServiceSpec spec) {
    return spec.getTask().getPlacement().getConstraintsList();
  }

  private static boolean allows(ServiceSpec spec, Node node) {
    return Constraint.allMatch(Constraint.parseOrNone(constraints(spec)), node);
  }

  static boolean allAllow(List<ServiceSpec> users, Node node) {
    return users.stream().allMatch(spec -> allows(spec, node));
  }

  /** Whether a service that stays already uses it without a home. It may rely on having one on each node. */
  private boolean isUsedWithoutHome(LocalVolume volume) {
    return !volume.getHasHome() && !directories.isOnNoNode(volume) && volume.getUsersList().stream()
        .map(VolumeUser::getServiceName)
        .anyMatch(user -> wanted.containsKey(user) || !stored.containsKey(user));
  }

  private static List<String> usedOn(LocalVolume volume) {
    return volume.getUsersList().stream().flatMap(user -> user.getNodeIdsList().stream()).distinct().toList();
  }

  private static boolean isOnSeveralNodes(LocalVolume volume) {
    Stream<String> withFiles = VolumeNames.isDirectory(volume.getName())
        ? volume.getPathsList().stream().filter(path -> path.getState() == HostPath.State.CONTENT).map(HostPath::getNodeId)
        : volume.getCopiesList().stream().filter(copy -> !copy.getEmpty()).map(VolumeCopy::getNodeId);
    return !usedOn(volume).isEmpty() && Stream.concat(usedOn(volume).stream(), withFiles).distinct().count() > 1;
  }

  private void decide(List<LocalVolume> group) {
    List<String> names = group.stream().map(LocalVolume::getName).toList();
    List<ServiceSpec> users =
        PlacementGroup.withPeers(wanted.values(), spec -> !Collections.disjoint(VolumeNames.of(spec), names));
    if (group.stream().filter(this::isUsedWithoutHome).anyMatch(HomePlan::isOnSeveralNodes)) {
      // The leader gives each running task a home of its own. A common one would choose among the copies.
      group.forEach(volume -> reasons.put(volume.getName(), "several nodes have it"));
      return;
    }
    Map<String, LocalVolume> places = new LinkedHashMap<>();
    group.stream().filter(volume -> !volume.getNodeId().isEmpty()).forEach(volume -> {
      places.putIfAbsent(volume.getNodeId(), volume);
      checkHome(volume);
    });
    Set<String> homes = Set.copyOf(places.keySet());
    // A home without a node lets services start anywhere, possibly on request. Once they are removed it is meaningless.
    group.stream().filter(volume -> !volume.getHasHome() || volume.getNodeId().isEmpty() && volume.getUsersCount() == 0)
        .forEach(volume -> find(volume, users, homes).ifPresent(node -> places.putIfAbsent(node, volume)));
    if (places.size() > 1) {
      // A move may be in progress. It must not block a deploy that mounts nothing new.
      boolean isNew = !group.stream().allMatch(LocalVolume::getHasHome) || !users.stream().allMatch(this::mountsNothingNew);
      (isNew ? errors : warnings).add(String.join(" and ", users.stream().map(HomePlan::name).toList()) + " would need "
          + places.entrySet().stream()
              .map(place -> label(place.getValue()) + " on " + nodeName(place.getKey())).collect(Collectors.joining(" and "))
          + ": move the data to one node with \"swarmctl node drain --move-data --to NODE\", or copy it manually and run "
          + "\"swarmctl volume home NAME NODE\"");
      return;
    }
    String nodeId = places.keySet().stream().findFirst().orElse("");
    if (nodeId.isEmpty()) {
      checkCommonNode(group.getFirst(), users);
    } else {
      users.stream().filter(spec -> homes.isEmpty() || !mountsNothingNew(spec)
              || !constraints(storedSpec(spec).orElseThrow()).equals(constraints(spec)))
          .forEach(spec -> checkConstraints(spec, places.get(nodeId), nodeId));
    }
    PlannedHomes.Builder planned = PlannedHomes.newBuilder().addAllUsers(users.stream().map(HomePlan::name).toList())
        .setNodeId(nodeId).setNodeName(nodeId.isEmpty() ? "" : nodeName(nodeId));
    if (nodeId.isEmpty()) {
      planned.addAllPreferredNodeIds(directories.bestPrepared(users));
      planned.setNodeName(planned.getPreferredNodeIdsList().stream().map(this::nodeName).collect(Collectors.joining(" or ")));
    }
    group.stream().filter(volume -> volume.getOwned() && !mayBeElsewhere(volume, users, nodeId)).forEach(volume -> {
      planned.addNames(volume.getName());
      if (directories.contains(volume) && !volume.getHasHome() && volume.getPathsList().stream()
          .noneMatch(path -> path.getNodeId().equals(nodeId) && path.getState() == HostPath.State.CONTENT)) {
        planned.addToCreate(volume.getName());
      }
      if (volume.getNodeId().isEmpty() && (!volume.getHasHome() || !nodeId.isEmpty() || users.size() > 1)) {
        planned.addFresh(volume.getName());
      }
    });
    groups.add(planned.build());
  }

  /** Without a home nothing creates the directory, so its tasks fail until they reach a node that has it. */
  private boolean mayBeElsewhere(LocalVolume volume, List<ServiceSpec> users, String nodeId) {
    return nodeId.isEmpty() && !volume.getHasHome() && directories.contains(volume)
        && !directories.unknownOn(volume, users).isEmpty();
  }

  private void checkHome(LocalVolume volume) {
    Optional<Node> node = Optional.ofNullable(nodes.get(volume.getNodeId()));
    if (NodeFitness.losesTasks(node)) {
      warnings.add("tasks with " + label(volume) + " wait for " + volume.getNodeName() + ", which "
          + (node.isEmpty() ? "was removed" : NodeFitness.down(node.get()) ? "is down" : "is drained")
          + ": \"swarmctl volume home\" chooses another node, and \"swarmctl volume forget\" lets them start without the data");
    } else if (volume.getUsersCount() == 0 && volume.getCopiesCount() > 0 && !VolumeNames.isDirectory(volume.getName())
        && volume.getCopiesList().stream().noneMatch(copy -> copy.getNodeId().equals(volume.getNodeId()))
        && response.getUnaskedList().stream().noneMatch(unasked -> unasked.getNodeId().equals(volume.getNodeId()))) {
      errors.add(label(volume) + " is not on its home " + volume.getNodeName() + ", but on " + copies(volume) + ": "
          + chooseHomeHint(volume) + ", or delete it with \"swarmctl volume rm " + volume.getName() + "\"");
    } else if (volume.getUsersCount() == 0 && volume.getCopiesCount() > 1) {
      // Compose may have run the project on another machine since the stack was removed.
      measured(volume.getName()).filter(HomePlan::hasNewerCopy).ifPresent(sized -> warnings.add(label(volume)
          + " has its home on " + volume.getNodeName() + ", but another copy is newer. It is on " + VolumeText.copies(sized)
          + ": to use that, stop its services and " + chooseHomeHint(volume)));
    }
  }

  private static boolean hasNewerCopy(LocalVolume volume) {
    return volume.getCopiesList().stream().filter(copy -> copy.getMeasured() && copy.getNodeId().equals(volume.getNodeId()))
        .anyMatch(home -> volume.getCopiesList().stream()
            .anyMatch(other -> other.getSize() > 0 && other.getChangedSeconds() > home.getChangedSeconds()));
  }

  private String copies(LocalVolume volume) {
    return VolumeText.copies(measured(volume.getName()).orElse(volume));
  }

  private static String optOutHint(LocalVolume volume) {
    return VolumeNames.isDirectory(volume.getName()) ? "list its target in the service label " + VolumeNames.UNPINNED
        : "give the volume the label " + VolumeNames.LABEL + "=false";
  }

  private static String chooseHomeHint(LocalVolume volume) {
    return "choose a node with \"swarmctl volume home " + volume.getName() + " NODE\"";
  }

  /**
   * The node that has the data of a volume without a home; empty if there is no data yet.
   *
   * @param homes the nodes of the other volumes in its group
   */
  private Optional<String> find(LocalVolume volume, List<ServiceSpec> users, Set<String> homes) {
    List<String> used = directories.isOnNoNode(volume) ? List.of() : usedOn(volume);
    if (!used.isEmpty()) {
      return Optional.of(used.getFirst());
    }
    Optional<LocalVolume> directory =
        directories.backing(volume).filter(_ -> directories.contains(volume) || volume.getCopiesCount() == 0);
    if (directory.isPresent()) {
      return directories.contains(volume) && !directories.isWritten(volume) ? Optional.empty()
          : findFiles(volume, directory.get(), users, homes);
    }
    if (VolumeNames.isDirectory(volume.getName())) {
      return localNode(volume, users);
    }
    List<String> found = volume.getCopiesList().stream().map(VolumeCopy::getNodeId).toList();
    if (found.stream().anyMatch(homes::contains)) {
      return Optional.empty();
    }
    if (found.size() > 1) {
      errors.add(label(volume) + " is on " + copies(volume) + ": " + chooseHomeHint(volume));
      return Optional.empty();
    }
    response.getUnaskedList().stream().filter(node -> homes.isEmpty() && nodes.containsKey(node.getNodeId())
        && allAllow(users, nodes.get(node.getNodeId()))).forEach(node -> reportUnknown(volume, node));
    return found.stream().findFirst();
  }

  /** Like {@link #find}, for a host directory, or a new volume that binds one. */
  private Optional<String> findFiles(LocalVolume volume, LocalVolume directory, List<ServiceSpec> users, Set<String> homes) {
    if (directory.getPathsList().stream()
        .anyMatch(path -> homes.contains(path.getNodeId()) && path.getState() == HostPath.State.CONTENT)) {
      return Optional.empty();
    }
    List<String> found = directories.withContent(directory, users);
    if (found.size() > 1) {
      errors.add(label(directory) + " is on " + copies(directory) + ": " + chooseHomeHint(volume) + ". If any copy will do, "
          + optOutHint(volume));
      return Optional.empty();
    }
    for (String nodeId : homes.isEmpty() ? directories.unknownOn(directory, users) : List.<String>of()) {
      reasons.put(volume.getName(), "a node that may have it cannot be queried");
      reportUnknown(volume, response.getUnaskedList().stream().filter(node -> node.getNodeId().equals(nodeId)).findFirst()
          .orElse(UnaskedNode.newBuilder().setNodeName(nodeName(nodeId))
              .setReason("its swarmd is too old, or cannot read the path").build()));
    }
    return found.stream().findFirst();
  }

  private void reportUnknown(LocalVolume volume, UnaskedNode node) {
    String unknown = node.getNodeName() + " may have " + label(volume) + ", but cannot be queried (" + node.getReason() + ")";
    if (node.getAway()) {
      errors.add(unknown + ": start or remove that node, or " + chooseHomeHint(volume));
    } else {
      warnings.add(unknown + (directories.contains(volume) ? ": " : ": if the data is there, stop the services and ")
          + chooseHomeHint(volume));
    }
  }

  /** A directory next to the Compose file is on this machine. If no task can run here, the user has put it on their nodes. */
  private Optional<String> localNode(LocalVolume directory, List<ServiceSpec> users) {
    Optional<Node> own = Optional.ofNullable(nodes.get(response.getNodeId())).filter(node -> request.getOnManager()
        && allAllow(users, node) && !NodeFitness.drained(node) && !NetworkCarrier.runsProcesses(node.getDescription()));
    if (own.isEmpty()) {
      warnings.add(label(directory)
          + " is mounted from the node that runs the tasks, which cannot be this machine: make sure its files exist there");
    }
    return own.map(Node::getId);
  }

  private void checkConstraints(ServiceSpec spec, LocalVolume volume, String nodeId) {
    if (nodes.containsKey(nodeId) && !allows(spec, nodes.get(nodeId))) {
      boolean others = volume.getCopiesList().stream().anyMatch(copy -> !copy.getNodeId().equals(nodeId));
      errors.add("the constraints of " + name(spec) + " rule out " + nodeName(nodeId) + ", which has its " + label(volume)
          + ": change them, or stop its services and " + chooseHomeHint(volume) + (others ? ". It is on " + copies(volume) : ""));
    }
  }

  private void checkCommonNode(LocalVolume volume, List<ServiceSpec> users) {
    if (users.stream().allMatch(spec -> nodes.values().stream().anyMatch(node -> allows(spec, node)))
        && nodes.values().stream().noneMatch(node -> allAllow(users, node))) {
      errors.add(String.join(" and ", users.stream().map(HomePlan::name).toList()) + " share " + label(volume)
          + ", and no node meets the constraints of all: change them, or " + optOutHint(volume)
          + ", so that each node has its own");
    }
  }
}
