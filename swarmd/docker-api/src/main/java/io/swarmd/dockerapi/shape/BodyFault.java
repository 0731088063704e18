package io.swarmd.dockerapi.shape;

import io.swarmd.dockerapi.http.MalformedBodyException;

/** An error in a request's JSON. The message names the member and what it has to be. */
public final class BodyFault extends MalformedBodyException {

  /** @param message the complete text for the client */
  public BodyFault(String message) {
    super(message);
  }

  /** Creates the error for a member of the wrong type. */
  static BodyFault malformed(String what) {
    return new BodyFault("invalid JSON: " + what);
  }
}
