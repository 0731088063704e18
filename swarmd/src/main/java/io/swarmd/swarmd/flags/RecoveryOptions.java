package io.swarmd.swarmd.flags;

import io.swarmd.ca.service.NodeCertificateService;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.lock.UnlockKey;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Flags for recovering a cluster that lost its majority or its data (docs/operate/recovery.md). */
public final class RecoveryOptions {

  @Option(names = "--force-new-cluster", description =
      "Create a single-manager cluster from this manager's data after quorum is lost; for one start only")
  public boolean forceNewCluster;

  @Option(names = "--restore", paramLabel = "FILE", description =
      "Restore the cluster from a backup into an empty state directory")
  Path backup;

  @Option(names = "--restore-key", paramLabel = "KEY", description = "Key that decrypts the backup: SWMKEY-1-...")
  String restoreKey = "";

  /** {@link SecretFlags} replaces this flag before the node starts. */
  @Option(names = "--restore-key-file", paramLabel = "FILE", description =
      "File containing the key that decrypts the backup; - for standard input")
  String restoreKeyFile;

  @Option(names = "--restore-drill", description =
      "Restore a copy that leaves the original's backups, disks, certificates and alerts alone")
  boolean isDrill;

  @Option(names = "--restore-open", description = "Let the drill's tasks reach other systems, and run its schedules")
  boolean isOpen;

  @Option(names = "--late-renewal", paramLabel = "DAYS", description =
      "Days after expiry during which this manager still renews a node's certificate; 0 to disable (default ${DEFAULT-VALUE})")
  public int lateRenewal = (int) NodeCertificateService.LATE_RENEWAL.toDays();

  /** @param key decrypts it; empty for the one that its manager has saved */
  public record Backup(Path file, Optional<UnlockKey> key, boolean isDrill, boolean isOpen) {}

  public Optional<Path> backupFile() {
    return Optional.ofNullable(backup);
  }

  /** Whether the flags make the node start from other data than it had when it stopped. */
  boolean isAsked() {
    return forceNewCluster || backup != null;
  }

  /** @throws InvalidOption with one line, when flags contradict each other */
  void check(boolean joining) {
    if (forceNewCluster && joining) {
      throw new InvalidOption("--force-new-cluster uses this manager's own data: leave out --join-addr and --join-token");
    }
    if (backup != null && (joining || forceNewCluster)) {
      throw new InvalidOption("--restore starts from the backup: leave out --join-addr, --join-token and --force-new-cluster");
    }
    if (backup == null && !restoreKey.isEmpty()) {
      throw new InvalidOption("--restore-key without --restore: specify the backup to decrypt");
    }
    if (backup == null && isDrill) {
      throw new InvalidOption("--restore-drill without --restore: specify the backup to restore");
    }
    if (isOpen && !isDrill) {
      throw new InvalidOption("--restore-open without --restore-drill: only a drill is isolated");
    }
    if (lateRenewal < 0) {
      throw new InvalidOption("--late-renewal: " + lateRenewal + " is not a valid number of days");
    }
    backup();
  }

  /** The backup to start the cluster from; empty when none is requested. */
  public Optional<Backup> backup() {
    try {
      return backup == null ? Optional.empty()
          : Optional.of(new Backup(backup, restoreKey.isEmpty() ? Optional.empty() : Optional.of(UnlockKey.parse(restoreKey)),
              isDrill, isOpen));
    } catch (IdentityException malformed) {
      throw new InvalidOption("--restore-key: " + malformed.getMessage()
          + ": give the key that was given or printed when the backup was taken, SWMKEY-1-...");
    }
  }
}
