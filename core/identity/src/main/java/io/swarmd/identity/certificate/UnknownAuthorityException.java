package io.swarmd.identity.certificate;

import io.swarmd.identity.IdentityException;

/** A certificate that none of the trusted roots signed; a worker may then download the roots again (identity sheet, 9.7). */
public final class UnknownAuthorityException extends IdentityException {

  public UnknownAuthorityException(String message) {
    super(message);
  }
}
