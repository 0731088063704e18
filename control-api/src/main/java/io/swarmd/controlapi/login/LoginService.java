package io.swarmd.controlapi.login;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.CheckIdTokenRequest;
import io.swarmd.api.v1.CheckIdTokenResponse;
import io.swarmd.api.v1.GetLoginProviderRequest;
import io.swarmd.api.v1.LoginGrpc;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.identity.oidc.OpenIdProvider;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Policy;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.group.ManagerGroup;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/** Checks ID tokens against the policy's provider. */
public final class LoginService extends LoginGrpc.LoginImplBase {

  private final Environment environment;
  private final Calls calls;
  private final StoredPolicy policy = new StoredPolicy();
  private final AtomicReference<OpenIdProvider> provider = new AtomicReference<>();

  /** @param workers compute and send the responses; they wait for the provider */
  public LoginService(Environment environment, Store store, ManagerGroup managers, Executor workers) {
    this.environment = environment;
    this.calls = new Calls(environment, store, managers, workers);
  }

  private OpenIdProvider provider(StoreView view) {
    OidcProvider settings = policy.in(view).map(Policy::message).filter(AccessPolicy::hasOidc).map(AccessPolicy::getOidc)
        .orElseThrow(() -> Refusal.failedPrecondition("this swarm has no login provider: its access policy needs the key oidc"));
    return provider.updateAndGet(
        known -> known != null && known.settings().equals(settings) ? known : new OpenIdProvider(settings, environment));
  }

  @Override
  public void getLoginProvider(GetLoginProviderRequest request, StreamObserver<LoginProvider> observer) {
    calls.read(observer, () -> view -> provider(view).endpoints());
  }

  @Override
  public void checkIdToken(CheckIdTokenRequest request, StreamObserver<CheckIdTokenResponse> observer) {
    calls.read(observer, () -> view -> provider(view).check(request.getIdToken(), request.getNonce()));
  }
}
