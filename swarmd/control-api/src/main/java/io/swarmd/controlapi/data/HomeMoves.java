package io.swarmd.controlapi.data;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.release.Release;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.HomeChoice;
import io.swarmd.store.data.Homes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Decides where the volumes of a drained node go (docs/reference/orchestration/sticky-slots-and-volume-homes.md, 24.9). Pure. */
public final class HomeMoves {

  private HomeMoves() {}

  /**
   * The new node of each volume that a service mounts. If one cannot be copied, the others of its services stay too.
   *
   * @param wanted the id of the node that a user chose; else empty
   * @throws StatusRuntimeException if another volume cannot move, or if all have to stay
   */
  public static Map<String, Node> plan(Node source, String wanted, StoreView view) {
    Map<String, Home> homes = Homes.all(view).stream().filter(home -> !home.isForgotten())
        .collect(Collectors.toMap(Home::name, home -> home));
    List<ServiceSpec> specs = view.all(Table.SERVICE).stream().map(Service::getSpec).toList();
    HomeChoice choice = new HomeChoice(view);
    Map<String, Node> targets = new TreeMap<>();
    Map<String, String> paths = hostPaths(source, view);
    List<StatusRuntimeException> staying = new ArrayList<>();
    for (SortedSet<String> group : VolumeNames.groups(specs, homes::containsKey)) {
      List<String> leaving = group.stream().filter(name -> homes.get(name).nodeId().equals(source.getId())).toList();
      if (leaving.isEmpty()) {
        continue;
      }
      List<ServiceSpec> users = PlacementGroup.withPeers(specs, spec -> !Collections.disjoint(VolumeNames.of(spec), group));
      checkSource(source, leaving);
      Optional<StatusRuntimeException> obstacle = obstacle(leaving, users, source, paths);
      if (obstacle.isPresent()) {
        staying.add(obstacle.get());
        continue;
      }
      // An earlier move may have moved some of them already, or be in progress.
      Set<String> others = group.stream().map(name -> homes.get(name).nodeId()).filter(id -> !id.equals(source.getId()))
          .collect(Collectors.toSet());
      Predicate<Node> allowed = node -> !node.getId().equals(source.getId()) && Sticky.copies(node)
          && (wanted.isEmpty() || node.getId().equals(wanted))
          && others.stream().allMatch(node.getId()::equals);
      String before = homes.get(leaving.getFirst()).movesTo();
      Node target = choice.of(users, allowed.and(node -> node.getId().equals(before))).or(() -> choice.of(users, allowed))
          .orElseThrow(() -> cannotMove(leaving.getFirst(), (wanted.isEmpty() ? "no other node" : "that node is not one that")
              + " is active, has a swarmd that copies volumes, and can run " + users.stream()
              .map(spec -> spec.getAnnotations().getName()).sorted().collect(Collectors.joining(" and "))
              + (others.isEmpty() ? "" : " with their other volumes")));
      leaving.forEach(name -> targets.put(name, target));
    }
    if (targets.isEmpty() && !staying.isEmpty()) {
      throw staying.getFirst();
    }
    return targets;
  }

  private static void checkSource(Node source, List<String> leaving) {
    if (NodeFitness.down(source) || !Sticky.copies(source)) {
      throw cannotMove(leaving.getFirst(), NodeName.of(source)
          + (NodeFitness.down(source) ? " is down" : " has no swarmd that could send it"));
    }
  }

  /** The path of each mounted directory and bound volume whose home is this node. */
  static Map<String, String> hostPaths(Node node, StoreView view) {
    Map<String, String> paths = new TreeMap<>();
    for (Service service : view.all(Table.SERVICE)) {
      for (Mount mount : service.getSpec().getTask().getContainer().getMountsList()) {
        VolumeNames.hostPath(mount).ifPresent(path -> VolumeNames.mounted(mount, service.getSpec())
            .forEach(name -> paths.put(name, VolumeNames.isDirectory(name) ? VolumeNames.source(name) : path)));
      }
    }
    paths.keySet().removeIf(name -> Homes.named(name, view).filter(home -> home.nodeId().equals(node.getId())).isEmpty());
    return paths;
  }

  private static Optional<StatusRuntimeException> obstacle(List<String> leaving, List<ServiceSpec> users, Node source,
      Map<String, String> paths) {
    for (String name : leaving) {
      Optional<String> reason = paths.containsKey(name) ? pathObstacle(name, source, paths) : optionObstacle(name, users);
      if (reason.isPresent()) {
        return Optional.of(cannotMove(name, reason.get()
            + ". Stop its services, copy it yourself, and run \"swarmctl volume home " + name + " NODE\""));
      }
    }
    return Optional.empty();
  }

  private static Optional<String> optionObstacle(String name, List<ServiceSpec> users) {
    boolean hasOptions = users.stream().anyMatch(user -> user.getTask().getContainer().getMountsList().stream()
        .anyMatch(mount -> !SlotVolumes.moves(mount) && VolumeNames.mounted(mount, user).contains(name)));
    return hasOptions ? Optional.of("its driver options bind no directory") : Optional.empty();
  }

  private static Optional<String> pathObstacle(String name, Node source, Map<String, String> paths) {
    if (Release.isTooOld(source)) {
      return Optional.of("its node needs an upgrade of swarmd");
    }
    // Only the directories of one stack are known to contain each other when their tasks are placed.
    return paths.keySet().stream().filter(other -> !other.equals(name) && !HostPaths.overlap(name, other))
        .filter(other -> HostPaths.overlap(paths.get(name), paths.get(other))).findFirst()
        .map(other -> "it shares files with " + other);
  }

  static StatusRuntimeException cannotMove(String name, String why) {
    return Refusal.failedPrecondition(VolumeNames.describe(name) + " cannot move: " + why);
  }
}
