package io.swarmd.agent.docker.data;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Exchanges the directories of two volumes, as Engines cannot rename one. Each holds the files, the stamp, and a journal of
 * restores, so one rename changes all three: a run has swapped exactly if the volume's journal says so.
 *
 * @param spare may be the volume itself, and then only the journal changes
 */
record VolumeExchange(Path volume, Path spare) {

  private static final String JOURNAL = "swarmd-restores";
  private static final String SWAPPED = "swapped ";
  private static final String ABORTED = "aborted ";
  private static final int MAX_JOURNAL_LINES = 100;

  /** Where a complete download waits, as in release 0.4. */
  Path download() {
    return spare.resolve("fetched");
  }

  boolean hasSwapped(String run) throws IOException {
    return journal(volume).contains(SWAPPED + run);
  }

  boolean isAborted(String run) throws IOException {
    return journal(spare).contains(ABORTED + run) || journal(volume).contains(ABORTED + run);
  }

  boolean isPrepared(String run) throws IOException {
    return journal(spare).contains(SWAPPED + run);
  }

  /** Writes the journal that the volume will have. */
  void prepare(String run) throws IOException {
    Stream<String> aborted = journal(spare).stream().filter(line -> line.startsWith(ABORTED));
    write(Stream.concat(aborted, journal(volume).stream()), SWAPPED + run);
  }

  /** Makes sure that the run never swaps. */
  void abort(String run) throws IOException {
    write(journal(spare).stream().filter(line -> !line.equals(SWAPPED + run)), ABORTED + run);
  }

  private void write(Stream<String> earlier, String line) throws IOException {
    List<String> lines = Stream.concat(earlier, Stream.of(line)).distinct().toList();
    String text = String.join("\n", lines.subList(Math.max(0, lines.size() - MAX_JOURNAL_LINES), lines.size()));
    DurableFile.write(spare.resolve(JOURNAL), text.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
  }

  private static List<String> journal(Path directory) throws IOException {
    try {
      return Files.readAllLines(directory.resolve(JOURNAL));
    } catch (NoSuchFileException none) {
      return List.of();
    }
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
