package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.capture.KeptCopies;
import io.swarmd.agent.docker.capture.KeptCopy;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.identity.file.Directories;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.DataSnapshots;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.time.WireTime;
import io.swarmd.restic.Restic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps CHECK and SAVE of a backup, in which one restic reads all of their parts. Calls block and are thread-safe. */
final class VolumeUploads {

  private static final Logger log = LoggerFactory.getLogger(VolumeUploads.class);

  private record PreUpload(String run, String snapshot, Instant began) {}

  /** What restic reads for a part: its kept copy, or the files themselves. */
  private record Source(VolumeStepCall part, Path files, Optional<VolumeStamp> stamp, long size, long allocatedBytes) {}

  private final DataSources sources;
  private final BackupDirectory directory;
  /** By the first of their volumes. If a restart loses one, SAVE reads more files but uploads no more. */
  private final Map<String, PreUpload> preUploads = new ConcurrentHashMap<>();

  VolumeUploads(DataSources sources) {
    this.sources = sources;
    this.directory = sources.moves().backups();
  }

  /** Uploads the files for stop mode while the tasks still run. */
  VolumeStepAnswer preUpload(VolumeStepCall call, StepContext step) throws IOException {
    VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder();
    Map<String, Path> files = new LinkedHashMap<>();
    for (VolumeStepCall part : call.getPartsList()) {
      try {
        files.put(DataSnapshots.path(part.getVolume()), sources.files(part).path());
      } catch (IOException lost) {
        answer.putParts(part.getVolume(), VolumeSteps.failed(lost));
      }
    }
    if (files.isEmpty()) {
      return answer.build();
    }
    try (NodeBudget.Admission _ = step.admit(NodeBudget.Lane.BACKGROUND)) {
      Optional<String> parent = step.restic().backups().reversed().stream()
          .filter(backup -> backup.getHost().equals(call.getVolume()) && DataSnapshots.hasManifest(backup))
          .filter(backup -> !SnapshotTags.isForeign(backup, call.getSwarmId())).map(BackupSnapshot::getId).findFirst();
      Instant began = Instant.now();
      // An earlier pre-upload, which restic would choose, is no safe parent: see BackupScan.
      Restic.Upload upload = upload(call, step, files, Map.of(), SnapshotTags.preUpload(call).build(),
          List.of(parent.map(id -> "--parent=" + id).orElse("--force")));
      preUploads.put(call.getVolume(), new PreUpload(call.getRun().getId(), upload.snapshot(), began));
    }
    return answer.build();
  }

  VolumeStepAnswer save(VolumeStepCall call, StepContext step) throws IOException {
    VolumeBackupPlan plan = call.getRun().getPlan();
    VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder();
    List<BackupSnapshot> saved = new ArrayList<>();
    if (BackupLabels.isDump(plan)) {
      saved.add(new DumpUpload(sources, call.getParts(0), step).run());
    } else if (BackupLabels.stopsTasks(plan)) {
      whileNoTaskStarts(call.getPartsList(), () -> saveFiles(call, step).ifPresent(saved::add));
    } else {
      saveFiles(call, step).ifPresent(saved::add);
    }
    for (BackupSnapshot backup : DataSnapshots.expand(saved)) {
      answer.putParts(backup.getHost(), VolumeStepAnswer.newBuilder().setSaved(SnapshotTags.brief(backup)).build());
      log.info("{} is backed up to {}", VolumeNames.describe(backup.getHost()), plan.getTarget());
    }
    return answer.build();
  }

  /** Even if the leader gives up. */
  private void whileNoTaskStarts(List<VolumeStepCall> parts, VolumeMoves.Work work) throws IOException {
    if (parts.isEmpty()) {
      work.run();
      return;
    }
    sources.moves().exclusively(DataFiles.nameIn(parts.getFirst()), () -> {
      sources.files(parts.getFirst()).requireNoWriter(sources.engine());
      whileNoTaskStarts(parts.subList(1, parts.size()), work);
    });
  }

  /** Empty if the target has all of it already. */
  private Optional<BackupSnapshot> saveFiles(VolumeStepCall call, StepContext step) throws IOException {
    boolean areStopped = BackupLabels.stopsTasks(call.getRun().getPlan());
    Optional<PreUpload> parent = Optional.ofNullable(areStopped ? preUploads.remove(call.getVolume()) : null)
        .filter(earlier -> earlier.run().equals(call.getRun().getId()));
    List<KeptCopies.Reading> readings = new ArrayList<>();
    try {
      List<Source> all = new ArrayList<>();
      for (VolumeStepCall part : call.getPartsList()) {
        all.add(part.getVersion().isEmpty() ? original(part, parent, step) : copy(part, step, readings));
      }
      if (!call.getUnchangedSince().isEmpty() && step.restic().hasSnapshot(call.getUnchangedSince())) {
        return Optional.empty();
      }
      // Stopped tasks wait for no other transfer.
      try (NodeBudget.Admission _ = areStopped ? NodeBudget.Admission.UNCOUNTED : step.admit(NodeBudget.Lane.BACKGROUND)) {
        return Optional.of(saveSources(call, step, all, parent));
      }
    } finally {
      readings.forEach(KeptCopies.Reading::close);
    }
  }

