package io.swarmd.agent.docker.data;

import com.google.protobuf.Timestamp;
import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.docker.access.ContainerAccess;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.identity.file.Directories;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.restic.Restic;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps CHECK and SAVE of a backup. Calls block and are thread-safe. */
final class VolumeUploads {

  private static final Logger log = LoggerFactory.getLogger(VolumeUploads.class);

  private record PreUpload(Timestamp runBegan, String snapshot, Instant began) {}

  /** @param unread why some files are missing from the snapshot */
  private record Upload(String snapshot, Optional<Restic.Failure> unread) {}

  private final Engine engine;
  private final VolumeMoves moves;
  private final VolumeDirectories directories;
  private final Optional<MountedDisks> disks;
  private final LocalCopies copies;
  /** By volume. If a restart loses one, SAVE reads more files but uploads no more. */
  private final Map<String, PreUpload> preUploads = new ConcurrentHashMap<>();

  VolumeUploads(Engine engine, VolumeMoves moves, Optional<MountedDisks> disks) {
    this.engine = engine;
    this.moves = moves;
    this.directories = new VolumeDirectories(engine, moves.volumes());
    this.disks = disks;
    this.copies = new LocalCopies(engine, moves, this::files);
  }

  LocalCopies copies() {
    return copies;
  }

  void check(VolumeStepCall call, Restic restic) throws IOException {
    requireClaimed(call);
    VolumeBackupPlan plan = call.getRun().getPlan();
    if (!BackupLabels.isDump(plan)) {
      files(call);
    }
    if (BackupLabels.stopsTasks(plan)) {
      preUpload(call, restic);
    } else {
      restic.awaitUnlocked();
    }
  }

  private void requireClaimed(VolumeStepCall call) throws IOException {
    if (call.hasClaim() && moves.isOpen()) {
      moves.guard().require(call.getClaim());
    }
  }

  private DataFiles files(VolumeStepCall call) throws IOException {
    requireClaimed(call);
    DataFiles files = directories.files(call);
    if (files.isHostPath() && disks.isPresent()) {
      disks.get().requireMounted(files.path());
    }
    return files;
  }

  private void preUpload(VolumeStepCall call, Restic restic) throws IOException {
    Optional<String> parent = restic.snapshots("--host=" + call.getVolume(), "--tag=" + VolumeBackup.TAG).reversed().stream()
        .filter(backup -> !SnapshotTags.isDump(backup) && !SnapshotTags.isForeign(backup, call.getSwarmId()))
        .map(BackupSnapshot::getId).findFirst();
    Instant began = Instant.now();
    // An earlier pre-upload, which restic would choose, is no safe parent: see BackupScan.
    Upload upload = upload(files(call), restic, SnapshotTags.preUpload(call),
        List.of(parent.map(id -> "--parent=" + id).orElse("--force")));
    preUploads.put(call.getVolume(), new PreUpload(call.getRun().getBegan(), upload.snapshot(), began));
  }

  void save(VolumeStepCall call, Restic restic) throws IOException {
    String name = call.getVolume();
    VolumeBackupPlan plan = call.getRun().getPlan();
    requireClaimed(call);
    BackupSnapshot.Builder snapshot = SnapshotTags.backup(call, moves.stamps().read(DataFiles.nameIn(call)));
    if (BackupLabels.isDump(plan)) {
      dump(call, restic, snapshot);
    } else if (BackupLabels.pausesTasks(plan)) {
      saveCopy(call, restic);
    } else if (BackupLabels.stopsTasks(plan)) {
      // No task starts meanwhile, even if the leader gives up.
      moves.exclusively(name, () -> {
        files(call).requireNoWriter(engine);
        saveFiles(call, restic, snapshot);
      });
    } else {
      saveFiles(call, restic, snapshot);
    }
    log.info("{} is backed up to {}", VolumeNames.describe(name), plan.getTarget());
  }

  private void saveCopy(VolumeStepCall call, Restic restic) throws IOException {
    try {
      LocalCopies.Copy copy = copies.of(call, restic.cancellation());
      DataFiles files = new DataFiles(call.getVolume(), copy.directory().resolve(EngineVolumes.DATA), false);
      long size = BackupScan.run(files.path(), Optional.empty(), restic.cancellation());
      // A copy's times and inodes say nothing about what has changed.
      Upload upload = upload(files, restic, SnapshotTags.backup(call, copy.stamp()).addTags(SnapshotTags.sizeTag(size)),
          List.of("--force", Restic.timeOption(copy.moment())));
      if (upload.unread().isPresent()) {
        restic.run("forget", upload.snapshot());
        throw upload.unread().get();
      }
    } finally {
      copies.discard(call);
    }
  }

