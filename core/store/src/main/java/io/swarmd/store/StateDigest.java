package io.swarmd.store;

import io.swarmd.model.digest.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * Identifies the sequence of entries that led to a state: a chain of SHA-256 values, each over the previous value and the bytes
 * of the applied entry, cut to 128 bits. Entries are applied in the same way everywhere, so states with equal digests hold the
 * same objects, and an entry that names the digest of its base state fits no other state.
 */
public record StateDigest(long high, long low) {

  /** The digest of a new cluster, before the first entry. */
  public static final StateDigest FOUNDING = new StateDigest(0, 0);

  /** Looking up the algorithm takes longer than hashing. A digest resets itself after each result. */
  private static final ThreadLocal<MessageDigest> HASHES = ThreadLocal.withInitial(Sha256::newDigest);

  /** The digest after this entry is applied. */
  public StateDigest after(byte[] entry) {
    MessageDigest hash = HASHES.get();
    hash.update(ByteBuffer.allocate(2 * Long.BYTES).putLong(high).putLong(low).flip());
    ByteBuffer result = ByteBuffer.wrap(hash.digest(entry));
    return new StateDigest(result.getLong(), result.getLong());
  }

  /** In hexadecimal. */
  @Override
  public String toString() {
    return "%016x%016x".formatted(high, low);
  }
}
