package io.swarmd.swarmd.manager;

import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.model.access.RenewedLogins;
import io.swarmd.model.backup.RestoredRecords;
import io.swarmd.raftstore.backup.BackupContents;
import io.swarmd.raftstore.backup.BackupException;
import io.swarmd.raftstore.backup.BackupFile;
import io.swarmd.store.ReplicatedLog.Stored;
import io.swarmd.store.Table;
import io.swarmd.swarmd.flags.InvalidOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * A backup as the origin of a cluster.
 *
 * @param key decrypts it
 * @param isDrill the swarm that made it may still run, and write to the same targets
 */
public record BackupOrigin(Path file, UnlockKey key, boolean isDrill) implements ImportedCluster {

  @Override
  public String flag() {
    return "--restore";
  }

  @Override
  public BackupContents read() {
    try {
      BackupContents contents = BackupFile.read(file, key);
      return !isDrill ? contents
          : new BackupContents(contents.manifest(), contents.objects().stream().map(BackupOrigin::forDrill).toList());
    } catch (BackupException unusable) {
      throw new InvalidOption(flag() + ": " + unusable.getMessage());
    }
  }

  /** No task of a drill may find the original's tasks on its networks. */
  private static Stored forDrill(Stored stored) {
    return switch (stored.object()) {
      case Secret secret when RenewedLogins.is(secret) -> new Stored(Table.SECRET, RenewedLogins.forDrill(secret));
      case Secret secret -> new Stored(Table.SECRET, RestoredRecords.forDrill(secret));
      case Node node -> new Stored(Table.NODE, RestoredRecords.lost(node));
      default -> stored;
    };
  }

  @Override
  public Optional<NodeCredentials> credentials(RootCertificates roots, Instant now) {
    return Optional.empty();
  }

  @Override
  public String toString() {
    return "the backup " + file;
  }
}
