package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.capture.FileCapture;
import io.swarmd.agent.docker.data.DataFiles.Use;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.identity.file.Directories;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a large PostgreSQL database as a base backup, so that a pause has to cover only its write-ahead log. The server replays
 * that log to the moment of the pause (docs/reference/volume-backups.md, "Pause mode"). Calls block.
 *
 * @param directory the server's data directory, relative to the captured files
 * @param label {@code backup_label} in hexadecimal, which tells the server where to begin
 */
record PostgresOnlineCopy(PsqlSession session, FileCapture capture, Path directory, String label) implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(PostgresOnlineCopy.class);
  /** Less is compared in a short pause, even on a slow disk. */
  private static final long MIN_BYTES = 128L << 20;
  private static final String LABEL_FILE = "backup_label";
  private static final int RENAMED_IN_VERSION = 150_000;

  /**
   * Empty if the files have no such database, tracing keeps its pause short anyway, or its server cannot be used.
   *
   * @param onFailure learns why in the last case
   */
  static Optional<PostgresOnlineCopy> of(Engine engine, DataFiles files, FileCapture capture, Cancellation cancellation,
      Consumer<String> onFailure) throws IOException {
    Optional<Path> directory = largeDirectory(files.path().toRealPath(), cancellation);
    // The capture's paths are bytes, which only ASCII text equals.
    if (directory.isEmpty() || !directory.get().toString().matches("\\p{ASCII}*") || capture.isTraced()) {
      return Optional.empty();
    }
    for (Use writer : DataFiles.allUses(engine).stream().filter(files::isWrittenBy).filter(use -> !use.isPaused()).toList()) {
      try {
        return Optional.of(copy(new PsqlSession(engine, writer.containerId()), files, directory.get(), capture, cancellation));
      } catch (IOException | RuntimeException failure) {
        cancellation.check();
        log.info("no online copy of {} in container {}: {}", files.name(), writer.containerName(), failure.getMessage());
        onFailure.accept(failure.getMessage());
      }
    }
    return Optional.empty();
  }

  /** Files of tablespaces would be newer than the base backup. */
  private static Optional<Path> largeDirectory(Path root, Cancellation cancellation) {
    try {
      for (Path lock : PostgresServers.lockFiles(root)) {
        Path data = lock.getParent();
        if (Directories.children(data.resolve("pg_tblspc")).isEmpty() && !Files.exists(data.resolve(LABEL_FILE))
            && BackupScan.run(data.resolve("base"), Optional.empty(), cancellation) >= MIN_BYTES) {
          return Optional.of(root.relativize(data));
        }
      }
    } catch (IOException | UncheckedIOException changing) {
      log.debug("cannot look for PostgreSQL in {}", root, changing);
    }
    return Optional.empty();
  }

  private static PostgresOnlineCopy copy(PsqlSession session, DataFiles files, Path directory, FileCapture capture,
      Cancellation cancellation) throws IOException {
    try {
      requireServerOf(files.path().resolve(directory).resolve(PostgresServers.LOCK_FILE), session, cancellation);
      boolean isRenamed = Integer.parseInt(session.query("show server_version_num", cancellation)) >= RENAMED_IN_VERSION;
      // The slot keeps the log until the session ends.
      session.query("select pg_create_physical_replication_slot('swarmd_' || pg_backend_pid(), true, true)", cancellation);
      session.query("select " + (isRenamed ? "pg_backup_start('swarmd', true)" : "pg_start_backup('swarmd', true, false)"),
          cancellation);
      capture.onlinePass(cancellation);
      String label = session.query("select encode(convert_to(labelfile, 'UTF8'), 'hex') from "
          + (isRenamed ? "pg_backup_stop(false)" : "pg_stop_backup(false, false)"), cancellation);
      capture.freeze(path -> isInBaseBackup(directory, path));
      log.info("PostgreSQL in {} is copied online", files.name());
      return new PostgresOnlineCopy(session, capture, directory, label);
    } catch (IOException | RuntimeException failure) {
      session.close();
      throw failure;
    }
  }

  /** psql may reach another server, by variables of the container. A standby has other rules for its backups. */
  private static void requireServerOf(Path lockFile, PsqlSession session, Cancellation cancellation) throws IOException {
    String lock =
        session.query("select replace(pg_read_file('postmaster.pid'), chr(10), ' ') || pg_is_in_recovery()", cancellation);
    if (!lock.equals(String.join(" ", PostgresServers.readLock(lockFile)) + " false")) {
      throw new IOException("its psql does not reach the primary server of these files");
    }
  }

  /** The control file is left to the pause too, as it could be read while it is written. */
  private static boolean isInBaseBackup(Path directory, String path) {
    String prefix = directory.toString().isEmpty() ? "" : directory + "/";
    return path.startsWith(prefix) && !path.substring(prefix.length()).matches("(?s)|pg_wal(/.*)?|global/pg_control");
  }

  /** Completes the copy. Call this after the pause. */
  void finish(Cancellation cancellation) throws IOException {
    String slots = "select count(restart_lsn) from pg_replication_slots where slot_name = 'swarmd_' || pg_backend_pid()";
    if (!session.query(slots, cancellation).equals("1")) {
      throw new IOException("PostgreSQL has removed log files during the copy: raise its max_slot_wal_keep_size");
    }
    capture.addFile(directory.toString(), LABEL_FILE, HexFormat.of().parseHex(label));
  }

  @Override
  public void close() {
    session.close();
  }
}
