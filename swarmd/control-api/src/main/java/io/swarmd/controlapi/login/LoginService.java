package io.swarmd.controlapi.login;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Cluster;
import io.swarmd.api.Secret;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.BeginLoginRequest;
import io.swarmd.api.v1.CheckIdTokenRequest;
import io.swarmd.api.v1.CheckIdTokenResponse;
import io.swarmd.api.v1.CheckLoginRequest;
import io.swarmd.api.v1.CheckLoginResponse;
import io.swarmd.api.v1.CheckUserCertificateRequest;
import io.swarmd.api.v1.GetLoginProviderRequest;
import io.swarmd.api.v1.IssueUserCertificateRequest;
import io.swarmd.api.v1.IssueUserCertificateResponse;
import io.swarmd.api.v1.LoginGrpc;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.api.v1.RenewedLogin;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.UserCA;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.CertificateRequest;
import io.swarmd.identity.certificate.UserAuthority;
import io.swarmd.identity.oidc.TokenOrigin;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.RenewedLogins;
import io.swarmd.model.access.Revocations;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Index;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Checks ID tokens against the policy's provider, begins logins, and checks them and their certificates
 * (docs/reference/teams/logins.md, section 5).
 */
public final class LoginService extends LoginGrpc.LoginImplBase {

  /** Each costs the leader and the provider a request every few minutes. */
  private static final int MAX_RENEWED_PER_USER = 50;
  private static final int MAX_REFRESH_TOKEN_LENGTH = 16 * 1024;
  private static final int ID_LENGTH = 32;
  private static final Duration MAX_CHECK_INTERVAL = Duration.ofMinutes(1);

  private final Environment environment;
  private final Executor workers;
  private final Calls calls;
  private final CurrentProvider provider;
  private final LoginState state = new LoginState();

  /** A login that was checked, but is not stored yet. */
  private record NewLogin(User user, ByteString providerDigest, Optional<RenewedLogin> renewed) {}

  /** @param manager its workers wait for the provider */
  public LoginService(ManagerContext manager, CurrentProvider provider) {
    this.environment = manager.environment();
    this.workers = manager.workers();
    this.calls = manager.newCalls();
    this.provider = provider;
  }

  private Policy policy(StoreView view) {
    return state.policy(view)
        .orElseThrow(() -> Refusal.failedPrecondition("this swarm has no login provider: its access policy needs the key oidc"));
  }

  @Override
  public void getLoginProvider(GetLoginProviderRequest request, StreamObserver<LoginProvider> observer) {
    calls.read(observer, () -> view -> {
      AccessPolicy rules = policy(view).message();
      return provider.with(rules.getOidc()).endpoints().toBuilder().setNoncePrefix(Revocations.noncePrefix(rules)).build();
    });
  }

  @Override
  public void checkIdToken(CheckIdTokenRequest request, StreamObserver<CheckIdTokenResponse> observer) {
    calls.read(observer, () -> view -> checked(request.getIdToken(), request.getNonce(), request.getAccessToken(), view));
  }

  private CheckIdTokenResponse checked(String idToken, String nonce, String accessToken, StoreView view) {
    AccessPolicy rules = policy(view).message();
    CheckIdTokenResponse checked = provider.with(rules.getOidc()).check(idToken, nonce, accessToken);
    TokenOrigin origin = TokenOrigin.of(idToken);
    Optional<String> rejection =
        Revocations.rejection(rules, checked.getUser().getName(), origin.nonce(), origin.authenticatedAt(), environment.now());
    if (rejection.isPresent()) {
      throw Refusal.of(Status.UNAUTHENTICATED, rejection.get());
    }
    return checked.toBuilder().setUser(checked.getUser().toBuilder().setLastRevocation(Revocations.last(rules))).build();
  }

  @Override
  public void beginLogin(BeginLoginRequest request, StreamObserver<User> observer) {
    calls.writeAsync(observer, () -> view -> CompletableFuture.supplyAsync(() -> {
      NewLogin login = admitted(request, view);
      return tx -> begin(login, tx);
    }, workers));
  }

  private NewLogin admitted(BeginLoginRequest request, StoreView view) {
    if (request.getRefreshToken().length() > MAX_REFRESH_TOKEN_LENGTH) {
      throw Refusal.invalidArgument("the refresh token is longer than " + MAX_REFRESH_TOKEN_LENGTH + " characters");
    }
    CheckIdTokenResponse checked = checked(request.getIdToken(), request.getNonce(), request.getAccessToken(), view);
    Policy rules = policy(view);
    requireRole(checked, rules);
    User user = LoginState.withFewGroups(checked.getUser(), rules.message());
    ByteString digest = state.digest(view).orElseThrow();
    if (request.getRefreshToken().isEmpty()) {
      return new NewLogin(user, digest, Optional.empty());
    }
    // A repeated call must not store the token twice.
    String id = Sha256.hex(request.getIdToken() + " " + request.getRefreshToken()).substring(0, ID_LENGTH);
    RenewedLogin renewed = RenewedLogins.begun(user.toBuilder().setLoginId(id).build(), request.getRefreshToken(), digest,
        WireTime.instant(checked.getExpiresAt()), environment.now());
    return new NewLogin(renewed.getUser(), digest, Optional.of(renewed));
  }