  private Source original(VolumeStepCall part, Optional<PreUpload> parent, StepContext step) throws IOException {
    Path files = sources.files(part).path().toRealPath();
    long size = BackupScan.run(files, parent.map(PreUpload::began), step.cancellation());
    return new Source(part, files, sources.stamp(part), size, size);
  }

  private Source copy(VolumeStepCall part, StepContext step, List<KeptCopies.Reading> readings) throws IOException {
    KeptCopies copies = directory.copies();
    readings.add(copies.read(DataFiles.nameIn(part), part.getVersion(), step.cancellation()));
    sources.requireClaimed(part);
    KeptCopy copy = copies.of(DataFiles.nameIn(part));
    return new Source(part, copy.data(), sources.stamp(part), copy.facts().size(), copy.facts().allocatedBytes());
  }

  private BackupSnapshot saveSources(VolumeStepCall call, StepContext step, List<Source> all, Optional<PreUpload> parent)
      throws IOException {
    Path run = directory.ofRun(call.getRun().getId());
    boolean hasCopy = all.stream().anyMatch(source -> !source.part().getVersion().isEmpty());
    Instant time = hasCopy ? Instant.parse(Files.readString(run.resolve(StackCapture.MOMENT))) : Instant.now();
    BackupSnapshot.Builder snapshot = BackupSnapshot.newBuilder().setHost(DataSnapshots.host(call)).addTags(DataSnapshots.TAG)
        .addAllTags(call.getTagsList()).setTime(WireTime.timestamp(time));
    Map<String, Path> files = new LinkedHashMap<>();
    for (Source source : all) {
      snapshot.addTags(DataSnapshots.dataTag(source.part(), source.stamp(), source.size(), source.allocatedBytes()));
      files.put(DataSnapshots.path(source.part().getVolume()), source.files());
    }
    Map<String, byte[]> manifests = Map.of(DataSnapshots.MANIFEST, ReadableManifest.of(snapshot.build(), call),
        DataSnapshots.ENCRYPTED_MANIFEST, Files.readAllBytes(run.resolve(DataSnapshots.ENCRYPTED_MANIFEST)));
    List<String> options = new ArrayList<>(List.of(Restic.timeOption(time)));
    parent.ifPresent(earlier -> options.add("--parent=" + earlier.snapshot()));
    Restic.Upload upload = upload(call, step, files, manifests, snapshot.build(), options);
    try {
      requireComplete(all, upload);
    } catch (IOException incomplete) {
      step.restic().run("forget", upload.snapshot());
      throw incomplete;
    }
    return snapshot.setId(upload.snapshot()).build();
  }

  private void requireComplete(List<Source> all, Restic.Upload upload) throws IOException {
    boolean hasLive = false;
    for (Source source : all.stream().filter(each -> each.part().getVersion().isEmpty()).toList()) {
      // The volume may have been pruned while restic read it.
      sources.requireClaimed(source.part());
      hasLive |= !BackupLabels.stopsTasks(source.part().getRun().getPlan());
    }
    if (upload.unread().isPresent() && !(hasLive && upload.unread().get().onlyFilesVanished())) {
      throw upload.unread().get();
    }
  }

  /**
   * @param files by their paths in the snapshot
   * @param texts the contents of other files, by their names
   */
  private Restic.Upload upload(VolumeStepCall call, StepContext step, Map<String, Path> files, Map<String, byte[]> texts,
      BackupSnapshot snapshot, List<String> options) throws IOException {
    // restic finds the previous backup by this path. Only one upload of these files runs in each lane.
    Path root = directory.temporary("upload-" + call.getRun().getStep() + "-" + SlotVolumes.hash(call.getVolume()));
    Directories.deleteTree(root);
    Files.createDirectories(root);
    try {
      for (Map.Entry<String, byte[]> text : texts.entrySet()) {
        Files.write(root.resolve(text.getKey()), text.getValue());
      }
      List<String> arguments = new ArrayList<>(options);
      arguments.addAll(Restic.options(snapshot));
      return step.restic().backUp(root, files, arguments, step::report);
    } finally {
      Directories.deleteTree(root);
    }
  }
}
