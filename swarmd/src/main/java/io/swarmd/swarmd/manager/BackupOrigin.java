package io.swarmd.swarmd.manager;

import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.raftstore.backup.BackupContents;
import io.swarmd.raftstore.backup.BackupException;
import io.swarmd.raftstore.backup.BackupFile;
import io.swarmd.store.backup.Drill;
import io.swarmd.swarmd.flags.InvalidOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * A backup as the origin of a cluster.
 *
 * @param key decrypts it
 * @param isDrill the swarm that made it may still run
 * @param isOpen the drill's tasks may reach other systems
 */
public record BackupOrigin(Path file, UnlockKey key, boolean isDrill, boolean isOpen) implements ImportedCluster {

  @Override
  public String flag() {
    return "--restore";
  }

  @Override
  public BackupContents read() {
    try {
      BackupContents contents = BackupFile.read(file, key);
      return isDrill ? new BackupContents(contents.manifest(), Drill.of(contents.objects(), isOpen)) : contents;
    } catch (BackupException unusable) {
      throw new InvalidOption(flag() + ": " + unusable.getMessage());
    }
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
