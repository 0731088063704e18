package io.swarmd.model.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.Download;
import io.swarmd.api.v1.RestoreTestResult.Outcome;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.VolumeNames;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The tags of a snapshot that has several volumes and directories, and of the result of its test
 * (docs/reference/volume-backups.md, "Snapshots"). All other code sees such a snapshot as one backup for each. Pure.
 */
public final class DataSnapshots {

  public static final String TAG = "swarmd-data";

  /** These two files are beside the directories of the data. */
  public static final String MANIFEST = "swarmd-manifest.json";
  public static final String ENCRYPTED_MANIFEST = "swarmd-manifest.encrypted";

  /** Where a snapshot of release 0.7 or earlier has the files of its only volume. */
  public static final String EARLIER_PATH = "_data";

  private static final String TEST_TAG = "swarmd-test";
  private static final String TESTED = "of=";
  private static final String DATA = "data=";
  private static final String ALLOCATED = "allocated=";
  private static final String WITH = "with=";
  private static final String OTHER = "other=";
  private static final String IMAGE = "image=";
  private static final Pattern PART =
      Pattern.compile(DATA + "([^:]+):([a-zA-Z0-9][\\w.-]*):([^:]*):(\\d{1,17}):(\\d{1,17}):(\\d{1,17}):(\\w*)");
  private static final int MAX_PATH_LENGTH = 200;

  private DataSnapshots() {}

  /** The host of its snapshots: the stack, or else the volume. */
  public static String host(VolumeStepCall call) {
    return call.getStack().isEmpty() ? path(call.getVolume()) : call.getStack();
  }

  /** The name of a volume is its path too. Others get a hash, as they lose characters. */
  public static String path(String name) {
    if (name.length() <= MAX_PATH_LENGTH && name.matches("[a-zA-Z0-9][\\w.-]*") && !name.startsWith("swarmd-manifest.")) {
      return name;
    }
    String plain = name.replaceAll("[^\\w.]+", "-").replaceFirst("^[-_.]+", "");
    return "data-" + plain.substring(0, Math.min(plain.length(), MAX_PATH_LENGTH)) + "-" + SlotVolumes.hash(name);
  }

  public static String dataTag(VolumeStepCall part, Optional<VolumeStamp> stamp, long size, long allocated) {
    VolumeStamp known = stamp.orElse(VolumeStamp.getDefaultInstance());
    return DATA + String.join(":", encoded(part.getVolume()), path(part.getVolume()), encoded(known.getIdentity()),
        Long.toString(known.getGeneration()), Long.toString(size), Long.toString(allocated),
        part.getIsDatabase() ? SnapshotTags.DATABASE : "");
  }

  /** Names data that belongs to the same restore point, and is not in this snapshot. */
  public static String withTag(String name) {
    return WITH + encoded(name);
  }

  /** Names data of the stack that has backups of its own. */
  public static String otherTag(String name) {
    return OTHER + encoded(name);
  }

  /** Keeps the snapshot with this host from expiring. */
  public static String imageTag(String host) {
    return IMAGE + host;
  }

  public static List<String> with(BackupSnapshot backup) {
    return names(backup, WITH);
  }

  public static List<String> others(BackupSnapshot backup) {
    return names(backup, OTHER);
  }

  private static List<String> names(BackupSnapshot backup, String prefix) {
    return backup.getTagsList().stream().filter(tag -> tag.startsWith(prefix))
        .flatMap(tag -> name(tag.substring(prefix.length())).stream()).toList();
  }

  /** @param within where its files belong, relative to the restored directory */
  public static Download download(BackupSnapshot backup, String within) {
    Download.Builder download = Download.newBuilder().setSnapshot(backup.getId()).setPath(backup.getPath()).setWithin(within);
    SnapshotTags.number(backup, ALLOCATED).ifPresent(download::setAllocated);
    return (backup.hasSize() ? download.setSize(backup.getSize()) : download).build();
  }

  public static boolean hasManifest(BackupSnapshot backup) {
    return backup.getTagsList().contains(TAG);
  }

  /** The host and tags of the snapshot that records a test. Changing the tested one would give it another id. */
  public static BackupSnapshot.Builder testResult(VolumeStepCall call, String snapshot, Outcome outcome) {
    return BackupSnapshot.newBuilder().setHost("test@" + host(call)).addTags(TEST_TAG).addTags(TESTED + snapshot)
        .addTags(SnapshotTags.TEST + outcome.name()).addTags(SnapshotTags.SWARM + call.getSwarmId());
  }

  /** The id of the backup whose test this snapshot records; empty for other snapshots. */
  static String tested(BackupSnapshot snapshot) {
    return snapshot.getTagsList().contains(TEST_TAG) ? SnapshotTags.value(snapshot, TESTED) : "";
  }

  /**
   * Replaces each such snapshot by its backups, which have its id, and adds to each backup the result of its last test.
   *
   * @param repository the oldest first
   */
  public static List<BackupSnapshot> expand(List<BackupSnapshot> repository) {
    Map<String, String> results = new HashMap<>();
    repository.stream().filter(snapshot -> !tested(snapshot).isEmpty())
        .forEach(result -> results.put(tested(result), SnapshotTags.value(result, SnapshotTags.TEST)));
    List<BackupSnapshot> all = new ArrayList<>();
    for (BackupSnapshot snapshot : repository) {
      BackupSnapshot.Builder known = snapshot.toBuilder().clearTags()
          .addAllTags(snapshot.getTagsList().stream().filter(tag -> !tag.startsWith(DATA)).toList());
      if (results.containsKey(snapshot.getId())) {
        known.addTags(SnapshotTags.TEST + results.get(snapshot.getId()));
      }
      if (hasManifest(snapshot)) {
        BackupSnapshot common = known.addTags(VolumeBackup.TAG).build();
        snapshot.getTagsList().forEach(tag -> part(tag, common).ifPresent(all::add));
      } else {
        all.add(known.setPath(EARLIER_PATH).build());
      }
    }
    return all;
  }

  private static Optional<BackupSnapshot> part(String tag, BackupSnapshot common) {
    Matcher fields = PART.matcher(tag);
    if (!fields.matches()) {
      return Optional.empty();
    }
    BackupSnapshot.Builder part = common.toBuilder().setPath(fields.group(2)).setSize(Long.parseLong(fields.group(5)))
        .addTags(ALLOCATED + fields.group(6));
    if (!fields.group(3).isEmpty()) {
      part.addTags(SnapshotTags.IDENTITY + decoded(fields.group(3)).orElse(""))
          .addTags(SnapshotTags.GENERATION + fields.group(4));
    }
    if (fields.group(7).equals(SnapshotTags.DATABASE)) {
      part.addTags(SnapshotTags.DATABASE);
    }
    return name(fields.group(1)).map(name -> part.setHost(name).build());
  }

  /** restic splits tags at commas. */
  private static String encoded(String text) {
    return URLEncoder.encode(text, UTF_8);
  }

  private static Optional<String> name(String text) {
    return decoded(text).filter(VolumeNames::isValid);
  }

  private static Optional<String> decoded(String text) {
    try {
      return Optional.of(URLDecoder.decode(text, UTF_8));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }
}
