package io.swarmd.leader.data;

import io.swarmd.api.v1.HostPath;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.model.data.SharedPaths;
import io.swarmd.model.data.VolumeNames;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the nodes have under one name. Pure.
 *
 * @param responses by node id; none for a node that was not asked
 */
record FoundCopies(String name, Map<String, NodeVolumes> responses) {

  static LocalVolumesCall question(List<String> names) {
    return LocalVolumesCall.newBuilder().addAllNames(names).addAllPaths(names.stream().filter(VolumeNames::isDirectory).toList())
        .build();
  }

  private List<HostPath> paths() {
    return responses.entrySet().stream().flatMap(response -> response.getValue().getPathsList().stream()
            .filter(path -> path.getName().equals(name) && path.getState() != HostPath.State.UNKNOWN)
            .map(path -> path.toBuilder().setNodeId(response.getKey()).build()))
        .sorted(Comparator.comparing(HostPath::getNodeId)).toList();
  }

  private Stream<VolumeCopy> copies() {
    return responses.entrySet().stream().flatMap(response -> response.getValue().getVolumesList().stream()
        .filter(copy -> copy.getName().equals(name)).map(copy -> copy.toBuilder().setNodeId(response.getKey()).build()));
  }

  boolean isUnknownOn(String nodeId) {
    return VolumeNames.isDirectory(name) ? paths().stream().noneMatch(path -> path.getNodeId().equals(nodeId))
        : !responses.containsKey(nodeId) || !responses.get(nodeId).getError().isEmpty();
  }

  /** Whether it is no data of one node: a socket, a volume of another driver, or a directory that these nodes all see. */
  boolean isShared(Predicate<String> nodeIds) {
    if (!VolumeNames.isDirectory(name)) {
      return copies().anyMatch(copy -> !VolumeNames.isLocal(copy.getDriver(), copy.getOptionsMap()));
    }
    List<HostPath> paths = paths().stream().filter(path -> nodeIds.test(path.getNodeId())).toList();
    return paths.stream().anyMatch(path -> path.getState() == HostPath.State.SPECIAL) || SharedPaths.isShared(paths);
  }

  /** One node for each copy with files. What a move has left behind is no candidate while the later copy exists. */
  List<String> nodesWithFiles() {
    if (VolumeNames.isDirectory(name)) {
      return paths().stream().filter(path -> path.getState() == HostPath.State.CONTENT).map(HostPath::getNodeId)
          .filter(id -> !isSuperseded(id)).toList();
    }
    return copies().filter(copy -> !copy.getEmpty()).map(VolumeCopy::getNodeId).filter(id -> !isSuperseded(id)).toList();
  }

  private boolean isSuperseded(String nodeId) {
    return copies().filter(copy -> copy.getNodeId().equals(nodeId)).map(VolumeCopy::getStamp)
        .anyMatch(old -> old.getState() == VolumeStamp.State.SENT && copies().map(VolumeCopy::getStamp)
            .anyMatch(later -> later.getIdentity().equals(old.getIdentity()) && later.getGeneration() > old.getGeneration()));
  }
}
