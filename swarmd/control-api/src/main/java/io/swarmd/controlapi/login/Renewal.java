package io.swarmd.controlapi.login;

import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.RenewedLogin;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a provider says about a login when it gets the refresh token. */
public sealed interface Renewal {

  /**
   * The user still has access.
   *
   * @param refreshToken to use next; many providers accept each only once
   */
  record Confirmed(String refreshToken, List<String> groups) implements Renewal {}

  /** The provider has not decided, or its response cannot be checked. It may still have replaced the token. */
  record Unknown(String refreshToken, String reason) implements Renewal {}

  /** The user or the session no longer exists. */
  record Ended(String reason) implements Renewal {}

  /** The provider issues refresh tokens, but does not let the client use them. */
  record Unsupported(String reason) implements Renewal {}

  /** Asks a provider. */
  interface Source {

    /** Must not block. */
    CompletableFuture<Renewal> renew(OidcProvider provider, RenewedLogin login);
  }
}
