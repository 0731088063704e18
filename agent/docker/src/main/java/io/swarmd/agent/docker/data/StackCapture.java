package io.swarmd.agent.docker.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarmd.agent.docker.capture.FileCapture;
import io.swarmd.agent.docker.capture.KeptCopies;
import io.swarmd.agent.docker.capture.Round;
import io.swarmd.agent.docker.capture.TooLargeException;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.DataSnapshots;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The step CAPTURE: one round for all of a backup's data in pause mode. The others are only checked. For one step; blocks. */
final class StackCapture {

  /** The files in the run's directory. */
  static final String MOMENT = "moment";
  private static final String ATTEMPTS = "attempts";

  /** A power failure may end the first attempt. A second one that does not end has probably crashed the daemon. */
  private static final int MAX_ATTEMPTS = 2;

  private record Part(VolumeStepCall call, DataFiles files, FileCapture capture) {}

  private final DataSources sources;
  private final BackupDirectory directory;
  private final VolumeStepCall call;
  private final StepContext step;
  private final VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder();

  StackCapture(DataSources sources, VolumeStepCall call, StepContext step) {
    this.sources = sources;
    this.directory = sources.moves().backups();
    this.call = call;
    this.step = step;
  }

  VolumeStepAnswer run() throws IOException {
    Path run = directory.ofRun(call.getRun().getId());
    KeptCopies copies = directory.copies();
    try (Round round = copies.beginRound(step.cancellation())) {
      step.cancellation().check();
      Path attempts = countAttempt(run.resolve(ATTEMPTS));
      try {
        Instant moment = capture(round, copies);
        DurableFile.write(run.resolve(DataSnapshots.ENCRYPTED_MANIFEST), call.getManifest().toByteArray(), DurableFile.PRIVATE);
        DurableFile.write(run.resolve(MOMENT), moment.toString().getBytes(UTF_8), DurableFile.PRIVATE);
      } finally {
        Files.deleteIfExists(attempts);
      }
    } catch (TooLargeException tooLarge) {
      throw new IOException(withHint(tooLarge), tooLarge);
    }
    return answer.build();
  }

  private static Path countAttempt(Path attempts) throws IOException {
    long unfinished = Files.exists(attempts) ? Files.size(attempts) : 0;
    if (unfinished >= MAX_ATTEMPTS) {
      throw new IOException("swarmd on its node has stopped twice while it copied the files: see its log");
    }
    return Files.write(attempts, new byte[(int) unfinished + 1]);
  }

  private static String withHint(TooLargeException tooLarge) {
    return tooLarge.getMessage() + ": " + BackupLabels.LIVE_HINT;
  }

  private Instant capture(Round round, KeptCopies copies) throws IOException {
    Instant began = Instant.now();
    List<Part> parts = new ArrayList<>();
    boolean hasChanges = false;
    for (VolumeStepCall part : call.getPartsList()) {
      answer.putParts(part.getVolume(), VolumeStepAnswer.getDefaultInstance());
      try {
        DataFiles files = sources.files(part);
        if (BackupLabels.pausesTasks(part.getRun().getPlan())) {
          step.report(VolumeNames.describe(part.getVolume()));
          FileCapture capture = round.add(files.name(), files.path());
          hasChanges |= capture.livePass(step.cancellation());
          parts.add(new Part(part, files, capture));
        }
      } catch (IOException failure) {
        // A volume that is lost or too large must not prevent the backups of the others.
        step.cancellation().check();
        round.drop(DataFiles.nameIn(part));
        answer.putParts(part.getVolume(), failure instanceof TooLargeException tooLarge
            ? VolumeStepAnswer.newBuilder().setError(withHint(tooLarge)).build() : VolumeSteps.failed(failure));
      }
    }
    Instant moment = hasChanges ? bringToOneMoment(parts) : began;
    for (Part part : parts) {
      // The volume may have been pruned meanwhile.
      sources.requireClaimed(part.call());
    }
    round.commit(step.cancellation());
    for (Part part : parts) {
      answer.putParts(part.call().getVolume(), VolumeStepAnswer.newBuilder().setTracingProblem(copies.tracingProblem())
          .setVersion(copies.of(part.files().name()).facts().version()).build());
    }
    return moment;
  }

  private Instant bringToOneMoment(List<Part> parts) throws IOException {
    step.report("what has changed meanwhile");
    Map<DataFiles, FileCapture> captures = new LinkedHashMap<>();
    parts.forEach(part -> captures.put(part.files(), part.capture()));
    VolumeRun strictest = Collections.min(parts.stream().map(part -> part.call().getRun()).toList(),
        Comparator.comparing(run -> BackupLabels.maxDowntime(run.getPlan())));
    List<PostgresOnlineCopy> databases = new ArrayList<>();
    StringBuilder limitExceeded = new StringBuilder(VolumeBackup.downtimeExceeded(strictest));
    try {
      for (Part part : parts) {
        PostgresOnlineCopy.of(sources.engine(), part.files(), part.capture(), step.cancellation(),
            why -> limitExceeded.append("; PostgreSQL could not be copied online: ").append(why)).ifPresent(databases::add);
      }
      Instant moment = new WriterPause(sources.engine(), sources.moves().pausedContainers(), captures,
          BackupLabels.maxDowntime(strictest.getPlan()), limitExceeded.toString()).run(step.cancellation());
      for (PostgresOnlineCopy database : databases) {
        database.finish(step.cancellation());
      }
      return moment;
    } finally {
      databases.forEach(PostgresOnlineCopy::close);
    }
  }
}
