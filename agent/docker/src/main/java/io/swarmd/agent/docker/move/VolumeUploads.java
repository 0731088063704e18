package io.swarmd.agent.docker.move;

import com.google.protobuf.Timestamp;
import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.docker.access.ContainerAccess;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.restic.Restic;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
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
  /** By volume. If a restart loses one, SAVE reads more files but uploads no more. */
  private final Map<String, PreUpload> preUploads = new ConcurrentHashMap<>();

  VolumeUploads(Engine engine, VolumeMoves moves) {
    this.engine = engine;
    this.moves = moves;
    this.directories = new VolumeDirectories(engine, moves.volumes());
  }

  void check(VolumeStepCall call, Restic restic) throws IOException {
    requireClaimed(call);
    VolumeBackupPlan plan = call.getRun().getPlan();
    if (!BackupLabels.isDump(plan)) {
      directory(call);
    }
    // Under a leader before 0.5, nothing would remove the pre-upload.
    if (BackupLabels.stopsTasks(plan) && !call.getSwarmId().isEmpty()) {
      preUpload(call, restic);
    } else {
      restic.prepare();
    }
  }

  private void requireClaimed(VolumeStepCall call) throws IOException {
    if (call.hasClaim() && moves.isOpen()) {
      moves.guard().require(call.getClaim());
    }
  }

  private Path directory(VolumeStepCall call) throws IOException {
    return directories.of(directories.existing(call.getVolume()));
  }

  private void preUpload(VolumeStepCall call, Restic restic) throws IOException {
    Optional<String> parent = restic.snapshots("--host=" + call.getVolume(), "--tag=" + VolumeBackup.TAG).reversed().stream()
        .filter(backup -> !SnapshotTags.isDump(backup) && !SnapshotTags.isForeign(backup, call.getSwarmId()))
        .map(BackupSnapshot::getId).findFirst();
    Instant began = Instant.now();
    // An earlier pre-upload, which restic would choose, is no safe parent: see BackupScan.
    Upload upload = upload(directory(call), restic, SnapshotTags.preUpload(call),
        Optional.of(parent.map(id -> "--parent=" + id).orElse("--force")));
    preUploads.put(call.getVolume(), new PreUpload(call.getRun().getBegan(), upload.snapshot(), began));
  }

  void save(VolumeStepCall call, Restic restic) throws IOException {
    String name = call.getVolume();
    VolumeBackupPlan plan = call.getRun().getPlan();
    requireClaimed(call);
    BackupSnapshot.Builder snapshot = SnapshotTags.backup(call, moves.stamps().read(name));
    if (BackupLabels.isDump(plan)) {
      dump(call, restic, snapshot);
    } else if (BackupLabels.stopsTasks(plan)) {
      // No task starts meanwhile, even if the leader gives up.
      moves.exclusively(name, () -> {
        moves.requireUnused(directories.existing(name));
        saveFiles(call, restic, snapshot);
      });
    } else {
      saveFiles(call, restic, snapshot);
    }
    log.info("volume {} is backed up to {}", name, plan.getTarget());
  }

  private void saveFiles(VolumeStepCall call, Restic restic, BackupSnapshot.Builder snapshot) throws IOException {
    Path directory = directory(call);
    Optional<PreUpload> parent = Optional.ofNullable(preUploads.remove(call.getVolume()))
        .filter(earlier -> earlier.runBegan().equals(call.getRun().getBegan()));
    long size = BackupScan.run(directory.resolve(EngineVolumes.DATA), parent.map(PreUpload::began), restic.cancellation());
    Upload upload = upload(directory, restic, snapshot.addTags(SnapshotTags.sizeTag(size)),
        parent.map(earlier -> "--parent=" + earlier.snapshot()));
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
  private static Upload upload(Path directory, Restic restic, BackupSnapshot.Builder snapshot, Optional<String> parentOption)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of("backup", EngineVolumes.DATA));
    arguments.addAll(options(snapshot));
    parentOption.ifPresent(arguments::add);
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    try {
      restic.run(directory, output, arguments);
    } catch (Restic.Failure failure) {
      return new Upload(Restic.savedSnapshot(output).filter(_ -> failure.isIncomplete()).orElseThrow(() -> failure),
          Optional.of(failure));
    }
    return new Upload(Restic.savedSnapshot(output).orElseThrow(() -> new IOException("restic reported no snapshot")),
        Optional.empty());
  }

  private static List<String> options(BackupSnapshot.Builder snapshot) {
    return List.of("--host=" + snapshot.getHost(), "--tag=" + String.join(",", snapshot.getTagsList()));
  }

  private void dump(VolumeStepCall call, Restic restic, BackupSnapshot.Builder snapshot) throws IOException {
    restic.cancellation().check();
    String container = moves.volumes().users(call.getVolume()).stream().filter(user -> user.isRunning() && user.isTask()
            && user.labels().path("com.docker.swarm.task.id").asText().equals(call.getTaskId()))
        .findFirst().orElseThrow(() -> new IOException("there is no running task to run the dump command in")).id();
    List<String> words = ExecJob.words(call.getRun().getPlan().getHow());
    AtomicLong size = new AtomicLong();
    String saved;
    try (TaskConnection command = new ContainerAccess(engine,
        () -> engine.ask(client -> client.inspectContainerCmd(container).exec()))
        .run(TaskCommand.newBuilder().addAllWords(words).build())) {
      try {
        saved = restic.save(VolumeBackup.DUMP, into -> size.set(new DumpOutput(into).read(command, words)),
            options(snapshot).toArray(String[]::new));
      } catch (IOException failure) {
        // It would keep its locks in the database.
        command.kill();
        throw failure;
      }
    }
    try {
      restic.run("tag", "--add=" + SnapshotTags.sizeTag(size.get()), saved);
    } catch (IOException locked) {
      // The dump is good, and its review measures it.
      log.info("the size of the dump of volume {} was not recorded: {}", call.getVolume(), locked.getMessage());
    }
  }
}
