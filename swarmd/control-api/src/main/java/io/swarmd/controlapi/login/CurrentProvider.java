package io.swarmd.controlapi.login;

import io.swarmd.api.v1.OidcProvider;
import io.swarmd.identity.oidc.OpenIdProvider;
import io.swarmd.loop.Environment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/** The policy's provider, with the keys that were fetched from it. Thread-safe. */
public final class CurrentProvider {

  private final Environment environment;
  private final AtomicReference<OpenIdProvider> last = new AtomicReference<>();

  public CurrentProvider(Environment environment) {
    this.environment = environment;
  }

  OpenIdProvider with(OidcProvider settings) {
    return last.updateAndGet(
        known -> known != null && known.settings().equals(settings) ? known : new OpenIdProvider(settings, environment));
  }

  /** Asks it on threads that may block. */
  public Renewal.Source renewingOn(Executor workers) {
    return (settings, login) -> CompletableFuture.supplyAsync(() -> RefreshRequest.send(with(settings), login), workers);
  }
}
