package io.swarmd.model.backup;

import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.ImageBackup;
import io.swarmd.api.v1.ImageBackupState;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.record.UnreadableRecordException;
import java.util.List;
import java.util.Optional;

/** The stored state of the backups of images (docs/services/stack-backups.md, "Images"). Pure. */
public final class ImageBackupRecord {

  /** The resource's id and kind. */
  public static final String ID = "swarmd.image-backups";

  public static final Extension EXTENSION = InternalResources.extension(ID, "The images that managers have backed up");

  private static final String HOST = "image@";
  private static final int HASH_LENGTH = 32;

  private ImageBackupRecord() {}

  public static List<ImageBackup> read(Optional<Resource> stored) {
    return InternalResources.read(stored, ImageBackupState.getDefaultInstance()).getImagesList();
  }

  /** The resource to store. */
  public static Resource with(List<ImageBackup> images, Optional<Resource> stored) {
    return InternalResources.with(ID, ID, ID, ImageBackupState.newBuilder().addAllImages(images).build(), stored);
  }

  /** For a restored swarm, whose nodes are others. Empty for other resources. */
  static Optional<Resource> withoutRuns(Resource resource) {
    if (!resource.getId().equals(ID)) {
      return Optional.empty();
    }
    Optional<Resource> stored = Optional.of(resource);
    return UnreadableRecordException
        .skipping(() -> with(read(stored).stream().map(image -> image.toBuilder().clearRun().build()).toList(), stored));
  }

  /** The host of the image's snapshot. No volume has such a name. */
  public static String host(String swarmId, String reference) {
    return HOST + swarmId + "@" + Sha256.hex(reference).substring(0, HASH_LENGTH);
  }

  public static boolean isHost(String name) {
    return name.startsWith(HOST);
  }

  /** The name of an image without its digest. */
  public static String shown(String image) {
    return image.replaceFirst("@.*", "");
  }

  /** Such as "the backup to target offsite failed: ...". */
  public static Optional<String> problem(ImageBackup backup) {
    if (backup.getError().isEmpty() || backup.hasUnusedSince()) {
      return Optional.empty();
    }
    return Optional.of((backup.hasSavedAt() ? "the restore from" : "the backup to") + " target " + backup.getTarget()
        + " failed: " + backup.getError());
  }
}
