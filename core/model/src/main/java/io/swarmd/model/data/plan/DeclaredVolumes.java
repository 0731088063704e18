package io.swarmd.model.data.plan;

import io.swarmd.api.v1.ImageDescription;
import io.swarmd.model.data.AnonymousVolume;
import io.swarmd.model.data.SlotVolumes;
import java.util.Collection;
import java.util.List;

/**
 * What the nodes know about the {@code VOLUME} paths of an image.
 *
 * @param paths those whose data should outlive a task
 * @param silentNodes the names of the nodes that may have a missing image, but did not respond
 */
public record DeclaredVolumes(State state, List<String> paths, List<String> silentNodes) {

  /** {@code MISSING} means that no node that responded has the image. */
  public enum State { NOT_QUERIED, MISSING, FOUND }

  public static final DeclaredVolumes NOT_QUERIED = new DeclaredVolumes(State.NOT_QUERIED, List.of(), List.of());

  /** @param copies the image as each node has it */
  public static DeclaredVolumes of(Collection<ImageDescription> copies, List<String> silentNodes) {
    if (copies.isEmpty()) {
      return new DeclaredVolumes(State.MISSING, List.of(), silentNodes);
    }
    return new DeclaredVolumes(State.FOUND, copies.stream().flatMap(image -> image.getVolumesList().stream())
        .map(SlotVolumes::plainPath).filter(AnonymousVolume::holdsData).distinct().sorted().toList(), List.of());
  }

  public boolean isFound() {
    return state == State.FOUND;
  }

  public boolean isMissing() {
    return state == State.MISSING;
  }
}
