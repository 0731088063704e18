package io.swarmd.agent.docker.capture;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Brings several kept copies to one moment. Its directory is their journal: passes fill it and leave the copies alone, one file
 * commits it for all, and only then is it applied. A reader of a copy therefore delays neither the passes nor the pause. For one
 * thread.
 */
public final class Round implements AutoCloseable {

  static final String COMMITTED = "committed";

  private final KeptCopies copies;
  private final Path directory;
  private final Map<String, FileCapture> captures = new LinkedHashMap<>();
  private boolean isApplied;

  Round(KeptCopies copies, Path directory) {
    this.copies = copies;
    this.directory = directory;
  }

  /** @param source a directory or a single file */
  public FileCapture add(String name, Path source) throws IOException {
    FileCapture capture = copies.capture(name, source.toRealPath(), directory);
    captures.put(name, capture);
    return capture;
  }

  /** Leaves this copy as it is. */
  public void drop(String name) throws IOException {
    FileCapture capture = captures.remove(name);
    if (capture != null) {
      copies.endRound(capture.copy(), false);
      Directories.deleteTree(capture.directory());
    }
  }

  /** Call this once all captures are of one moment. */
  public void commit(Cancellation cancellation) throws IOException {
    List<FileCapture> touched = captures.values().stream().filter(FileCapture::isTouched).toList();
    if (!touched.isEmpty()) {
      for (FileCapture capture : touched) {
        copies.beginChange(capture.copy(), cancellation);
      }
      seal();
      for (FileCapture capture : touched) {
        copies.apply(capture.copy(), capture.directory(), OptionalLong.of(capture.allocatedBytes()));
      }
    }
    isApplied = true;
  }

  /** After this, the next process applies the round if this one dies. */
  void seal() throws IOException {
    SystemCalls.syncFileSystem(directory.toString());
    DurableFile.write(directory.resolve(COMMITTED), new byte[0], DurableFile.PRIVATE);
  }

  @Override
  public void close() throws IOException {
    try {
      copies.finish(directory);
    } finally {
      captures.values().forEach(capture -> copies.endRound(capture.copy(), isApplied));
      copies.endRound();
    }
  }
}
