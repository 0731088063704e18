package io.swarmd.controlapi.login;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Cluster;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.CheckIdTokenRequest;
import io.swarmd.api.v1.CheckIdTokenResponse;
import io.swarmd.api.v1.CheckUserCertificateRequest;
import io.swarmd.api.v1.GetLoginProviderRequest;
import io.swarmd.api.v1.IssueUserCertificateRequest;
import io.swarmd.api.v1.IssueUserCertificateResponse;
import io.swarmd.api.v1.LoginGrpc;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.UserCA;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.CertificateRequest;
import io.swarmd.identity.certificate.UserAuthority;
import io.swarmd.identity.oidc.OpenIdProvider;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Policy;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.group.ManagerGroup;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks ID tokens against the policy's provider, and signs and checks the certificates of logins
 * (docs/reference/teams/logins.md, section 5).
 */
public final class LoginService extends LoginGrpc.LoginImplBase {

  private static final int MAX_USER_BYTES = 4096;

  private final Environment environment;
  private final Executor workers;
  private final Calls calls;
  private final StoredPolicy policy = new StoredPolicy();
  private final AtomicReference<OpenIdProvider> provider = new AtomicReference<>();

  /** @param workers compute and send the responses; they wait for the provider */
  public LoginService(Environment environment, Store store, ManagerGroup managers, Executor workers) {
    this.environment = environment;
    this.workers = workers;
    this.calls = new Calls(environment, store, managers, workers);
  }

  private Optional<OidcProvider> settings(StoreView view) {
    return policy.in(view).map(Policy::message).filter(AccessPolicy::hasOidc).map(AccessPolicy::getOidc);
  }

  private OpenIdProvider provider(StoreView view) {
    OidcProvider settings = settings(view)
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
    calls.read(observer, () -> view -> provider(view).check(request.getIdToken(), request.getNonce(), request.getAccessToken()));
  }

  @Override
  public void issueUserCertificate(IssueUserCertificateRequest request, StreamObserver<IssueUserCertificateResponse> observer) {
    calls.writeAsync(observer, () -> view -> CompletableFuture.supplyAsync(() -> issuing(request, view), workers));
  }

  private Function<Transaction, IssueUserCertificateResponse> issuing(IssueUserCertificateRequest request, StoreView view) {
    CheckIdTokenResponse checked = provider(view).check(request.getIdToken(), "", request.getAccessToken());
    User user = checked.getUser();
    Policy rules = policy.in(view).orElseThrow();
    if (!rules.rightsOf(user).isKnown()) {
      throw Refusal.of(Status.PERMISSION_DENIED, "user " + user.getName() + " has no role in the access policy of this cluster"
          + " (groups: " + (user.getGroupsCount() == 0 ? "none" : String.join(", ", user.getGroupsList())) + ")"
          + (checked.getMissingGroups().isEmpty() ? "" : ": " + checked.getMissingGroups()));
    }
    CertificateRequest key = parsed(request.getCsr());
    Optional<ByteString> digest = digest(view);
    UserCA userCa = userCa(view).orElseGet(
        () -> UserAuthority.create(environment.now()).toBuilder().setProviderDigest(digest.orElseThrow()).build());
    // Signed here, as the store's loop must not compute.
    IssueUserCertificateResponse issued =
        UserAuthority.issue(userCa, key, withFewGroups(user, rules.message()), environment.now());
    return tx -> {
      if (!digest(tx).equals(digest)) {
        throw Refusal.of(Status.ABORTED, "the login provider has just changed: log in again");
      }
      UserCA stored = userCa(tx).orElseGet(() -> store(tx, userCa));
      // Of two concurrent first logins, only one creates the CA.
      return stored.equals(userCa) ? issued : UserAuthority.issue(stored, key, issued.getUser(), environment.now());
    };
  }

  private static CertificateRequest parsed(String csr) {
    try {
      return CertificateRequest.parse(csr.getBytes(StandardCharsets.UTF_8));
    } catch (IdentityException malformed) {
      throw Refusal.invalidArgument(malformed.getMessage());
    }
  }

  /** Some users have hundreds of groups, and TLS limits the size of a certificate. */
  private static User withFewGroups(User user, AccessPolicy rules) {
    if (user.getSerializedSize() <= MAX_USER_BYTES) {
      return user;
    }
    Set<String> named = Stream.concat(Stream.of(rules.getAdminsList(), rules.getOperatorsList(), rules.getViewersList()),
        rules.getTeamsList().stream().map(Team::getMembersList)).flatMap(List::stream).collect(Collectors.toSet());
    return user.toBuilder().clearGroups().addAllGroups(user.getGroupsList().stream().filter(named::contains).toList()).build();
  }

  @Override
  public void checkUserCertificate(CheckUserCertificateRequest request, StreamObserver<User> observer) {
    calls.read(observer, () -> view -> {
      if (settings(view).isEmpty()) {
        throw Refusal.of(Status.UNAUTHENTICATED, "your login is no longer valid: this swarm has no login provider now");
      }
      try {
        return UserAuthority.check(userCa(view), request.getCertificate().toByteArray(), environment.now());
      } catch (IdentityException refused) {
        throw Refusal.of(Status.UNAUTHENTICATED, refused.getMessage() + ": run 'swarmctl login'");
      }
    });
  }

  /** Changes when names could mean other people, and when the policy was removed meanwhile. Empty without a provider. */
  private Optional<ByteString> digest(StoreView view) {
    return view.get(Table.RESOURCE, Policy.ID).flatMap(stored -> settings(view).map(settings -> UserAuthority.digest(
        stored.getMeta().getCreatedAt().toByteString()
            .concat(settings.toBuilder().clearScopes().clearCaCertificates().clearClientSecret()
                .clearDeviceAuthorizationEndpoint().build().toByteString()))));
  }

  /** The users' CA, if it was created for the current provider. */
  private Optional<UserCA> userCa(StoreView view) {
    UserCA stored = cluster(view).getUserCa();
    return digest(view).filter(stored.getProviderDigest()::equals).map(same -> stored);
  }

  private static UserCA store(Transaction tx, UserCA userCa) {
    return tx.update(Table.CLUSTER, cluster(tx).toBuilder().setUserCa(userCa).build()).getUserCa();
  }

  private static Cluster cluster(StoreView view) {
    return view.all(Table.CLUSTER).iterator().next();
  }
}
