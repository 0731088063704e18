package io.swarmd.identity.lock;

import io.swarmd.api.Cluster;
import io.swarmd.api.EncryptionKey;
import java.util.Optional;

/**
 * The unlock key that encrypts the keys of a cluster's managers.
 *
 * @param key empty when they are not locked
 * @param version of the cluster object that defines it
 */
public record KeyLock(Optional<UnlockKey> key, long version) {

  /** The name of the managers' key among the unlock keys in a cluster object (identity sheet, 11, rule 2). */
  public static final String SUBSYSTEM = "swarm-manager";

  /**
   * Reads the key from a cluster object; a key that is stored but not in use counts as none.
   *
   * @throws io.swarmd.identity.IdentityException when the key is invalid
   */
  public static KeyLock of(Cluster cluster) {
    Optional<UnlockKey> key = !cluster.getSpec().getEncryptionConfig().getAutoLockManagers() ? Optional.empty()
        : cluster.getUnlockKeysList().stream().filter(held -> held.getSubsystem().equals(SUBSYSTEM)).findFirst()
            .map(EncryptionKey::getKey).filter(bytes -> !bytes.isEmpty())
            .map(bytes -> UnlockKey.of(bytes.toByteArray()));
    return new KeyLock(key, cluster.getMeta().getVersion().getIndex());
  }
}
