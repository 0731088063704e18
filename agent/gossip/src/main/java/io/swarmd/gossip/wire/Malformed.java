package io.swarmd.gossip.wire;

/** The received bytes are not a valid message. Has no stack trace, so that large amounts of invalid data stay cheap. */
public final class Malformed extends Exception {

  private static final long serialVersionUID = 1;

  Malformed(String message) {
    super(message, null, false, false);
  }
}
