package io.swarmd.swarmd.migration;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.file.DirectoryState;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.swarmd.failure.FailureMessage;
import io.swarmd.swarmd.flags.Options;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the migrations of a node's files, and lists the finished ones in a file (docs/internals/migrations.md). */
public final class FileMigrator {

  private static final Logger log = LoggerFactory.getLogger(FileMigrator.class);

  private final StateDirectory directory;
  private final Path record;

  public FileMigrator(StateDirectory directory) {
    this.directory = directory;
    this.record = directory.path().resolve("migrations");
  }

  /**
   * Does nothing unless a node has run in the directory.
   *
   * @throws IdentityException if a file cannot be migrated
   */
  public void migrate(Options options) {
    if (!DirectoryState.hasRun(directory.path())) {
      return;
    }
    List<String> finished = new ArrayList<>(read());
    for (FileMigration migration : FileMigration.ALL) {
      if (!finished.contains(migration.name())) {
        run(migration, options);
        finished.add(migration.name());
        write(finished);
      }
    }
  }

  private void run(FileMigration migration, Options options) {
    try {
      migration.migrate(directory, options);
    } catch (IOException failed) {
      throw new IdentityException("cannot migrate the files in " + directory.path() + " (" + migration.name() + "): "
          + FailureMessage.of(failed), failed);
    }
  }

  /** Whether the last node that has run here was of this release, or of one with the same migrations. */
  public boolean isCurrent() {
    return read().equals(allNames());
  }

  /**
   * Records that a node of this release runs here. The files of a new one need no migration. After a downgrade, those of the
   * later release have to run again.
   */
  public void markCurrent() {
    if (!isCurrent()) {
      write(allNames());
    }
  }

  private static List<String> allNames() {
    return FileMigration.ALL.stream().map(FileMigration::name).toList();
  }

  private List<String> read() {
    try {
      return Files.readAllLines(record);
    } catch (IOException missingOrDamaged) {
      return List.of();
    }
  }

  /** A node with a full disk must still start, and migrations can be repeated. */
  private void write(List<String> finished) {
    try {
      DurableFile.write(record, (String.join("\n", finished) + "\n").getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
    } catch (IOException failed) {
      log.warn("cannot record the finished migrations in {}: {}", record, FailureMessage.of(failed));
    }
  }
}
