package io.swarmd.model.backup;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupSnapshotOrBuilder;
import io.swarmd.api.v1.CapturedRevision;
import io.swarmd.api.v1.RestoreTestResult.Outcome;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a restic snapshot says about its origin (docs/reference/volume-backups.md). Pure. */
public final class SnapshotTags {

  /** Followed by the swarm's id, the host of the swarm's own backups. No volume has such a name. */
  public static final String SWARM_HOST = "swarm@";

  static final String SWARM = "swarm=";
  static final String IDENTITY = "identity=";
  static final String GENERATION = "generation=";
  private static final String STACK = "stack=";
  private static final String RUN = "run=";
  private static final String SIZE = "size=";
  private static final String REVISION = "revision=";
  private static final String DIGEST = "services=";
  private static final String DURING_DEPLOY = "during-deploy";
  private static final String CONTENT = "content=";
  static final String TEST = "test=";
  static final String DATABASE = "database";
  static final String PRE_UPLOAD_HOST = "pre-upload@";

  private SnapshotTags() {}

  /** The host and tags of a new dump. */
  public static BackupSnapshot.Builder dump(VolumeStepCall call, Optional<VolumeStamp> stamp) {
    BackupSnapshot.Builder snapshot = BackupSnapshot.newBuilder().setHost(call.getVolume()).addTags(VolumeBackup.TAG)
        .addTags(VolumeBackup.DUMP).addAllTags(origin(call.getSwarmId(), call.getStack(), call.getRun().getId()));
    stamp.ifPresent(its -> snapshot.addTags(IDENTITY + its.getIdentity()).addTags(GENERATION + its.getGeneration()));
    return snapshot;
  }

  /** @param stack empty for data outside of stacks */
  public static List<String> origin(String swarmId, String stack, String run) {
    return stack.isEmpty() ? List.of(SWARM + swarmId, RUN + run) : List.of(SWARM + swarmId, STACK + stack, RUN + run);
  }

  public static List<String> revisionTags(CapturedRevision revision) {
    List<String> tags = new ArrayList<>(List.of(REVISION + revision.getNumber(), DIGEST + revision.getDigest()));
    if (revision.getDuringDeploy()) {
      tags.add(DURING_DEPLOY);
    }
    return tags;
  }

  /** Whether its data may be half converted, or of another version than its services. */
  public static boolean isDuringDeploy(BackupSnapshot snapshot) {
    return snapshot.getTagsList().contains(DURING_DEPLOY);
  }

  /** 0 if it is unknown. */
  public static long revision(BackupSnapshot snapshot) {
    return number(snapshot, REVISION).orElse(0L);
  }

  /** As in {@link CapturedRevision}; empty if the snapshot has no services. */
  public static String digest(BackupSnapshot snapshot) {
    return value(snapshot, DIGEST);
  }

  public static String contentTag(String fingerprint) {
    return CONTENT + fingerprint;
  }

  /** Equal for backups of the same files and manifest; empty if that cannot be known. */
  public static String content(BackupSnapshot snapshot) {
    return value(snapshot, CONTENT);
  }

  /** Only what the next backup is compared with, as the store keeps it for each volume. */
  public static BackupSnapshot brief(BackupSnapshot backup) {
    return backup.toBuilder().clearTags().addAllTags(backup.getTagsList().stream()
        .filter(tag -> Stream.of(SWARM, RUN, CONTENT, IDENTITY, GENERATION).anyMatch(tag::startsWith)).toList()).build();
  }

  /** The result of its last restore test. */
  public static Optional<Outcome> test(BackupSnapshot backup) {
    String name = value(backup, TEST);
    return Stream.of(Outcome.FILES_CHECKED, Outcome.STARTED, Outcome.FAILED).filter(each -> each.name().equals(name)).findFirst();
  }

  public static boolean hasFailedTest(BackupSnapshot backup) {
    return test(backup).equals(Optional.of(Outcome.FAILED));
  }

  public static boolean isDatabase(BackupSnapshot backup) {
    return backup.getTagsList().contains(DATABASE);
  }

  /** The upload before tasks stop is inconsistent. Its own host keeps users of restic from taking it for a backup. */
  public static BackupSnapshot.Builder preUpload(VolumeStepCall call) {
    return BackupSnapshot.newBuilder().setHost(PRE_UPLOAD_HOST + DataSnapshots.host(call)).addTags(SWARM + call.getSwarmId());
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

  /** Backups that a schedule or a command started together have the same. Empty before release 0.7. */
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

  static Optional<Long> number(BackupSnapshotOrBuilder snapshot, String prefix) {
    return Optional.of(value(snapshot, prefix)).filter(text -> text.matches("\\d{1,17}")).map(Long::valueOf);
  }

  /** Values end up in the store and on terminals, and anyone with the password can write tags. */
  static String value(BackupSnapshotOrBuilder snapshot, String prefix) {
    return snapshot.getTagsList().stream().filter(tag -> tag.startsWith(prefix)).map(tag -> tag.substring(prefix.length()))
        .filter(text -> text.matches("\\p{Graph}{1,64}")).findFirst().orElse("");
  }
}
