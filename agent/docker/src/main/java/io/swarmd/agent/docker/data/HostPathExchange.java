package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.data.SwapJournal.Phase;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.data.VolumeChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Exchanges the files of a host path with those of a spare volume (docs/reference/volume-backups.md, "Host paths"). This cannot
 * be atomic, so the journal of the spare has the phase, and each phase can be repeated.
 *
 * @param spare the Engine's directory of that volume
 * @param incoming has the new files: the spare's own, or a download beside them
 */
record HostPathExchange(Path spare, Path incoming, String runId) {

  /** Holds the old files and their stamp, as the directory of a volume does. */
  private Path outgoing() {
    return spare.resolve("outgoing");
  }

  private Path missingMarker() {
    return outgoing().resolve("missing");
  }

  /** The spare's own files. */
  Path data() {
    return spare.resolve(EngineVolumes.DATA);
  }

  SwapJournal.Entry state() throws IOException {
    return new SwapJournal(spare).of(runId);
  }

  private void enter(Phase phase, String error) throws IOException {
    new SwapJournal(spare).enter(runId, phase, error);
  }

  /** Leaves the phase NEW, unless it throws. */
  void saveOldFiles(Path path, Optional<byte[]> stamp) throws IOException {
    new HostPathFiles(path, spare).copyTo(outgoing().resolve(EngineVolumes.DATA));
    if (!Files.exists(path)) {
      Files.write(missingMarker(), new byte[0]);
    }
    if (stamp.isPresent()) {
      DurableFile.write(outgoing().resolve(VolumeChecks.STAMP_FILE), stamp.get(), DurableFile.PRIVATE);
    }
    SystemCalls.syncFileSystem(spare.toString());
    enter(Phase.REPLACING, "");
  }

  /** Reaches the phase REPLACED or ABORTED, unless it throws. */
  void replace(Path path) throws IOException {
    try {
      install(incoming, path);
    } catch (IOException failure) {
      install(outgoing().resolve(EngineVolumes.DATA), path);
      if (Files.exists(missingMarker())) {
        // A task would start on an empty directory.
        Files.delete(path);
      }
      enter(Phase.ABORTED, String.valueOf(failure.getMessage()));
      Directories.deleteTree(outgoing());
      return;
    }
    enter(Phase.REPLACED, "");
  }

  private void install(Path data, Path path) throws IOException {
    new HostPathFiles(path, spare).replaceWith(data);
    SystemCalls.syncFileSystem(path.toString());
  }

  /** Ends the phase NEW. A partial copy may have filled the disk, so it goes first. */
  void giveUp(String error) throws IOException {
    Directories.deleteTree(outgoing());
    enter(Phase.ABORTED, error);
  }

  /** Makes the old files the spare's own. */
  void finish() throws IOException {
    if (Files.exists(outgoing().resolve(EngineVolumes.DATA))) {
      Directories.deleteTree(incoming);
      Directories.deleteTree(data());
      Files.deleteIfExists(spare.resolve(VolumeChecks.STAMP_FILE));
      DurableFile.rename(outgoing().resolve(EngineVolumes.DATA), data());
    }
    if (Files.exists(outgoing().resolve(VolumeChecks.STAMP_FILE))) {
      DurableFile.rename(outgoing().resolve(VolumeChecks.STAMP_FILE), spare.resolve(VolumeChecks.STAMP_FILE));
    }
    Directories.deleteTree(outgoing());
    enter(Phase.SWAPPED, "");
  }
}
