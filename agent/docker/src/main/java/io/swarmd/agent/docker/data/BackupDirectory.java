package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.capture.KeptCopies;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.isolated.IsolatedStack;
import io.swarmd.identity.file.Directories;
import io.swarmd.model.digest.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directory in which a node has the kept copies and the temporary files of backups. Calls block and are thread-safe. */
final class BackupDirectory implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(BackupDirectory.class);

  /** In the Engine's directory, whose disk is meant for data. */
  private static final String NAME = "swarmd-backups";

  /** Survives a restart, after which the leader continues with the upload. */
  private static final String RUNS = "runs";
  private static final Duration RUN_RETENTION = Duration.ofDays(1);

  private record Opened(Path root, KeptCopies copies) {}

  private final Engine engine;
  private final VolumeMoves moves;
  private volatile Optional<Opened> opened = Optional.empty();
  private boolean hasLeftovers = true;

  BackupDirectory(Engine engine, VolumeMoves moves) {
    this.engine = engine;
    this.moves = moves;
  }

  /** Unpauses and deletes what an earlier process has left. */
  synchronized void removeLeftovers() throws IOException {
    if (!hasLeftovers) {
      return;
    }
    moves.pausedContainers().unpause();
    try {
      IsolatedStack.removeAll(engine);
    } catch (EngineRefusal refused) {
      log.info("a container or network of a restore test was not removed: {}", refused.getMessage());
    }
    Path root = Path.of(engine.json("/info").path("DockerRootDir").asText(), NAME);
    if (Files.isDirectory(root)) {
      for (Path entry : Directories.children(root)) {
        if (!KeptCopies.ENTRIES.contains(entry.getFileName().toString()) && !entry.endsWith(RUNS)) {
          KeptCopies.deleteLeftover(entry);
        }
      }
      opened = Optional.of(new Opened(root, new KeptCopies(root)));
    }
    hasLeftovers = false;
  }

  /** Only root can enter it, as copies may have set-ID files. */
  private synchronized Opened open() throws IOException {
    removeLeftovers();
    if (opened.isEmpty() || !Files.isDirectory(opened.get().root())) {
      close();
      Path root = Files.createDirectories(new VolumeDirectories(engine, moves.volumes()).engineRoot().resolve(NAME),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      opened = Optional.of(new Opened(root, new KeptCopies(root)));
    }
    return opened.get();
  }

  KeptCopies copies() throws IOException {
    return open().copies();
  }

  /** A path that the caller deletes, or else the next process. */
  Path temporary(String name) throws IOException {
    return open().root().resolve(name);
  }

  /** For what one backup needs from its capture until its uploads. It expires, as the node cannot tell which is the last. */
  Path ofRun(String id) throws IOException {
    Path runs = Files.createDirectories(open().root().resolve(RUNS));
    for (Path run : Directories.children(runs)) {
      if (Instant.ofEpochMilli(run.toFile().lastModified()).plus(RUN_RETENTION).isBefore(Instant.now())) {
        Directories.deleteTree(run);
      }
    }
    return Files.createDirectories(runs.resolve(Sha256.hex(id)));
  }

  /** Data that a user removes must not stay on the disk. */
  void deleteCopyOf(String name) throws IOException {
    Optional<Opened> current = opened;
    if (current.isPresent()) {
      current.get().copies().delete(name);
    }
  }

  @Override
  public void close() {
    opened.ifPresent(directory -> directory.copies().close());
  }
}
