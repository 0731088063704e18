package io.swarmd.model.data;

import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeUser;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A local volume on one node, as {@code volume ls} and the web UI list it. Pure. */
public record LocalVolumeRow(LocalVolume volume, VolumeCopy copy) {

  /** Returns a row for each node that has the volume. The home comes first, also if its node reports no volume. */
  public static List<LocalVolumeRow> of(LocalVolume volume) {
    if (VolumeNames.local(volume.getName()).isEmpty()) {
      return List.of();
    }
    List<LocalVolumeRow> rows = new ArrayList<>(volume.getCopiesList().stream().map(copy -> new LocalVolumeRow(volume, copy))
        .sorted(Comparator.comparing(LocalVolumeRow::isAwayFromHome)).toList());
    if (rows.stream().allMatch(LocalVolumeRow::isAwayFromHome)) {
      rows.addFirst(new LocalVolumeRow(volume,
          VolumeCopy.newBuilder().setNodeId(volume.getNodeId()).setNodeName(volume.getNodeName()).build()));
    }
    return rows;
  }

  /** Whether the home has reported the volume, and nothing is known against it. */
  public static boolean isIntactOnHome(LocalVolume volume) {
    return volume.getProblem().isEmpty()
        && volume.getCopiesList().stream().anyMatch(copy -> copy.getNodeId().equals(volume.getNodeId()));
  }

  private boolean isAwayFromHome() {
    return !volume.getNodeId().isEmpty() && !volume.getNodeId().equals(copy.getNodeId());
  }

  /** The names of the services that use this copy. */
  public String users() {
    return String.join(", ", serviceNames());
  }

  public List<String> serviceNames() {
    return volume.getUsersList().stream().filter(user -> !isAwayFromHome()
            && (volume.getHasHome() || copy.getNodeId().isEmpty() || user.getNodeIdsList().contains(copy.getNodeId())))
        .map(VolumeUser::getServiceName).toList();
  }

  public String status() {
    if (isAwayFromHome() && copy.hasStamp() && !isIntactOnHome(volume)) {
      return "may be the latest copy (generation " + copy.getStamp().getGeneration() + ")";
    }
    if (!volume.getHasHome() && !copy.getSlot().isEmpty()) {
      return "anonymous volume of " + copy.getSlot() + (copy.getInUse() ? "" : ", kept for a week");
    }
    if (isAwayFromHome() && VolumeNames.isDirectory(volume.getName())) {
      return "other files at this path; its home is " + volume.getNodeName();
    }
    return isAwayFromHome() ? "unused copy; its home is " + volume.getNodeName()
        : volume.getState() + (volume.getBackup().isEmpty() ? "" : "; " + volume.getBackup());
  }
}
