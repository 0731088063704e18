package io.swarmd.model.image;

import io.swarmd.api.Annotations;
import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.PrunedImage;
import io.swarmd.api.v1.PrunedImages;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The resource that lists the images the leader has automatically pruned from nodes (docs/reference/dispatch/images.md, 13.6).
 * Pure.
 */
public final class PruneRecord {

  /** On a node or the cluster, {@code false} keeps all images. */
  public static final String LABEL = "swarmd.prune-images";

  /** The resource's id and kind. */
  public static final String ID = "swarmd.pruned-images";
  public static final Extension EXTENSION =
      InternalResources.extension(ID, "Images that were removed from nodes with full disks, kept by managers");

  private static final int MAX_ENTRIES = 200;
  /** Far longer than a node works on a removal. */
  private static final Duration REMOVAL_WINDOW = Duration.ofHours(1);

  private PruneRecord() {}

  /** An unrecognized value disables pruning. */
  public static boolean isAllowedBy(Annotations nodeOrCluster) {
    return nodeOrCluster.getLabelsOrDefault(LABEL, "true").equalsIgnoreCase("true");
  }

  /** The oldest removal first. */
  public static List<PrunedImage> read(Optional<Resource> stored) {
    return InternalResources.read(stored, PrunedImages.getDefaultInstance()).getImagesList();
  }

  /** Whether a node that still lists the image may be removing it. */
  public static boolean mayBeRemoving(PrunedImage image, Instant now) {
    return !image.getConfirmed() && now.isBefore(WireTime.instant(image.getAt()).plus(REMOVAL_WINDOW));
  }

  /** The resource to store, without the oldest removals. */
  public static Resource with(List<PrunedImage> images, Optional<Resource> stored, Instant now) {
    PrunedImages kept = PrunedImages.newBuilder().addAllImages(IntStream.range(0, images.size())
        .filter(at -> at >= images.size() - MAX_ENTRIES || mayBeRemoving(images.get(at), now)).mapToObj(images::get).toList())
        .build();
    return InternalResources.with(ID, ID, ID, kept, stored);
  }
}
