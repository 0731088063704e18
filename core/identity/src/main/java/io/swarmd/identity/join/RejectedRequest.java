package io.swarmd.identity.join;

import io.swarmd.identity.IdentityException;

/** The authority has refused a request permanently. */
final class RejectedRequest extends IdentityException {

  RejectedRequest(String message) {
    super(message);
  }
}
