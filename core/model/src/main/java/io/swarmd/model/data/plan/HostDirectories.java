package io.swarmd.model.data.plan;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.HostPath;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.PlanHomesRequest;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.SharedPaths;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.service.Stack;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The paths outside its project that a stack mounts, and what the nodes have there
 * (docs/reference/orchestration/host-directories.md). Pure.
 */
final class HostDirectories {

  private final PlanHomesRequest request;
  private final Map<String, LocalVolume> volumes;
  private final Map<String, Node> nodes;
  private final Set<String> names;
  private final Set<String> written;

  /** Takes the manager's response for the request's names and for {@link #toQuery}. */
  HostDirectories(PlanHomesRequest request, Map<String, LocalVolume> volumes, Map<String, Node> nodes) {
    this.request = request;
    this.volumes = volumes;
    this.nodes = nodes;
    this.names = new LinkedHashSet<>(toQuery(request));
    this.written = request.getServicesList().stream().flatMap(spec -> VolumeWriter.mounts(spec).stream()
            .filter(mount -> VolumeNames.holdsData(mount, spec)).flatMap(mount -> VolumeNames.mounted(mount, spec).stream()))
        .collect(Collectors.toSet());
  }

  /** Includes read-only paths and the directories of bound volumes, because a home without them would run no task. */
  static List<String> toQuery(PlanHomesRequest request) {
    return !request.getHostDirectories() ? List.of() : request.getServicesList().stream().flatMap(HostDirectories::neededBy)
        .filter(name -> !request.getNamesList().contains(name)).distinct().toList();
  }

  private static Stream<String> neededBy(ServiceSpec spec) {
    return VolumeWriter.mounts(spec).stream().filter(mount -> VolumeNames.followsHome(mount, spec))
        .flatMap(mount -> Stream.concat(VolumeNames.mounted(mount, spec).stream(), boundBy(mount, spec).stream()))
        .filter(name -> VolumeNames.isDirectory(name) && VolumeNames.isValid(name))
        .filter(name -> !HostPaths.isSystem(VolumeNames.source(name)));
  }

  private static Optional<String> boundBy(Mount mount, ServiceSpec spec) {
    return VolumeNames.boundDirectory(mount.getVolumeOptions().getDriverConfig().getOptionsMap())
        .map(path -> Stack.of(spec.getAnnotations()) + ":" + path);
  }

  boolean contains(LocalVolume volume) {
    return names.contains(volume.getName());
  }

  boolean isWritten(LocalVolume directory) {
    return written.contains(directory.getName());
  }

  /** The written directories whose files are visible in this one. */
  Stream<String> writtenNear(LocalVolume directory) {
    return written.stream().filter(name -> HostPaths.overlap(name, directory.getName()));
  }

  /** The directory itself, or the one that a volume binds. */
  Optional<LocalVolume> backing(LocalVolume volume) {
    return contains(volume) ? Optional.of(volume) : request.getServicesList().stream()
        .flatMap(spec -> HomePlan.mountsOf(spec, volume).flatMap(mount -> boundBy(mount, spec).stream()))
        .filter(names::contains).findFirst().map(volumes::get);
  }

  private List<ServiceSpec> users(LocalVolume directory) {
    return request.getServicesList().stream().filter(spec -> VolumeNames.of(spec).contains(directory.getName())).toList();
  }

  /** What is at the path on the nodes that can run all these services. */
  private List<HostPath> reachable(LocalVolume directory, List<ServiceSpec> users) {
    return directory.getPathsList().stream()
        .filter(path -> nodes.containsKey(path.getNodeId()) && HomePlan.allAllow(users, nodes.get(path.getNodeId()))).toList();
  }

