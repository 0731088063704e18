package io.swarmd.model.volume;

import io.swarmd.api.VolumeSpec;
import java.util.List;

/**
 * The source of a cluster mount: one volume, or a group.
 *
 * @param name of the volume, or of a group whose volumes can stand for each other
 */
public record VolumeSource(String name, boolean isGroup) {

  private static final String GROUP = "group:";

  /** @param source of the mount: a volume's exact name, or {@code group:NAME} */
  public static VolumeSource of(String source) {
    return source.startsWith(GROUP) ? new VolumeSource(source.substring(GROUP.length()), true) : new VolumeSource(source, false);
  }

  /** All sources that mean this volume. */
  public static List<VolumeSource> of(VolumeSpec volume) {
    VolumeSource byName = new VolumeSource(volume.getAnnotations().getName(), false);
    return volume.getGroup().isEmpty() ? List.of(byName) : List.of(byName, new VolumeSource(volume.getGroup(), true));
  }

  public boolean includes(VolumeSpec volume) {
    return of(volume).contains(this);
  }
}