  private static void requireRole(CheckIdTokenResponse checked, Policy rules) {
    User user = checked.getUser();
    if (!rules.rightsOf(user).isKnown()) {
      throw Refusal.of(Status.PERMISSION_DENIED, "user " + user.getName() + " has no role in the access policy of this cluster"
          + " (groups: " + (user.getGroupsCount() == 0 ? "none" : String.join(", ", user.getGroupsList())) + ")"
          + (checked.getMissingGroups().isEmpty() ? "" : ": " + checked.getMissingGroups()));
    }
  }

  private User begin(NewLogin login, Transaction tx) {
    if (!state.digest(tx).equals(Optional.of(login.providerDigest()))) {
      throw Refusal.of(Status.ABORTED, "the login provider has just changed: log in again");
    }
    if (Revocations.isRevoked(policy(tx).message(), login.user())) {
      throw Refusal.of(Status.ABORTED, "an admin has just ended your logins: log in again");
    }
    login.renewed().map(renewed -> RenewedLogins.secret(renewed, Optional.empty()))
        .filter(secret -> tx.get(Table.SECRET, secret.getId()).isEmpty()).ifPresent(secret -> {
          makeRoom(login.user().getName(), tx);
          Records.put(tx, Table.SECRET, secret);
        });
    return login.user();
  }

  /** Ends the user's oldest login at the limit. */
  private static void makeRoom(String name, Transaction tx) {
    Collection<Secret> own = tx.find(Index.LOGIN_BY_USER, name);
    if (own.size() >= MAX_RENEWED_PER_USER) {
      Secret oldest = Collections.min(own, Comparator.comparing(one -> WireTime.instant(RenewedLogins.of(one).getExpiresAt())));
      Records.delete(tx, Table.SECRET, oldest.getId());
    }
  }

  @Override
  public void issueUserCertificate(IssueUserCertificateRequest request, StreamObserver<IssueUserCertificateResponse> observer) {
    calls.writeAsync(observer, () -> view -> CompletableFuture.supplyAsync(() -> issuing(request, view), workers));
  }

  private Function<Transaction, IssueUserCertificateResponse> issuing(IssueUserCertificateRequest request, StoreView view) {
    NewLogin login = admitted(BeginLoginRequest.newBuilder().setIdToken(request.getIdToken()).setNonce(request.getNonce())
        .setAccessToken(request.getAccessToken()).setRefreshToken(request.getRefreshToken()).build(), view);
    CertificateRequest key = parsed(request.getCsr());
    UserCA userCa = userCa(view).orElseGet(
        () -> UserAuthority.create(environment.now()).toBuilder().setProviderDigest(login.providerDigest()).build());
    // Signed here, as the store's loop must not compute.
    IssueUserCertificateResponse issued = UserAuthority.issue(userCa, key, login.user(), environment.now());
    return tx -> {
      begin(login, tx);
      UserCA stored = userCa(tx).orElseGet(() -> store(tx, userCa));
      // Of two concurrent first logins, only one creates the CA.
      return stored.equals(userCa) ? issued : UserAuthority.issue(stored, key, login.user(), environment.now());
    };
  }

  private static CertificateRequest parsed(String csr) {
    try {
      return CertificateRequest.parse(csr.getBytes(StandardCharsets.UTF_8));
    } catch (IdentityException malformed) {
      throw Refusal.invalidArgument(malformed.getMessage());
    }
  }

  @Override
  public void checkUserCertificate(CheckUserCertificateRequest request, StreamObserver<User> observer) {
    calls.read(observer, () -> view -> {
      state.requireProvider(view);
      try {
        User user = UserAuthority.check(userCa(view), request.getCertificate().toByteArray(), environment.now());
        return state.check(user, view, environment.now()).map(RenewedLogin::getUser).orElse(user);
      } catch (IdentityException refused) {
        throw Refusal.of(Status.UNAUTHENTICATED, refused.getMessage() + ": run 'swarmctl login'");
      }
    });
  }

  @Override
  public void checkLogin(CheckLoginRequest request, StreamObserver<CheckLoginResponse> observer) {
    calls.read(observer, () -> view -> {
      Instant now = environment.now();
      RenewedLogin login =
          state.check(request.getUser(), view, now).orElseThrow(() -> Refusal.invalidArgument("user.login_id is missing"));
      Duration checkAfter = Collections.min(List.of(WireTime.duration(login.getInterval()), MAX_CHECK_INTERVAL));
      return CheckLoginResponse.newBuilder().addAllGroups(login.getUser().getGroupsList())
          .setValidFor(WireTime.span(Duration.between(now, RenewedLogins.validUntil(login))))
          .setCheckAfter(WireTime.span(checkAfter)).build();
    });
  }

  /** The users' CA, if it was created for the current provider. */
  private Optional<UserCA> userCa(StoreView view) {
    UserCA stored = cluster(view).getUserCa();
    return state.digest(view).filter(stored.getProviderDigest()::equals).map(same -> stored);
  }

  private static UserCA store(Transaction tx, UserCA userCa) {
    return tx.update(Table.CLUSTER, cluster(tx).toBuilder().setUserCa(userCa).build()).getUserCa();
  }

  private static Cluster cluster(StoreView view) {
    return view.all(Table.CLUSTER).iterator().next();
  }
}
