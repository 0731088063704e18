package io.swarmd.csi;

import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.csi.Topology;
import io.swarmd.api.csi.TopologyRequirement;
import io.swarmd.api.csi.VolumeCapability;
import io.swarmd.api.csi.VolumeCapability.AccessMode.Mode;

/** Converts volumes between swarm messages and CSI messages. Pure functions. */
public final class CsiConversions {

  private CsiConversions() {}

  /** Converts an access mode. It is UNKNOWN if CSI has no equivalent: several nodes, but one task at a time. */
  public static VolumeCapability capability(VolumeAccessMode mode) {
    VolumeCapability.Builder capability = VolumeCapability.newBuilder()
        .setAccessMode(VolumeCapability.AccessMode.newBuilder().setMode(mode(mode)));
    if (mode.hasBlock()) {
      return capability.setBlock(VolumeCapability.BlockVolume.getDefaultInstance()).build();
    }
    return capability.setMount(VolumeCapability.MountVolume.newBuilder()
        .setFsType(mode.getMount().getFsType()).addAllMountFlags(mode.getMount().getMountFlagsList())).build();
  }

  private static Mode mode(VolumeAccessMode mode) {
    if (mode.getScope() == VolumeAccessMode.Scope.SINGLE_NODE) {
      return mode.getSharing() == VolumeAccessMode.Sharing.READ_ONLY ? Mode.SINGLE_NODE_READER_ONLY : Mode.SINGLE_NODE_WRITER;
    }
    return switch (mode.getSharing()) {
      case READ_ONLY -> Mode.MULTI_NODE_READER_ONLY;
      case ONE_WRITER -> Mode.MULTI_NODE_SINGLE_WRITER;
      case ALL -> Mode.MULTI_NODE_MULTI_WRITER;
      case NONE, UNRECOGNIZED -> Mode.UNKNOWN;
    };
  }

  public static TopologyRequirement requirement(io.swarmd.api.TopologyRequirement wanted) {
    return TopologyRequirement.newBuilder()
        .addAllRequisite(wanted.getRequisiteList().stream().map(CsiConversions::toDriver).toList())
        .addAllPreferred(wanted.getPreferredList().stream().map(CsiConversions::toDriver).toList()).build();
  }

  public static Topology toDriver(io.swarmd.api.Topology topology) {
    return Topology.newBuilder().putAllSegments(topology.getSegmentsMap()).build();
  }

  public static io.swarmd.api.Topology fromDriver(Topology topology) {
    return io.swarmd.api.Topology.newBuilder().putAllSegments(topology.getSegmentsMap()).build();
  }
}
