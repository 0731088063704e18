package io.swarmd.network.tunnel;

import com.google.protobuf.ByteString;
import java.util.Base64;

/** A public key of WireGuard. */
public record PublicKey(ByteString bytes) {

  public static final int LENGTH = 32;

  /** @throws IllegalArgumentException when it has another length */
  public PublicKey {
    if (bytes.size() != LENGTH) {
      throw new IllegalArgumentException("a key of WireGuard has " + LENGTH + " bytes, not " + bytes.size());
    }
  }

  /** Returns the key as {@code wg} shows it. */
  @Override
  public String toString() {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }
}