  private void saveFiles(VolumeStepCall call, Restic restic, BackupSnapshot.Builder snapshot) throws IOException {
    DataFiles files = files(call);
    Optional<PreUpload> parent = Optional.ofNullable(preUploads.remove(call.getVolume()))
        .filter(earlier -> earlier.runBegan().equals(call.getRun().getBegan()));
    long size = BackupScan.run(files.path().toRealPath(), parent.map(PreUpload::began), restic.cancellation());
    Upload upload = upload(files, restic, snapshot.addTags(SnapshotTags.sizeTag(size)),
        parent.map(earlier -> "--parent=" + earlier.snapshot()).stream().toList());
    try {
      // The volume may have been pruned while restic read it.
      requireClaimed(call);
      Optional<Restic.Failure> unread =
          upload.unread().filter(failure -> BackupLabels.stopsTasks(call.getRun().getPlan()) || !failure.onlyFilesVanished());
      if (unread.isPresent()) {
        throw unread.get();
      }
    } catch (IOException incomplete) {
      restic.run("forget", upload.snapshot());
      throw incomplete;
    }
  }

  /** Runs from the parent of the files, to include the owner and mode of the volume's root. */
  private Upload upload(DataFiles files, Restic restic, BackupSnapshot.Builder snapshot, List<String> moreOptions)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of("backup", EngineVolumes.DATA));
    arguments.addAll(options(snapshot));
    arguments.addAll(moreOptions);
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    try {
      if (files.isHostPath()) {
        uploadHostPath(files, restic, output, arguments);
      } else {
        restic.run(files.path().getParent(), output, arguments);
      }
    } catch (Restic.Failure failure) {
      return new Upload(Restic.savedSnapshot(output).filter(_ -> failure.isIncomplete()).orElseThrow(() -> failure),
          Optional.of(failure));
    }
    return new Upload(Restic.savedSnapshot(output).orElseThrow(() -> new IOException("restic reported no snapshot")),
        Optional.empty());
  }

  /** All backups have their files under {@code _data}, so restic gets a host path mounted there. */
  private void uploadHostPath(DataFiles files, Restic restic, OutputStream output, List<String> arguments) throws IOException {
    // restic finds the previous backup by this path.
    Path directory = copies.root().resolve(Sha256.hex(files.name()));
    Directories.deleteTree(directory);
    Path data = Files.createDirectories(directory.resolve(EngineVolumes.DATA));
    Path mountPoint = Files.isDirectory(files.path()) ? data : Files.createFile(data.resolve(DataFiles.SINGLE_FILE));
    restic.runWithMount(files.path(), mountPoint, directory, output, arguments);
  }

  private static List<String> options(BackupSnapshot.Builder snapshot) {
    return List.of("--host=" + snapshot.getHost(), "--tag=" + String.join(",", snapshot.getTagsList()));
  }

  private void dump(VolumeStepCall call, Restic restic, BackupSnapshot.Builder snapshot) throws IOException {
    restic.cancellation().check();
    String container = moves.volumes().users(DataFiles.nameIn(call)).stream().filter(user -> user.isRunning() && user.isTask()
            && user.labels().path("com.docker.swarm.task.id").asText().equals(call.getTaskId()))
        .findFirst().orElseThrow(() -> new IOException("there is no running task to run the dump command in")).id();
    List<String> words = ExecJob.words(call.getRun().getPlan().getHow());
    AtomicLong size = new AtomicLong();
    String saved = restic.whenUnlocked(() -> saveDump(container, words, restic, snapshot, size));
    try {
      restic.run("tag", "--add=" + SnapshotTags.sizeTag(size.get()), saved);
    } catch (IOException locked) {
      // The dump is good, and its review measures it.
      log.info("the size of the dump of volume {} was not recorded: {}", call.getVolume(), locked.getMessage());
    }
  }

  /** Returns the id of the snapshot, and sets its size. */
  private String saveDump(String container, List<String> words, Restic restic, BackupSnapshot.Builder snapshot, AtomicLong size)
      throws IOException {
    try (TaskConnection command = new ContainerAccess(engine,
        () -> engine.ask(client -> client.inspectContainerCmd(container).exec()))
        .run(TaskCommand.newBuilder().addAllWords(words).build())) {
      try {
        return restic.save(VolumeBackup.DUMP, into -> size.set(new DumpOutput(into).read(command, words)),
            options(snapshot).toArray(String[]::new));
      } catch (IOException failure) {
        // It would keep its locks in the database.
        command.kill();
        throw failure;
      }
    }
  }
}
