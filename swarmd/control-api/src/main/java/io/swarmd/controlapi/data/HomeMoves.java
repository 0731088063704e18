package io.swarmd.controlapi.data;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Node;
import io.swarmd.api.ServiceSpec;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.release.Release;
import io.swarmd.store.StoreView;
import io.swarmd.store.data.HomeChoice;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.LinkedHomes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Decides where the volumes of a drained node go (docs/reference/orchestration/homes.md). Pure. */
public final class HomeMoves {

  private HomeMoves() {}

  /**
   * The new node of each home. If one cannot be copied, those linked to it stay too.
   *
   * @param wanted the id of the node that a user chose; else empty
   * @throws StatusRuntimeException if other data cannot move, or if all has to stay
   */
  public static Map<String, Node> plan(Node source, String wanted, StoreView view) {
    HomeChoice choice = new HomeChoice(view);
    Map<String, Node> targets = new TreeMap<>();
    Map<String, String> paths = hostPaths(source, view);
    List<StatusRuntimeException> staying = new ArrayList<>();
    for (LinkedHomes linked : LinkedHomes.on(source.getId(), view)) {
      List<String> leaving = linked.homes().stream().map(Home::name).toList();
      List<ServiceSpec> users = linked.services();
      checkSource(source, leaving);
      Optional<StatusRuntimeException> obstacle = obstacle(leaving, users, source, paths);
      if (obstacle.isPresent()) {
        staying.add(obstacle.get());
        continue;
      }
      Node target = linked.target(choice, node -> wanted.isEmpty() || node.getId().equals(wanted))
          .orElseThrow(() -> cannotMove(leaving.getFirst(), noTarget(wanted, linked)));
      leaving.forEach(name -> targets.put(name, target));
    }
    if (targets.isEmpty() && !staying.isEmpty()) {
      throw staying.getFirst();
    }
    return targets;
  }

  private static String noTarget(String wanted, LinkedHomes linked) {
    String users = linked.services().stream().map(spec -> spec.getAnnotations().getName()).sorted()
        .collect(Collectors.joining(" and "));
    return (wanted.isEmpty() ? "no other node" : "that node is not one that")
        + " is active, has a swarmd that copies volumes, and can " + (users.isEmpty() ? "store it" : "run " + users)
        + (linked.otherNodes().isEmpty() ? "" : " with their other volumes");
  }

  private static void checkSource(Node source, List<String> leaving) {
    if (NodeFitness.down(source) || !Sticky.copies(source)) {
      throw cannotMove(leaving.getFirst(), NodeName.of(source)
          + (NodeFitness.down(source) ? " is down" : " has no swarmd that could send it"));
    }
  }

  /** The path of each directory and mounted bound volume whose home is this node. */
  static Map<String, String> hostPaths(Node node, StoreView view) {
    Map<String, String> paths = new TreeMap<>();
    for (Home home : Homes.on(node.getId(), view)) {
      VolumeNames.hostPath(home.name(), Map.of())
          .or(() -> Homes.usesOf(home, view).stream().flatMap(use -> VolumeNames.hostPath(use.mount()).stream()).findFirst())
          .ifPresent(path -> paths.put(home.name(), path));
    }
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
        .anyMatch(mount -> !SlotVolumes.moves(mount) && VolumeNames.mounted(mount, user).contains(VolumeNames.local(name))));
    return hasOptions ? Optional.of("its driver options bind no directory") : Optional.empty();
  }

  private static Optional<String> pathObstacle(String name, Node source, Map<String, String> paths) {
    if (Release.isTooOld(source)) {
      return Optional.of("its node needs an upgrade of swarmd");
    }
    // Only the directories of one stack are known to contain each other when their tasks are placed.
    return paths.keySet().stream().filter(other -> !HostPaths.overlap(VolumeNames.local(name), VolumeNames.local(other)))
        .filter(other -> HostPaths.overlap(paths.get(name), paths.get(other))).findFirst()
        .map(other -> "it shares files with " + other);
  }

  static StatusRuntimeException cannotMove(String name, String why) {
    return Refusal.failedPrecondition(VolumeNames.describe(name) + " cannot move: " + why);
  }
}
