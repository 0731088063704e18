package io.swarmd.embed.start;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A directory for sockets, deleted when it is closed or, at the latest, when the program exits. */
public record TemporaryDirectory(Path path, Thread atExit) implements AutoCloseable {

  /** @throws UncheckedIOException when it cannot be created */
  public static TemporaryDirectory create() {
    try {
      Path path = Files.createTempDirectory("swarm-" + ProcessHandle.current().pid() + "-");
      Thread atExit = new Thread(() -> delete(path), "delete-" + path.getFileName());
      Runtime.getRuntime().addShutdownHook(atExit);
      return new TemporaryDirectory(path, atExit);
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot create a socket directory in "
          + System.getProperty("java.io.tmpdir") + ": " + failed.getMessage(), failed);
    }
  }

  private static void delete(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.deleteIfExists(file);
      }
      Files.deleteIfExists(directory);
    } catch (IOException gone) {
      // It has been deleted already.
    }
  }

  @Override
  public void close() {
    delete(path);
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException exiting) {
      // The shutdown hook has run, or is running.
    }
  }
}
