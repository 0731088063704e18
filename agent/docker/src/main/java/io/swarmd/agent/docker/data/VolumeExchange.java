package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.data.SwapJournal.Phase;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Exchanges the directories of two volumes, as Engines cannot rename one. Each holds the files, the stamp, and a journal of
 * restores, so one rename changes all three: a run has swapped exactly if the volume's journal says so.
 *
 * @param spare may be the volume itself, and then only the journal changes
 */
record VolumeExchange(Path volume, Path spare) {

  /** Where a complete download waits. */
  static Path download(Path spare) {
    return spare.resolve("fetched");
  }

  Path download() {
    return download(spare);
  }

  SwapJournal.Entry state(String run) throws IOException {
    SwapJournal.Entry own = new SwapJournal(volume).of(run);
    SwapJournal.Entry ofSpare = new SwapJournal(spare).of(run);
    return own.phase() == Phase.NEW && ofSpare.phase() == Phase.ABORTED ? ofSpare : own;
  }

  boolean isPrepared(String run) throws IOException {
    return new SwapJournal(spare).of(run).phase() == Phase.SWAPPED;
  }

  /** Writes the journal that the volume will have. */
  void prepare(String run) throws IOException {
    SwapJournal journal = new SwapJournal(spare);
    Stream<SwapJournal.Entry> aborted = journal.entries().stream().filter(entry -> entry.phase() == Phase.ABORTED);
    journal.write(Stream.concat(aborted, new SwapJournal(volume).entries().stream()).toList(),
        new SwapJournal.Entry(run, Phase.SWAPPED, ""));
  }

  void abort(String run, String error) throws IOException {
    new SwapJournal(spare).enter(run, Phase.ABORTED, error);
  }

  boolean hasDownload() {
    return Files.isDirectory(download().resolve(EngineVolumes.DATA), LinkOption.NOFOLLOW_LINKS);
  }

  /** Makes the download the spare's files. Fails if it has others. */
  void installDownload() throws IOException {
    if (hasDownload()) {
      DurableFile.rename(download().resolve(EngineVolumes.DATA), spare.resolve(EngineVolumes.DATA));
    }
    Directories.deleteTree(download());
  }

  void exchange() throws IOException {
    if (!volume.equals(spare) && !SystemCalls.exchange(volume.toString(), spare.toString())) {
      DurableFile.rename(spare, incoming());
      finishRenames();
    }
    Directories.sync(volume.getParent());
  }

  /** The spare's name during the three renames on a file system without an atomic exchange, such as ZFS before 2.2. */
  Path incoming() {
    return spare.resolveSibling("." + spare.getFileName());
  }

  /** Completes the renames after the first one, also after a crash. Returns whether any were left. */
  boolean finishRenames() throws IOException {
    if (!Files.exists(incoming())) {
      return false;
    }
    if (!Files.exists(spare)) {
      DurableFile.rename(volume, spare);
    }
    // The Engine may have created an empty volume since.
    Files.deleteIfExists(volume.resolve(EngineVolumes.DATA));
    DurableFile.rename(incoming(), volume);
    return true;
  }
}
