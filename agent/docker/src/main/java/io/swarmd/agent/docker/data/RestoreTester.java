package io.swarmd.agent.docker.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarmd.agent.docker.capture.TooLargeException;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.Download;
import io.swarmd.api.v1.RestoreTestResult;
import io.swarmd.api.v1.RestoreTestResult.Outcome;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.identity.file.Directories;
import io.swarmd.model.backup.DataSnapshots;
import io.swarmd.model.backup.RestorePoints;
import io.swarmd.model.backup.RestoreTests;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.resource.Amounts;
import io.swarmd.restic.Restic;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one restore test (docs/services/stack-backups.md, "Restore tests"). It changes no file of the stack. Blocks. */
final class RestoreTester {

  private static final Logger log = LoggerFactory.getLogger(RestoreTester.class);

  private final DataSources sources;
  private final VolumeStepCall call;
  private final StepContext step;
  /** Both by the name of the data. */
  private final Map<String, BackupSnapshot> backups = new LinkedHashMap<>();
  private final Map<String, RestoreTestResult> results = new LinkedHashMap<>();

  RestoreTester(DataSources sources, VolumeStepCall call, StepContext step) {
    this.sources = sources;
    this.call = call;
    this.step = step;
  }

  /** @throws IOException if the target cannot be used, which says nothing about the backup */
  VolumeStepAnswer run() throws IOException {
    Path directory = Files.createDirectory(sources.moves().backups().temporary("test-" + UUID.randomUUID()));
    try {
      Map<VolumeStepCall, Path> restored;
      try (NodeBudget.Admission _ = step.admit(NodeBudget.Lane.BACKGROUND)) {
        choose();
        restored = download(directory);
      }
      if (!restored.isEmpty()) {
        step.report("starting the services");
        results.putAll(new StackTrial(sources, call, restored, hasTodaysServices(), step.cancellation()).run());
      }
    } finally {
      Directories.deleteTree(directory);
    }
    recordInRepository();
    VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder();
    results.forEach((name, result) -> answer.putParts(name, VolumeStepAnswer.newBuilder().setTest(
        backups.containsKey(name) ? result.toBuilder().setBackupTime(backups.get(name).getTime()).build() : result).build()));
    return answer.build();
  }

  static RestoreTestResult result(Outcome outcome, String reason) {
    return RestoreTestResult.newBuilder().setOutcome(outcome).setReason(reason).build();
  }

  /** The newest, whatever earlier tests have found. */
  private void choose() throws IOException {
    Map<String, String> names = new TreeMap<>();
    call.getPartsList().forEach(part -> names.put(part.getVolume(), ""));
    String target = call.getTarget().getName();
    RestorePoints points = new RestorePoints(call.getStack(), call.getSwarmId(), names, Map.of(target, step.restic().backups()));
    Optional<Instant> any = Optional.of(Instant.MAX);
    Map<String, Optional<RestorePoints.Located>> together = points.choose(any);
    for (String name : names.keySet()) {
      together.getOrDefault(name, Optional.empty()).or(() -> points.newest(name, any)).ifPresentOrElse(
          found -> backups.put(name, found.backup()),
          () -> results.put(name, result(Outcome.SKIPPED, "target " + target + " has no backup of it")));
    }
  }

  private boolean hasTodaysServices() {
    return backups.values().stream().map(SnapshotTags::digest)
        .allMatch(digest -> digest.isEmpty() || digest.equals(call.getRevisionDigest()));
  }

  /** Returns the restored files of each part. The other parts have their results then. */
  private Map<VolumeStepCall, Path> download(Path directory) throws IOException {
    Map<String, List<Download>> files = new LinkedHashMap<>();
    for (BackupSnapshot backup : backups.values()) {
      if (SnapshotTags.isDump(backup)) {
        results.put(backup.getHost(), result(Outcome.FILES_CHECKED, "a dump is read, but not loaded"));
        read(backup.getId(), () ->
            step.restic().read(OutputStream.nullOutputStream(), List.of("dump", "--quiet", backup.getId(), VolumeBackup.DUMP)));
      } else {
        files.put(backup.getHost(), List.of(DataSnapshots.download(backup, "")));
      }
    }
    Downloads downloads = Downloads.of(files.values(), step);
    long bytes = downloads.bytes();
    try (NodeBudget.Admission _ = step.budget().reserve(bytes, directory, sources.moves().backups().copies())) {
      step.report("downloading " + Amounts.bytes(bytes));
      for (String snapshot : downloads.snapshots()) {
        read(snapshot, () -> downloads.fetch(snapshot, directory));
      }
    } catch (TooLargeException full) {
      files.keySet().forEach(name -> results.put(name, result(Outcome.SKIPPED, "its node " + full.getMessage())));
    }
    Map<VolumeStepCall, Path> restored = new LinkedHashMap<>();
    for (VolumeStepCall part : call.getPartsList().stream().filter(each -> !results.containsKey(each.getVolume())).toList()) {
      Path data = directory.resolve("data-" + restored.size());
      Downloads.assemble(files.get(part.getVolume()), directory, data);
      restored.put(part, data);
    }
    return restored;
  }

  /** A failure counts against the snapshot only if the target still responds. */
  private void read(String snapshot, VolumeMoves.Work work) throws IOException {
    try {
      work.run();
    } catch (Restic.Failure failure) {
      if (!failure.mayBeOfData() || !step.restic().hasSnapshot(snapshot)) {
        throw failure;
      }
      backups.values().stream().filter(backup -> backup.getId().equals(snapshot))
          .forEach(backup -> results.put(backup.getHost(), result(Outcome.FAILED, failure.getMessage())));
    }
  }

  /** There, the result outlives the stack and the swarm. */
  private void recordInRepository() throws IOException {
    Map<String, List<Outcome>> bySnapshot = new TreeMap<>();
    backups.forEach((name, backup) ->
        bySnapshot.computeIfAbsent(backup.getId(), _ -> new ArrayList<>()).add(results.get(name).getOutcome()));
    for (Map.Entry<String, List<Outcome>> snapshot : bySnapshot.entrySet()) {
      Optional<Outcome> outcome = RestoreTests.worst(snapshot.getValue());
      if (outcome.isEmpty() || call.getTarget().getReadOnly()) {
        continue;
      }
      String[] options =
          Restic.options(DataSnapshots.testResult(call, snapshot.getKey(), outcome.get()).build()).toArray(String[]::new);
      try (NodeBudget.Admission _ = step.admit(NodeBudget.Lane.BACKGROUND)) {
        step.restic().whenUnlocked(() ->
            step.restic().save("result", file -> file.write((outcome.get() + "\n").getBytes(UTF_8)), options));
      } catch (IOException failure) {
        // A failure must raise its alert nevertheless.
        if (outcome.get() != Outcome.FAILED) {
          throw failure;
        }
        log.info("the failed test of a backup was not recorded in its target: {}", failure.getMessage());
      }
    }
  }
}
