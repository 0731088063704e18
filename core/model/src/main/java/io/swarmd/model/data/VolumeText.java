package io.swarmd.model.data;

import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeUser;
import io.swarmd.model.resource.Amounts;
import java.time.Instant;
import java.util.stream.Collectors;

/** Describes local volumes in messages. Pure. */
public final class VolumeText {

  private VolumeText() {}

  /** Such as "m1 (108 MiB, changed 2026-11-21T03:12:00Z) and w1 (0 B, changed ...)". */
  public static String copies(LocalVolume volume) {
    return volume.getCopiesList().stream().map(copy -> copy.getNodeName() + (!copy.getMeasured() ? ""
        : " (" + size(copy) + ", changed " + Instant.ofEpochSecond(copy.getChangedSeconds()) + ")"))
        .collect(Collectors.joining(" and "));
  }

  public static String size(VolumeCopy copy) {
    return copy.getMeasured() ? Amounts.bytes(copy.getSize()) : "";
  }

  public static String users(LocalVolume volume) {
    return volume.getUsersList().stream().map(VolumeUser::getServiceName).collect(Collectors.joining(", "));
  }
}
