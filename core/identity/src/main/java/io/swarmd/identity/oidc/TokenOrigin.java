package io.swarmd.identity.oidc;

import java.time.Instant;
import java.util.Optional;

/**
 * The claims of an ID token that show when its login began. A refresh does not advance them.
 *
 * @param nonce empty if it has none
 */
public record TokenOrigin(String nonce, Optional<Instant> authenticatedAt) {

  /** Only for a token that {@link OpenIdProvider#check} has accepted. */
  public static TokenOrigin of(String idToken) {
    return new IdToken(idToken).origin();
  }
}
