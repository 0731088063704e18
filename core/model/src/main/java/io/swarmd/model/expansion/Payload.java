package io.swarmd.model.expansion;

import com.google.protobuf.ByteString;

/**
 * The content of a secret or config for one task.
 *
 * @param sensitive whether it must not be written to disk: a secret, or a config that includes one
 */
public record Payload(ByteString data, boolean sensitive) {

  /** Omits the content. */
  @Override
  public String toString() {
    return "Payload[" + data.size() + " bytes]";
  }
}
