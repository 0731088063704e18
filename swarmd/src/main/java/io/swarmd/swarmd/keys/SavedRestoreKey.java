package io.swarmd.swarmd.keys;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.identity.lock.LockedException;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.swarmd.flags.InvalidOption;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the key that {@link RestoreKeyWatch} has saved, for a backup in {@code backups/} of a manager's state directory. */
public final class SavedRestoreKey {

  private SavedRestoreKey() {}

  /**
   * Changes nothing in that directory.
   *
   * @throws InvalidOption with one line, if there is no key or it is locked
   */
  public static UnlockKey of(Path backup, Optional<UnlockKey> unlockKey) {
    Path directory = backup.toAbsolutePath().resolve("../..").normalize();
    CertificateFiles files = StoredNode.in(directory).files();
    unlockKey.ifPresent(files::unlockWith);
    try {
      return files.readKey().restoreKey().orElseThrow(() -> new IdentityException("the key file in " + directory + " has none"));
    } catch (LockedException locked) {
      throw new InvalidOption("--restore: the restore key in " + directory + " is locked: give that manager's unlock key, or "
          + "the restore key");
    } catch (IdentityException missing) {
      throw new InvalidOption("--restore: no restore key was given, and " + missing.getMessage()
          + ": give RESTORE_KEY from your key file, or the key that was printed when the backup was taken");
    }
  }
}
