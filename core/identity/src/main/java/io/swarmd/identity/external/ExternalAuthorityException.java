package io.swarmd.identity.external;

import io.swarmd.identity.IdentityException;

/** An external authority that did not sign. */
public final class ExternalAuthorityException extends IdentityException {

  private final boolean worthAnotherTry;

  private ExternalAuthorityException(String message, boolean worthAnotherTry) {
    super(message);
    this.worthAnotherTry = worthAnotherTry;
  }

  /** It was not reached, or gave no valid response: a later try may succeed. */
  public static ExternalAuthorityException passing(String message) {
    return new ExternalAuthorityException(message, true);
  }

  /** It answered, but the result is unusable, and will be next time. */
  public static ExternalAuthorityException lasting(String message) {
    return new ExternalAuthorityException(message, false);
  }

  /** Whether the same request may succeed later (identity sheet, 6.3). */
  public boolean isWorthAnotherTry() {
    return worthAnotherTry;
  }
}
