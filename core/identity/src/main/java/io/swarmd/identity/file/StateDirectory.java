package io.swarmd.identity.file;

import io.swarmd.identity.IdentityException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/**
 * A node's state directory, locked by this process while it is open. The operating system releases the lock when the process ends
 * for any reason.
 */
public final class StateDirectory implements AutoCloseable {

  private static final String LOCK = "swarmd.lock";
  private static final String BACKUPS = "backups";
  private static final String WEB_LINK = "web-link";
  static final String CERTIFICATES = "certificates";

  private final Path path;
  private final FileChannel lockFile;
  private final CertificateFiles certificates;

  private StateDirectory(Path path, FileChannel lockFile) {
    this.path = path;
    this.lockFile = lockFile;
    this.certificates = new CertificateFiles(path.resolve(CERTIFICATES));
  }

  /**
   * Locks the directory; creates it if missing, readable by the owner only.
   *
   * @throws IdentityException when it cannot be written, or another process has locked it
   */
  public static StateDirectory open(Path path) {
    try {
      if (!Files.isDirectory(path)) {
        Files.createDirectories(path,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      }
      FileChannel lockFile = FileChannel.open(path.resolve(LOCK),
          StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      return new StateDirectory(path, lock(path, lockFile));
    } catch (IOException failed) {
      throw new IdentityException("cannot use state directory " + path + ": " + FileFailure.of(failed), failed);
    }
  }

  private static FileChannel lock(Path path, FileChannel lockFile) throws IOException {
    try {
      FileLock lock = lockFile.tryLock();
      if (lock != null) {
        return lockFile;
      }
    } catch (OverlappingFileLockException heldByThisProcess) {
      // A node in this same process holds the lock.
    }
    lockFile.close();
    throw new IdentityException("state directory " + path + " is in use by another process");
  }

  public Path path() {
    return path;
  }

  /** Certificates and keys. */
  public CertificateFiles certificates() {
    return certificates;
  }

  /** The file with the managers the node knows; see {@code ManagerList}. */
  public Path managerList() {
    return managerList(path);
  }

  /** The same for a directory that is not open. */
  public static Path managerList(Path directory) {
    return directory.resolve("state.json");
  }

  /** The file with the next one-time link of the web UI. It belongs to the daemon, which outlasts its node. */
  public static Path webLink(Path directory) {
    return directory.resolve(WEB_LINK);
  }

  /** The agent's task database. */
  public static Path taskDatabase(Path directory) {
    return directory.resolve("worker").resolve("tasks");
  }

  /** Moves the automatic backups of an earlier node into a subdirectory: a new manager would delete them as its own oldest. */
  public void keepFormerBackups() {
    Path backups = path.resolve(BACKUPS);
    try {
      for (Path file : Files.isDirectory(backups) ? Directories.children(backups) : List.<Path>of()) {
        if (file.getFileName().toString().matches("swarm-.*\\.backup")) {
          DurableFile.rename(file, Files.createDirectories(backups.resolve("former")).resolve(file.getFileName()));
        }
      }
    } catch (IOException failed) {
      throw new IdentityException("cannot move the earlier backups in " + backups + ": " + FileFailure.of(failed), failed);
    }
  }

  /**
   * Deletes the directory's content, except for backups and {@link UsedFlags}. The identity is deleted first, so that an
   * interrupted node is no longer a member. The lock is deleted last, so that no other process starts in the meantime.
   *
   * @throws IdentityException when something cannot be deleted; the identity may be gone by then
   */
  public void erase() {
    eraseExcept(Set.of());
  }

  /** The files and directories directly in this directory. */
  public Set<Path> entries() {
    try {
      return Set.copyOf(Directories.children(path));
    } catch (IOException failed) {
      throw new IdentityException("cannot read state directory " + path + ": " + FileFailure.of(failed), failed);
    }
  }

  /** Like {@link #erase}, but keeps these {@link #entries}. The identity is always deleted. */
  public void eraseExcept(Set<Path> kept) {
    try {
      Directories.deleteTree(path.resolve(CERTIFICATES));
      for (Path child : Directories.children(path)) {
        if (!child.endsWith(LOCK) && !child.endsWith(BACKUPS) && !child.endsWith(UsedFlags.NAME) && !child.endsWith(WEB_LINK)
            && !kept.contains(child)) {
          Directories.deleteTree(child);
        }
      }
      Files.deleteIfExists(path.resolve(LOCK));
    } catch (IOException failed) {
      throw new IdentityException("cannot erase state directory " + path + ": " + FileFailure.of(failed)
          + ": delete what is left in it by hand", failed);
    }
  }

  @Override
  public void close() {
    try {
      lockFile.close();
    } catch (IOException failed) {
      throw new IdentityException("cannot unlock state directory " + path + ": " + failed, failed);
    }
  }
}
