package io.swarmd.web.entry;

import io.swarmd.api.Volume;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumeSpec;
import io.swarmd.model.volume.ShownVolume;
import java.util.function.UnaryOperator;

/** A cluster volume as JSON, without the options and secrets of its driver. */
public final class VolumeEntry {

  private VolumeEntry() {}

  /** @param nodeName maps a node id to its display name */
  public static String of(Volume volume, UnaryOperator<String> nodeName) {
    VolumeSpec spec = volume.getSpec();
    ShownVolume shown = ShownVolume.of(volume, nodeName);
    return Entry.of(spec.getAnnotations())
        .text("driver", spec.getDriver().getName())
        .text("group", spec.getGroup())
        .word("availability", spec.getAvailability())
        .text("state", shown.state())
        .text("reason", shown.reason())
        .number("size", volume.getVolumeInfo().getCapacityBytes())
        .texts("nodes", volume.getPublishStatusList().stream().map(VolumePublishStatus::getNodeId).toList())
        .time("made", volume.getMeta().getCreatedAt())
        .toString();
  }
}
