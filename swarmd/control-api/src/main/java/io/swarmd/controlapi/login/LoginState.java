package io.swarmd.controlapi.login;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.RenewedLogin;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.identity.certificate.UserAuthority;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.RenewedLogins;
import io.swarmd.model.access.Revocations;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.StoredPolicy;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a state of the store says about logins (docs/reference/teams/logins.md, section 5). Thread-safe. */
final class LoginState {

  private static final int MAX_USER_BYTES = 4096;

  private final StoredPolicy policies = new StoredPolicy();

  /** Empty unless the policy has a provider. */
  Optional<Policy> policy(StoreView view) {
    return policies.in(view).filter(policy -> policy.message().hasOidc());
  }

  /** Changes when names could mean other people, and when the policy was removed meanwhile. Empty without a provider. */
  Optional<ByteString> digest(StoreView view) {
    return policy(view).map(policy -> {
      ByteString created = view.get(Table.RESOURCE, Policy.ID).orElseThrow().getMeta().getCreatedAt().toByteString();
      return UserAuthority.digest(created.concat(policy.message().getOidc().toBuilder().clearScopes().clearCaCertificates()
          .clearClientSecret().clearDeviceAuthorizationEndpoint().build().toByteString()));
    });
  }

  /** Whether the login can never become valid again. */
  boolean isOver(RenewedLogin login, StoreView view, Instant now) {
    return !now.isBefore(WireTime.instant(login.getExpiresAt())) || !digest(view).equals(Optional.of(login.getProviderDigest()));
  }

  /** Some users have hundreds of groups, and TLS limits the size of a certificate. */
  static User withFewGroups(User user, AccessPolicy rules) {
    if (user.getSerializedSize() <= MAX_USER_BYTES) {
      return user;
    }
    Set<String> named = Stream.concat(Stream.of(rules.getAdminsList(), rules.getOperatorsList(), rules.getViewersList()),
        rules.getTeamsList().stream().map(Team::getMembersList)).flatMap(List::stream).collect(Collectors.toSet());
    return user.toBuilder().clearGroups().addAllGroups(user.getGroupsList().stream().filter(named::contains).toList()).build();
  }

  /**
   * Returns the record of a user's login; empty if it is not renewed.
   *
   * @throws StatusRuntimeException {@code UNAUTHENTICATED} if the login is not valid now
   */
  Optional<RenewedLogin> check(User user, StoreView view, Instant now) {
    if (Revocations.isRevoked(requireProvider(view).message(), user)) {
      throw Refusal.of(Status.UNAUTHENTICATED, "an admin has ended your login: run 'swarmctl login'");
    }
    if (user.getLoginId().isEmpty()) {
      return Optional.empty();
    }
    RenewedLogin login = view.get(Table.SECRET, RenewedLogins.PREFIX + user.getLoginId()).map(RenewedLogins::of)
        .filter(stored -> !isOver(stored, view, now)).orElseThrow(() -> Refusal.of(Status.UNAUTHENTICATED,
            "your login has ended, as the provider no longer renews it: run 'swarmctl login'"));
    if (!now.isBefore(RenewedLogins.validUntil(login))) {
      throw Refusal.of(Status.UNAUTHENTICATED, "your login is suspended until the provider confirms it again, as it last did at "
          + WireTime.instant(login.getConfirmedAt()).truncatedTo(ChronoUnit.SECONDS)
          + (login.getError().isEmpty() ? "" : ": " + login.getError()));
    }
    return Optional.of(login);
  }

  Policy requireProvider(StoreView view) {
    return policy(view).orElseThrow(
        () -> Refusal.of(Status.UNAUTHENTICATED, "your login is no longer valid: this swarm has no login provider now"));
  }
}
