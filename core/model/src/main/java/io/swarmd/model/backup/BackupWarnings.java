package io.swarmd.model.backup;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import java.util.Optional;
import java.util.stream.Stream;

/** Names the backups of a service that cause an outage unexpectedly, or may not restore. Pure. */
public final class BackupWarnings {

  private BackupWarnings() {}

  public static Stream<String> of(ServiceSpec service) {
    return VolumeWriter.of(service).stream().flatMap(writer -> of(writer).stream());
  }

  private static Optional<String> of(VolumeWriter writer) {
    Mount mount = writer.mount();
    String how = mount.getVolumeOptions().getLabelsOrDefault(BackupLabels.HOW, "").strip();
    boolean isLive = BackupLabels.isSet(mount) ? how.equals(BackupLabels.LIVE)
        : VolumeNames.isListed(mount, writer.spec(), BackupLabels.LIVE_MOUNTS);
    if (isLive && writer.hasDatabaseFiles()) {
      return Optional.of("a live backup of " + writer.describe() + " may not restore, as it holds the database of "
          + writer.serviceName() + ": use the mode " + BackupLabels.PAUSE);
    }
    if (BackupLabels.isSet(mount) && how.isEmpty()) {
      return Optional.of("each backup of " + writer.describe() + " stops " + writer.serviceName() + ": set the label "
          + BackupLabels.HOW + " to " + BackupLabels.PAUSE + " for backups without an outage, or to " + BackupLabels.STOP);
    }
    return Optional.empty();
  }
}