  /** Why a written directory needs no home; empty if it needs one. */
  Optional<String> exemption(LocalVolume directory) {
    List<ServiceSpec> users = users(directory);
    List<HostPath> paths = reachable(directory, users);
    if (paths.stream().anyMatch(path -> path.getState() == HostPath.State.SPECIAL)) {
      return Optional.of("it is a socket or device");
    }
    if (SharedPaths.isShared(paths)) {
      return Optional.of("the nodes share its file system");
    }
    if (paths.isEmpty() && users.stream().noneMatch(spec -> reachable(directory, List.of(spec)).isEmpty())) {
      return Optional.of("its services are constrained to different nodes");
    }
    boolean isOnSeveral = withContent(directory, users).size() > 1;
    return users.stream().filter(spec -> Sticky.hasSeveralSlots(spec) && (isOnSeveral || asksForSpreading(spec)))
        .filter(spec -> HomePlan.mountsOf(spec, directory).noneMatch(VolumeNames::isPerSlot)).findFirst()
        .map(spec -> "the replicas of " + spec.getAnnotations().getName() + " use that of their node");
  }

  private static boolean asksForSpreading(ServiceSpec spec) {
    return spec.getTask().getPlacement().getPreferencesCount() > 0 || VolumeWriter.hasOneTaskPerNode(spec);
  }

  private static boolean hasContent(HostPath path) {
    return path.getState() == HostPath.State.CONTENT;
  }

  /** One node for each different copy. Unrelated files may have the same path on other nodes, so constraints can choose. */
  List<String> withContent(LocalVolume directory, List<ServiceSpec> users) {
    List<HostPath> allowed = reachable(directory, users);
    boolean mayBeThere = allowed.stream().anyMatch(path -> hasContent(path) || path.getState() == HostPath.State.UNKNOWN);
    List<HostPath> copies = new ArrayList<>();
    for (HostPath path : mayBeThere ? allowed : directory.getPathsList()) {
      if (hasContent(path) && copies.stream().noneMatch(copy -> SharedPaths.areSame(copy, path))) {
        copies.add(path);
      }
    }
    return copies.stream().map(HostPath::getNodeId).toList();
  }

  /** The nodes that may have the directory without having said so. If there is no choice of nodes, that does not matter. */
  List<String> unknownOn(LocalVolume directory, List<ServiceSpec> users) {
    List<HostPath> paths = reachable(directory, users);
    return paths.stream().filter(path -> paths.size() > 1 && path.getState() == HostPath.State.UNKNOWN).map(HostPath::getNodeId)
        .toList();
  }

  boolean isOnNoNode(LocalVolume directory) {
    return contains(directory) && directory.getPathsCount() > 0
        && directory.getPathsList().stream().allMatch(path -> path.getState() == HostPath.State.MISSING);
  }

  /** The nodes that have most of the paths of these services, such as one with a prepared owner. Empty if all are alike. */
  List<String> bestPrepared(List<ServiceSpec> users) {
    Map<String, Integer> scores = new TreeMap<>();
    users.stream().flatMap(HostDirectories::neededBy).distinct().filter(volumes::containsKey)
        .flatMap(name -> reachable(volumes.get(name), users).stream())
        .forEach(path -> scores.merge(path.getNodeId(), score(path), Integer::sum));
    int highest = scores.values().stream().max(Integer::compare).orElse(0);
    List<String> best = scores.keySet().stream().filter(id -> scores.get(id) == highest).toList();
    return best.size() == scores.size() ? List.of() : best;
  }

  private static int score(HostPath path) {
    return (path.getOnNetwork() ? 1 : 0) + switch (path.getState()) {
      case CONTENT, SPECIAL -> 2;
      case EMPTY -> 1;
      case MISSING, UNKNOWN, UNRECOGNIZED -> 0;
    };
  }

  /** Warns of the paths that no node has, and that no task will create. */
  Stream<String> missing(Set<String> pinned) {
    return names.stream().filter(name -> !pinned.contains(name) && volumes.containsKey(name)).map(volumes::get)
        .filter(directory -> isOnNoNode(directory) && !users(directory).isEmpty() && !isCreatedByLabel(directory))
        .map(directory -> "no node has " + VolumeNames.source(directory.getName()) + ", so its tasks cannot start: create it, "
            + "or set the service label " + ContainerSetting.CREATE_HOST_PATH.label() + "=true");
  }

  boolean isCreatedByLabel(LocalVolume directory) {
    return users(directory).stream().anyMatch(spec -> HomePlan.mountsOf(spec, directory).anyMatch(mount -> ContainerSetting
        .CREATE_HOST_PATH.in(spec.getAnnotations()).flatMap(choice -> choice.of(mount.getTarget())).equals(Optional.of("true"))));
  }
}
