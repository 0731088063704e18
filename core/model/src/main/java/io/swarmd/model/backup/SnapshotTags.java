package io.swarmd.model.backup;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupSnapshotOrBuilder;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.Optional;

/** What a restic snapshot says about its origin (docs/reference/volume-backups.md). Pure. */
public final class SnapshotTags {

  /** Followed by the swarm's id, the host of the swarm's own backups. No volume has such a name. */
  public static final String SWARM_HOST = "swarm@";

  private static final String SWARM = "swarm=";
  private static final String IDENTITY = "identity=";
  private static final String GENERATION = "generation=";
  private static final String STACK = "stack=";
  private static final String RUN = "run=";
  private static final String SIZE = "size=";

  private SnapshotTags() {}

  /** The host and tags of a new backup. */
  public static BackupSnapshot.Builder backup(VolumeStepCall call, Optional<VolumeStamp> stamp) {
    BackupSnapshot.Builder snapshot = BackupSnapshot.newBuilder().setHost(call.getVolume()).addTags(VolumeBackup.TAG);
    if (BackupLabels.isDump(call.getRun().getPlan())) {
      snapshot.addTags(VolumeBackup.DUMP);
    }
    if (!call.getSwarmId().isEmpty()) {
      snapshot.addTags(SWARM + call.getSwarmId());
    }
    if (!call.getStack().isEmpty()) {
      snapshot.addTags(STACK + call.getStack()).addTags(RUN + call.getRun().getId());
    }
    stamp.ifPresent(its -> snapshot.addTags(IDENTITY + its.getIdentity()).addTags(GENERATION + its.getGeneration()));
    return snapshot;
  }

  /** The upload before tasks stop is inconsistent. Under another host, neither older releases nor restic take it for a backup. */
  public static BackupSnapshot.Builder preUpload(VolumeStepCall call) {
    return BackupSnapshot.newBuilder().setHost(preUploadHost(call.getVolume())).addTags(SWARM + call.getSwarmId());
  }

  static String preUploadHost(String volume) {
    return "pre-upload@" + volume;
  }

  public static String sizeTag(long bytes) {
    return SIZE + bytes;
  }

  public static Optional<Long> taggedSize(BackupSnapshotOrBuilder snapshot) {
    return number(snapshot, SIZE);
  }

  /** Empty if a release before 0.5 took part in the backup of a volume. */
  public static String swarm(BackupSnapshot snapshot) {
    return snapshot.getHost().startsWith(SWARM_HOST) ? snapshot.getHost().substring(SWARM_HOST.length()) : value(snapshot, SWARM);
  }

  public static boolean isForeign(BackupSnapshot snapshot, String swarmId) {
    return !swarm(snapshot).isEmpty() && !swarm(snapshot).equals(swarmId);
  }

  /** Empty for data outside of stacks, and before release 0.7. */
  public static String stack(BackupSnapshot snapshot) {
    return value(snapshot, STACK);
  }

  /** Backups that a schedule or a command started together have the same. Empty if {@link #stack} is. */
  public static String run(BackupSnapshot snapshot) {
    return value(snapshot, RUN);
  }

  /** Empty if the volume had no stamp. */
  public static String identity(BackupSnapshot snapshot) {
    return value(snapshot, IDENTITY);
  }

  public static long generation(BackupSnapshot snapshot) {
    return number(snapshot, GENERATION).orElse(0L);
  }

  public static boolean isDump(BackupSnapshot snapshot) {
    return snapshot.getTagsList().contains(VolumeBackup.DUMP);
  }

  public static Instant time(BackupSnapshot snapshot) {
    return WireTime.instant(snapshot.getTime());
  }

  private static Optional<Long> number(BackupSnapshotOrBuilder snapshot, String prefix) {
    return Optional.of(value(snapshot, prefix)).filter(text -> text.matches("\\d{1,17}")).map(Long::valueOf);
  }

  /** Values end up in the store and on terminals, and anyone with the password can write tags. */
  private static String value(BackupSnapshotOrBuilder snapshot, String prefix) {
    return snapshot.getTagsList().stream().filter(tag -> tag.startsWith(prefix)).map(tag -> tag.substring(prefix.length()))
        .filter(text -> text.matches("\\p{Graph}{1,64}")).findFirst().orElse("");
  }
}
