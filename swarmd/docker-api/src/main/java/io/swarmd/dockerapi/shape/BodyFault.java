package io.swarmd.dockerapi.shape;

/** An error in a request's JSON. The message names the member and what it has to be. */
public final class BodyFault extends RuntimeException {

  /** @param message the complete text for the client */
  public BodyFault(String message) {
    super(message, null, false, false);
  }

  /** Creates the error for a member of the wrong type. */
  static BodyFault malformed(String what) {
    return new BodyFault("invalid JSON: " + what);
  }
}
