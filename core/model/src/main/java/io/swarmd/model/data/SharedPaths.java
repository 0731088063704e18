package io.swarmd.model.data;

import io.swarmd.api.v1.HostPath;
import java.util.Collections;
import java.util.List;

/**
 * Compares what two nodes report about a path (docs/reference/orchestration/host-directories.md, rule 4). The reports may prove
 * neither that it is the same directory nor that it is another. Pure.
 */
public final class SharedPaths {

  private SharedPaths() {}

  /** Whether there are several nodes, and all provably see the same directory. */
  public static boolean isShared(List<HostPath> paths) {
    if (paths.size() < 2) {
      return false;
    }
    // The file server may be one of the nodes, but two of them cannot both be it.
    HostPath reference = paths.stream().filter(path -> path.getSource().isEmpty()).findFirst().orElse(paths.getFirst());
    return paths.stream().allMatch(path -> path.getNodeId().equals(reference.getNodeId()) || areSame(reference, path));
  }

  /** Whether both provably are the same directory or file. */
  public static boolean areSame(HostPath one, HostPath other) {
    if (one.getState() == HostPath.State.UNKNOWN || one.getState() != other.getState()) {
      return false;
    }
    if (!one.getFileId().isEmpty() && one.getFileId().equals(other.getFileId())) {
      return true;
    }
    return haveSameSource(one, other) && haveCommonSample(one, other);
  }

  private static boolean haveSameSource(HostPath one, HostPath other) {
    return isMountedFrom(one, other) || isMountedFrom(other, one);
  }

  private static boolean isMountedFrom(HostPath client, HostPath other) {
    String source = client.getSource();
    return !source.isEmpty() && (source.equals(other.getSource()) || other.getServedAsList().contains(source));
  }

  private static boolean haveCommonSample(HostPath one, HostPath other) {
    return !Collections.disjoint(one.getContentSamplesList(), other.getContentSamplesList());
  }
}
