package io.swarmd.swarmd.repair;

import io.swarmd.identity.file.DurableFile;
import io.swarmd.raftstore.state.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;

/**
 * Moves Raft directories within a state directory. It never deletes one that was in use.
 *
 * @param root the state directory
 */
public record RaftDirectories(Path root) {
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("'raft-damaged-'uuuuMMdd-HHmmss").withZone(ZoneOffset.UTC);

  Path current() {
    return root.resolve("raft");
  }

  /** Holds the fault from just before the member is removed. */
  Path leaving() {
    return current().resolve("leaving");
  }

  Path lastRepair() {
    return root.resolve("raft-repair");
  }

  public boolean wasRepaired() {
    return Files.exists(lastRepair());
  }

  /** It is complete before {@link #current} is set aside. */
  Path rebuilt() {
    return root.resolve("raft-rebuilt");
  }

  /** Returns the new name; empty if there is no directory. */
  Optional<Path> setAside(Instant now) throws IOException {
    if (!Files.exists(current())) {
      return Optional.empty();
    }
    Path aside = root.resolve(NAME.format(now));
    for (int number = 2; Files.exists(aside); number++) {
      aside = root.resolve(NAME.format(now) + "-" + number);
    }
    DurableFile.rename(current(), aside);
    return Optional.of(aside.getFileName());
  }

  /** The history of a sole manager has no other copy. */
  void copyHistory() throws IOException {
    Path target = Files.createDirectories(rebuilt().resolve("history"));
    for (Path file : FileTrees.children(current().resolve("history"))) {
      Files.copy(file, target.resolve(file.getFileName()));
    }
  }

  /** Moves a rebuilt directory into place, or deletes one that was left before its predecessor was set aside. */
  public void finishRebuild() throws IOException {
    if (Files.exists(current())) {
      FileTrees.delete(rebuilt());
    } else if (Files.exists(rebuilt())) {
      DurableFile.rename(rebuilt(), current());
    }
  }

  /** For the message of a manager that cannot repair itself. */
  String backupAdvice() throws IOException {
    List<Path> backups = FileTrees.children(root.resolve("backups")).stream()
        .filter(file -> file.toString().endsWith(".backup")).toList();
    return backups.isEmpty() ? "restore a backup or a copy of the state directory (" + root.resolve("backups") + " has none)"
        : "restore its newest backup, " + backups.getLast() + ", after renaming " + root + ", which has the key";
  }
}
