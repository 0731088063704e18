package io.swarmd.dispatcher.secret;

import com.google.protobuf.ByteString;
import io.swarmd.api.Secret;

/**
 * The value that a driver returned.
 *
 * @param forOneTask what the driver said; no value is given to a second task either way
 */
public record ProvidedSecret(ByteString value, boolean forOneTask) {

  /** The maximum size of a secret. */
  private static final int BYTES_MAX = 500 * 1024;

  /** @throws IllegalArgumentException if the value is empty or too large */
  public ProvidedSecret {
    if (value.isEmpty() || value.size() > BYTES_MAX) {
      throw new IllegalArgumentException(
          "the driver returned " + value.size() + " bytes, but the size of a secret must be from 1 to " + BYTES_MAX);
    }
  }

  /** The secret with this value, under the id that it has for one task. */
  public Secret as(Secret stored, String id) {
    return stored.toBuilder()
        .setId(id)
        .setInternal(true)
        .setSpec(stored.getSpec().toBuilder().setData(value))
        .build();
  }

  /** Does not contain the value. */
  @Override
  public String toString() {
    return "ProvidedSecret[" + value.size() + " bytes]";
  }
}
