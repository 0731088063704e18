package io.swarmd.backups.swarm;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.KeptBackup;
import io.swarmd.api.v1.KeptBackups;
import io.swarmd.backups.target.Targets;
import io.swarmd.backups.volume.BackedUpVolumes;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.identity.file.FileFailure;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.time.WireTime;
import io.swarmd.restic.Restic;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Stores swarm backups in a directory of this manager, or in a target. The oldest are removed only once a new one is complete.
 * Calls block and are thread-safe.
 *
 * @param restic runs restic for a target
 */
public record BackupKeeper(Path directory, Function<BackupTarget, Restic> restic) {

  /** The tag of the snapshots in a target, and the one file in each. */
  private static final String TAG = "--tag=swarm";
  private static final String FILE = "swarm.backup";
  private static final int RETAINED_DAYS = 30;
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("'swarm-'uuuuMMdd-HHmmss'.backup'").withZone(ZoneOffset.UTC);
  private static final Pattern OWN = Pattern.compile("swarm-\\d{8}-\\d{6}\\.backup");

  /** @param target empty for the directory */
  public KeptBackups keep(String target, StoreView view, Function<UnlockKey, Iterator<byte[]>> backup, Instant now)
      throws IOException {
    String key = SwarmBackupRecord.key(view.get(Table.SECRET, SwarmBackupRecord.KEY_ID));
    if (key.isEmpty()) {
      throw new IOException("the swarm has no restore key yet");
    }
    Supplier<Iterator<byte[]>> frames = () -> backup.apply(UnlockKey.parse(key));
    return KeptBackups.newBuilder().addAllBackups(target.isEmpty() ? inDirectory(frames.get(), now) : inTarget(frames, view,
        Targets.named(target, view).filter(Targets.forSwarm(view)::contains)
            .orElseThrow(() -> new IOException("the swarm has no target " + target)))).build();
  }

  private static void write(Iterator<byte[]> frames, OutputStream output) throws IOException {
    while (frames.hasNext()) {
      output.write(frames.next());
    }
  }

  private synchronized List<KeptBackup> inDirectory(Iterator<byte[]> frames, Instant now) throws IOException {
    Path made = directory.resolve(NAME.format(now));
    Path unfinished = directory.resolve(".unfinished");
    try {
      Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      try (FileOutputStream output = new FileOutputStream(unfinished.toFile())) {
        Files.setPosixFilePermissions(unfinished, PosixFilePermissions.fromString(DurableFile.PRIVATE));
        write(frames, output);
        output.getFD().sync();
      }
      DurableFile.rename(unfinished, made);
    } catch (IOException failure) {
      // The Raft log needs the space.
      Files.deleteIfExists(unfinished);
      throw new IOException("cannot write to " + directory + ": " + FileFailure.of(failure), failure);
    }
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      // The new one comes last, also after the clock was set back.
      files = all.filter(file -> OWN.matcher(file.getFileName().toString()).matches())
          .sorted(Comparator.<Path, Boolean>comparing(made::equals).thenComparing(Comparator.naturalOrder())).toList();
    }
    int old = Math.max(0, files.size() - SwarmBackupRecord.RETAINED_BACKUPS);
    for (Path file : files.subList(0, old)) {
      Files.delete(file);
    }
    return files.stream().skip(old).map(file -> file.getFileName().toString()).map(name -> KeptBackup.newBuilder().setName(name)
        .setTakenAt(WireTime.timestamp(NAME.parse(name, Instant::from))).build()).toList();
  }

  private List<KeptBackup> inTarget(Supplier<Iterator<byte[]>> frames, StoreView view, BackupTarget target)
      throws IOException {
    // Several swarms may share a target.
    String host = "--host=" + SnapshotTags.SWARM_HOST + BackedUpVolumes.swarmId(view);
    Restic there = restic.apply(target);
    there.whenUnlocked(() -> there.save(FILE, output -> write(frames.get(), output), host, TAG));
    try {
      // Each deploy adds one then, and a day of deploys must not displace those from before it.
      int days = view.get(Table.RESOURCE, BackupPolicies.ID).isPresent() ? RETAINED_DAYS : 0;
      there.run("forget", "--quiet", "--prune", "--group-by=host", "--keep-last=" + SwarmBackupRecord.RETAINED_BACKUPS,
          "--keep-daily=" + days, host, TAG);
    } catch (Restic.Failure failure) {
      // A volume's backup may lock the repository for hours. The next run cleans up.
      if (failure.reason() != Restic.Reason.LOCKED) {
        throw failure;
      }
    }
    List<BackupSnapshot> kept = there.snapshots(host, TAG);
    return kept.stream().skip(Math.max(0, kept.size() - SwarmBackupRecord.RETAINED_BACKUPS)).map(snapshot ->
        KeptBackup.newBuilder().setName(VolumeBackup.shortId(snapshot.getId())).setTakenAt(snapshot.getTime()).build()).toList();
  }
}
