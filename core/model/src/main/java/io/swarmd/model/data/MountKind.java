package io.swarmd.model.data;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;

/** What a mount means for a task that is replaced or moved. Pure. */
public enum MountKind {

  READ_ONLY,
  /** A tmpfs or an anonymous volume: each task has its own. */
  TEMPORARY,
  /** A path of the operating system, such as /etc/localtime, which every node has. */
  SYSTEM,
  /** Files that tasks write, but that bind them to no node: on a network, unpinned, or meant to be on each node. */
  SHARED,
  /** Files that the service would lose by changing its node, as far as the spec shows. */
  LOCAL_DATA;

  public static MountKind of(Mount mount, ServiceSpec service) {
    if (mount.getReadonly()) {
      return READ_ONLY;
    }
    if (mount.getType() == Mount.Type.TMPFS || mount.getSource().isEmpty()) {
      return TEMPORARY;
    }
    if (mount.getType() == Mount.Type.BIND && HostPaths.isSystem(mount.getSource())) {
      return SYSTEM;
    }
    return VolumeNames.followsHome(mount, service) ? LOCAL_DATA : SHARED;
  }

  /** Whether an old and a new task of one replica would write to the same files. */
  public boolean outlivesTask() {
    return this == SHARED || this == LOCAL_DATA;
  }
}
