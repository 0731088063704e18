package io.swarmd.identity.file;

import io.swarmd.identity.IdentityException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that exists while a state directory is filled from a backup or a Docker Engine. After a crash it shows that the other
 * files are incomplete, and that no node has ever run from them.
 */
public record ImportMarker(Path directory) {

  private static final String OWN_CERTIFICATES = "importing";
  private static final String PROVIDED_CERTIFICATES = "importing-with-certificates";

  public boolean exists() {
    return Files.exists(directory.resolve(OWN_CERTIFICATES)) || Files.exists(directory.resolve(PROVIDED_CERTIFICATES));
  }

  /** @param hasCertificates whether an operator has provided them, so that they must outlast the import */
  public void create(boolean hasCertificates) {
    Path file = directory.resolve(hasCertificates ? PROVIDED_CERTIFICATES : OWN_CERTIFICATES);
    try {
      // Not by a temporary file, which would stay after a crash and block the next import.
      Files.createFile(file);
      Directories.sync(directory);
    } catch (IOException failed) {
      throw new IdentityException("cannot write " + file + ": " + FileFailure.of(failed), failed);
    }
  }

  /** Makes the imported files valid. */
  public void delete() {
    try {
      Directories.sync(directory);
      Files.deleteIfExists(directory.resolve(OWN_CERTIFICATES));
      Files.deleteIfExists(directory.resolve(PROVIDED_CERTIFICATES));
      Directories.sync(directory);
    } catch (IOException failed) {
      throw new IdentityException("cannot finish the import into " + directory + ": " + FileFailure.of(failed), failed);
    }
  }

  /** Deletes what an unfinished import has written. Does nothing without the marker. */
  public void rollBack() {
    if (!exists()) {
      return;
    }
    try {
      Directories.deleteTree(directory.resolve("raft"));
      if (Files.exists(directory.resolve(OWN_CERTIFICATES))) {
        Directories.deleteTree(directory.resolve(StateDirectory.CERTIFICATES));
      }
    } catch (IOException failed) {
      throw new IdentityException("cannot roll back the import into " + directory + ": " + FileFailure.of(failed), failed);
    }
    delete();
  }
}
