package io.swarmd.store;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Identifies the sequence of entries that led to a state: a chain of SHA-256 values, each over the previous value and the bytes
 * of the applied entry, cut to 128 bits. Entries are applied in the same way everywhere, so states with equal digests hold the
 * same objects, and an entry that names the digest of its base state fits no other state.
 */
public record StateDigest(long high, long low) {

  /** The digest of a new cluster, before the first entry. */
  public static final StateDigest FOUNDING = new StateDigest(0, 0);

  private static final String ALGORITHM = "SHA-256";
  /** Looking up the algorithm takes longer than hashing. A digest resets itself after each result. */
  private static final ThreadLocal<MessageDigest> HASHES = ThreadLocal.withInitial(StateDigest::sha256);

  /** The digest after this entry is applied. */
  public StateDigest after(byte[] entry) {
    MessageDigest hash = HASHES.get();
    hash.update(ByteBuffer.allocate(2 * Long.BYTES).putLong(high).putLong(low).flip());
    ByteBuffer result = ByteBuffer.wrap(hash.digest(entry));
    return new StateDigest(result.getLong(), result.getLong());
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance(ALGORITHM);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java runtime has " + ALGORITHM, impossible);
    }
  }

  /** In hexadecimal. */
  @Override
  public String toString() {
    return "%016x%016x".formatted(high, low);
  }
}
