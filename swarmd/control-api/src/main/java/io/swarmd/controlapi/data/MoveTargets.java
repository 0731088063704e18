package io.swarmd.controlapi.data;

import io.swarmd.api.Node;
import io.swarmd.api.v1.HostPath;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.SharedPaths;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Refuses a move to a node that has other data in its place. That node would refuse only after the tasks have stopped.
 *
 * @param targets the new node of each volume and directory
 * @param paths as from {@link HomeMoves#hostPaths}
 */
record MoveTargets(Node source, Map<String, Node> targets, Map<String, String> paths) {

  private static final int MAX_NAMED = 10;

  CompletableFuture<Void> requireFree(VolumeNodes nodes) {
    if (targets.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    List<String> moved = targets.keySet().stream().filter(this::isOutermostPath).map(this::pathName).toList();
    List<String> asked = Stream.concat(targets.values().stream(), moved.isEmpty() ? Stream.empty() : Stream.of(source))
        .filter(VolumeChecks::areMadeBy).map(Node::getId).distinct().toList();
    LocalVolumesCall call =
        LocalVolumesCall.newBuilder().addAllNames(targets.keySet()).addAllPaths(moved).setCheckReplaceable(true).build();
    return nodes.query(asked, call).thenAccept(this::check);
  }

  private void check(Map<String, NodeVolumes> responses) {
    List<String> refusals = new ArrayList<>();
    targets.forEach((name, target) -> obstacle(name, NodeName.of(target),
        responses.getOrDefault(source.getId(), NodeVolumes.getDefaultInstance()),
        responses.getOrDefault(target.getId(), NodeVolumes.getDefaultInstance()))
        .ifPresent(why -> refusals.add(HomeMoves.cannotMove(name, why).getStatus().getDescription())));
    if (!refusals.isEmpty()) {
      throw Refusal.failedPrecondition(String.join("\n", refusals.subList(0, Math.min(refusals.size(), MAX_NAMED))));
    }
  }

  /** A directory within another is copied and checked with that one. */
  private boolean isOutermostPath(String name) {
    return paths.containsKey(name) && targets.keySet().stream()
        .noneMatch(other -> other.length() < name.length() && HostPaths.overlap(other, name));
  }

  private String pathName(String name) {
    return VolumeNames.isDirectory(name) ? name : name + ":" + paths.get(name);
  }

  private Optional<String> obstacle(String name, String target, NodeVolumes onSource, NodeVolumes onTarget) {
    if (!VolumeNames.isDirectory(name) && isTaken(name, onTarget)) {
      return Optional.of(target + " has other data under that name. Choose another node with --to, or run "
          + "\"swarmctl volume rm " + name + " --node " + target + "\"");
    }
    if (paths.containsKey(name) && isTaken(pathName(name), onTarget)
        && !SharedPaths.areSame(inspected(name, onSource), inspected(name, onTarget))) {
      return Optional.of(target + " has other files at " + paths.get(name)
          + ". Choose another node with --to, or move them away");
    }
    return Optional.empty();
  }

  private static boolean isTaken(String name, NodeVolumes response) {
    return response.getVolumesList().stream().anyMatch(copy -> copy.getName().equals(name) && copy.getIrreplaceable());
  }

  private HostPath inspected(String name, NodeVolumes response) {
    return response.getPathsList().stream().filter(path -> path.getName().equals(pathName(name))).findFirst()
        .orElse(HostPath.newBuilder().setState(HostPath.State.UNKNOWN).build());
  }
}
