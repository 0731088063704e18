package io.swarmd.identity.file;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.Pem;
import io.swarmd.identity.certificate.PrivateKeys;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.identity.lock.LockedException;
import io.swarmd.identity.lock.LockedPrivateKey;
import io.swarmd.identity.lock.LockedRecord;
import io.swarmd.identity.lock.UnlockKey;
import java.security.PrivateKey;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The content of {@code swarm-node.key}: the private key, and in its headers other data that managers store with it. The secrets
 * are all encrypted with one unlock key, or all unencrypted (identity sheet, section 11).
 *
 * @param key unencrypted
 * @param headers public headers, including unknown ones, so that rewriting loses none
 * @param secrets headers whose values are encrypted together with the key; unencrypted here
 * @param lock the unlock key; empty for an unencrypted file
 */
public record KeyFile(
    PrivateKey key, Map<String, String> headers, Map<String, byte[]> secrets, Optional<UnlockKey> lock) {

  /** The cluster version whose unlock key encrypts the file; {@code 0} for a file that was never encrypted. */
  public static final String KEK_VERSION = "kek-version";
  /** The current data key, as SwarmKit's tools read it. */
  public static final String DATA_KEY = "raft-dek";
  /** The data key that is being distributed and not current yet. */
  public static final String PENDING_DATA_KEY = "raft-dek-pending";
  /** All data keys with their numbers; a header that SwarmKit does not have. */
  public static final String DATA_KEYS = "swarmd-data-keys";
  /** Marks that the data key was stored unencrypted and must be replaced. */
  public static final String NEEDS_ROTATION = "raft-dek-needs-rotation";
  /** The key of the swarm's automatic backups; a header that SwarmKit does not have. */
  public static final String RESTORE_KEY = "swarmd-restore-key";
  private static final Set<String> SECRET = Set.of(DATA_KEY, PENDING_DATA_KEY, DATA_KEYS);

  public KeyFile {
    headers = Map.copyOf(headers);
    secrets = Map.copyOf(secrets);
  }

  /** A key file that was never locked. */
  public static KeyFile clear(PrivateKey key) {
    return new KeyFile(key, Map.of(KEK_VERSION, "0"), Map.of(), Optional.empty());
  }

  /**
   * Parses PKCS#8, SEC1 or PKCS#1 text.
   *
   * @param lock used when the key is encrypted
   * @throws LockedException when the key is encrypted and the unlock key is missing or wrong
   */
  public static KeyFile parse(byte[] text, Optional<UnlockKey> lock) {
    Pem block = PrivateKeys.among(text).orElseThrow(() -> new IdentityException("malformed private key"));
    Optional<UnlockKey> used = PrivateKeys.isEncrypted(block)
        ? Optional.of(lock.orElseThrow(LockedException::new)) : Optional.empty();
    PrivateKey key = used.map(with -> LockedPrivateKey.decrypt(block, with))
        .orElseGet(() -> PrivateKeys.parse(block));
    Map<String, String> headers = new HashMap<>();
    Map<String, byte[]> secrets = new HashMap<>();
    block.headers().forEach((name, value) -> {
      if (SECRET.contains(name)) {
        secrets.put(name, LockedRecord.read(value, used));
      } else if (name.equals(RESTORE_KEY)) {
        readIfOpens(value, used).ifPresent(secret -> secrets.put(name, secret));
      } else if (!PrivateKeys.describesEncryption(name)) {
        headers.put(name, value);
      }
    });
    return new KeyFile(key, headers, secrets, used);
  }

  /** A release before 0.8 copies this header unchanged when the lock changes. That must not lock the manager out. */
  private static Optional<byte[]> readIfOpens(String header, Optional<UnlockKey> lock) {
    try {
      return Optional.of(LockedRecord.read(header, lock));
    } catch (IdentityException stale) {
      return Optional.empty();
    }
  }

  public Optional<UnlockKey> restoreKey() {
    return Optional.ofNullable(secrets.get(RESTORE_KEY)).map(UnlockKey::of);
  }

  /** Returns this same instance if it has that key, or if it is a worker's file, which is never locked. */
  public KeyFile withRestoreKey(UnlockKey restoreKey) {
    boolean isSaved = Arrays.equals(secrets.get(RESTORE_KEY), restoreKey.bytes());
    return isSaved || !secrets.containsKey(DATA_KEYS) ? this : withSecret(RESTORE_KEY, restoreKey.bytes());
  }

  /** Replaces the key and keeps headers and lock, for a renewal. */
  public KeyFile withKey(PrivateKey newKey) {
    return new KeyFile(newKey, headers, secrets, lock);
  }

  /** Adds or replaces a secret header. */
  public KeyFile withSecret(String name, byte[] value) {
    Map<String, byte[]> changed = new HashMap<>(secrets);
    changed.put(name, value);
    return new KeyFile(key, headers, changed, lock);
  }

  /** Removes a secret header. */
  public KeyFile withoutSecret(String name) {
    Map<String, byte[]> changed = new HashMap<>(secrets);
    changed.remove(name);
    return new KeyFile(key, headers, changed, lock);
  }

  /** Whether the current data key was stored unencrypted and must be replaced. */
  public boolean needsRotation() {
    return Boolean.parseBoolean(headers.get(NEEDS_ROTATION));
  }

  public KeyFile withNeedsRotation(boolean needed) {
    Map<String, String> changed = new HashMap<>(headers);
    if (needed) {
      changed.put(NEEDS_ROTATION, "true");
    } else {
      changed.remove(NEEDS_ROTATION);
    }
    return new KeyFile(key, changed, secrets, lock);
  }

  /**
   * Applies the cluster's lock (identity sheet, 11, rules 3 and 4). Returns this same instance when nothing changes, when the
   * given lock is older, or for a worker's file, which has no data keys. A data key that was unencrypted until now is marked for
   * replacement.
   *
   * @throws IdentityException when two locks with the same version differ
   */
  public KeyFile following(KeyLock wanted) {
    int order = Long.compareUnsigned(wanted.version(), lockVersion());
    if (order < 0 || wanted.key().equals(lock) || secrets.isEmpty()) {
      return this;
    }
    if (order == 0) {
      throw new IdentityException(
          "candidate KEK has the same version as the current KEK, but a different KEK value");
    }
    KeyFile changed = withLock(wanted);
    return lock.isEmpty() ? changed.withNeedsRotation(true) : changed;
  }

  /** Encrypts everything with another unlock key, or with none, as of a version of the cluster object. */
  public KeyFile withLock(KeyLock wanted) {
    Map<String, String> changed = new HashMap<>(headers);
    changed.put(KEK_VERSION, Long.toUnsignedString(wanted.version()));
    return new KeyFile(key, changed, secrets, wanted.key());
  }

  /** The cluster version whose unlock key encrypts the file; 0 when there is none. */
  public long lockVersion() {
    try {
      return Long.parseUnsignedLong(headers.getOrDefault(KEK_VERSION, "0"));
    } catch (NumberFormatException malformed) {
      return 0;
    }
  }

  public byte[] encode() {
    Pem block = lock.map(with -> LockedPrivateKey.encrypt(key, with)).orElseGet(() -> PrivateKeys.toPkcs8(key));
    Map<String, String> all = new TreeMap<>(headers);
    secrets.forEach((name, value) -> all.put(name, LockedRecord.write(value, lock)));
    return new Pem(block.label(), all, block.content()).encode();
  }

  /** Omits key and secrets. */
  @Override
  public String toString() {
    return "key with headers " + new TreeMap<>(headers).keySet();
  }
}
