package io.swarmd.identity.lock;

import io.swarmd.identity.IdentityException;
import io.swarmd.model.text.PastedText;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;

/** The key that a locked manager needs to start: 32 bytes that only the operator keeps (identity sheet, 11). */
public final class UnlockKey {

  public static final int BYTES = 32;
  private static final String PREFIX = "SWMKEY-1-";
  private static final int DIGITS = 43;

  private final byte[] bytes;

  private UnlockKey(byte[] bytes) {
    this.bytes = bytes.clone();
  }

  /** A new random key. */
  public static UnlockKey generate(SecureRandom random) {
    byte[] bytes = new byte[BYTES];
    random.nextBytes(bytes);
    return new UnlockKey(bytes);
  }

  /** @throws IdentityException {@code invalid key string} when there are not 32 bytes */
  public static UnlockKey of(byte[] bytes) {
    if (bytes.length != BYTES) {
      throw invalid("it holds " + bytes.length + " bytes instead of " + BYTES);
    }
    return new UnlockKey(bytes);
  }

  /**
   * Parses the result of {@link #text} as a user pasted it.
   *
   * @throws IdentityException {@code invalid key string: } and the reason, without any part of the key
   */
  public static UnlockKey parse(String text) {
    String key = PastedText.word(text);
    if (!key.startsWith(PREFIX)) {
      throw invalid("a key begins with " + PREFIX);
    }
    if (key.length() != PREFIX.length() + DIGITS) {
      throw invalid("it has " + key.length() + " characters instead of " + (PREFIX.length() + DIGITS)
          + ", copy the entire key");
    }
    try {
      return of(Base64.getDecoder().decode(key.substring(PREFIX.length())));
    } catch (IllegalArgumentException notBase64) {
      throw invalid("it contains invalid characters");
    }
  }

  private static IdentityException invalid(String why) {
    return new IdentityException("invalid key string: " + why);
  }

  public byte[] bytes() {
    return bytes.clone();
  }

  /** The text form that users store. */
  public String text() {
    return PREFIX + Base64.getEncoder().withoutPadding().encodeToString(bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof UnlockKey key && MessageDigest.isEqual(bytes, key.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** Omits the key. */
  @Override
  public String toString() {
    return PREFIX + "…";
  }
}
