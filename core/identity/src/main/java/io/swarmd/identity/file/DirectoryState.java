package io.swarmd.identity.file;

import io.swarmd.identity.IdentityException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a state directory holds (docs/reference/identity/certificates.md, section 2). Only an empty one may create or join a
 * swarm. The names of its files decide, so this needs neither the unlock key nor a correct clock.
 */
public sealed interface DirectoryState {

  /**
   * No node has run here. Backups and unrelated files do not count.
   *
   * @param hasRoots whether an operator or an interrupted start has left a root certificate or its key
   */
  record Empty(boolean hasRoots) implements DirectoryState {}

  /** Root, certificate and key exist. The node stays in its swarm whatever else is missing. */
  record Member() implements DirectoryState {}

  /** @param message names the missing file and the remedy */
  record Damaged(String message) implements DirectoryState {}

  /** @throws IdentityException when the directory is damaged */
  default boolean isMemberOrThrow() {
    if (this instanceof Damaged(String message)) {
      throw new IdentityException(message);
    }
    return this instanceof Member;
  }

  /** Another process may have locked the directory. */
  static DirectoryState of(Path directory) {
    return of(StoredNode.in(directory).files());
  }

  /** The state of the directory that contains these certificates. */
  static DirectoryState of(CertificateFiles files) {
    Path directory = files.stateDirectory();
    if (new ImportMarker(directory).exists()) {
      return new Damaged("the import of a swarm into " + directory + " was interrupted: repeat it with --restore or --take-over");
    }
    Optional<String> missing = files.missingFile();
    if (missing.isEmpty()) {
      return new Member();
    }
    Optional<String> remains = managerData(directory).map(data -> "a manager's data is in " + data);
    // A locked swarm whose creation starts over has deleted its own store and identity.
    if (remains.isEmpty() && !files.isFounding()) {
      remains = Stream.concat(files.nodeFiles(), Stream.of(StateDirectory.taskDatabase(directory))).filter(Files::exists)
          .findFirst().map(file -> file + " belongs to a node of a swarm");
    }
    return remains.<DirectoryState>map(found -> new Damaged(found + ", but " + missing.get() + files.remedy()))
        .orElseGet(() -> new Empty(files.hasRoots()));
  }

  /** Whether a member has run here. Otherwise its certificates, if any, come from an operator or an interrupted start. */
  static boolean hasRun(Path directory) {
    return of(directory) instanceof Member && (Files.exists(StateDirectory.managerList(directory))
        || Files.exists(StateDirectory.taskDatabase(directory)) || managerData(directory).isPresent());
  }

  /** A manager's store, or what its repair has left. */
  static Optional<Path> managerData(Path directory) {
    return Stream.ofNullable(directory.toFile().list()).flatMap(Arrays::stream).sorted()
        .filter(name -> name.equals("raft") || name.equals("raft-repair") || name.startsWith("raft-damaged"))
        .map(directory::resolve)
        // An empty directory may be a mount point for the store.
        .filter(entry -> !Arrays.equals(entry.toFile().list(), new String[0])).findFirst();
  }
}
