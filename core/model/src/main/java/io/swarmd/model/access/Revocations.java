package io.swarmd.model.access;

import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.LoginRevocation;
import io.swarmd.api.v1.User;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rules for ending a user's logins (docs/reference/teams/logins.md, 5.7). Pure. */
public final class Revocations {

  /** Beyond this, the oldest are forgotten once their logins have expired. */
  static final int MAX_KEPT = 1000;

  private Revocations() {}

  /** The policy with one more revocation, which replaces an earlier one of that user. */
  public static AccessPolicy with(AccessPolicy policy, String name, Instant now) {
    Instant at = Instant.ofEpochMilli(Math.max(now.toEpochMilli(), last(policy) + 1));
    List<LoginRevocation> kept = new ArrayList<>(policy.getRevocationsList());
    kept.removeIf(earlier -> earlier.getName().equals(name));
    kept.add(LoginRevocation.newBuilder().setName(name).setAt(WireTime.timestamp(at)).build());
    while (kept.size() > MAX_KEPT && now.isAfter(allExpiredAt(kept.getFirst()))) {
      kept.removeFirst();
    }
    return policy.toBuilder().clearRevocations().addAllRevocations(kept).build();
  }

  /** The value of {@code User.last_revocation} for a login that begins now. */
  public static long last(AccessPolicy policy) {
    return policy.getRevocationsCount() == 0 ? 0 : millis(policy.getRevocationsList().getLast());
  }

  /** Whether the user's login began before a revocation of that user. */
  public static boolean isRevoked(AccessPolicy policy, User user) {
    if (user.getWay() != User.Way.OIDC || user.getLastRevocation() >= last(policy)) {
      return false;
    }
    return find(policy, user.getName()).filter(revocation -> millis(revocation) > user.getLastRevocation()).isPresent();
  }

  /** See {@code LoginProvider.nonce_prefix}. */
  public static String noncePrefix(AccessPolicy policy) {
    return policy.getRevocationsCount() == 0 ? "" : noncePrefix(policy.getRevocationsList().getLast());
  }

  private static String noncePrefix(LoginRevocation revocation) {
    return millis(revocation) + "-";
  }

  /**
   * Why an ID token cannot begin a login; empty if it can. A refresh token from before a revocation still yields new ID tokens,
   * but not with a later nonce or time of authentication.
   *
   * @param nonce of the token; empty if it has none
   * @param authenticatedAt its claim {@code auth_time}
   */
  public static Optional<String> rejection(AccessPolicy policy, String name, String nonce, Optional<Instant> authenticatedAt,
      Instant now) {
    Optional<LoginRevocation> own = find(policy, name);
    if (own.isEmpty() || hasLaterNonce(policy, own.get(), nonce)) {
      return Optional.empty();
    }
    Instant revokedAt = WireTime.instant(own.get().getAt());
    if (authenticatedAt.filter(revokedAt::isBefore).isPresent()) {
      return Optional.empty();
    }
    String ended = "an admin ended the logins of " + name + " at " + revokedAt.truncatedTo(ChronoUnit.SECONDS);
    if (!nonce.isEmpty() || authenticatedAt.isPresent()) {
      return Optional.of(ended + ", and this one began earlier: log out at the provider, then log in again");
    }
    // Some providers send neither claim in the device flow, and their users must not be locked out forever.
    Instant end = allExpiredAt(own.get());
    if (now.isAfter(end)) {
      return Optional.empty();
    }
    return Optional.of(ended + ", and the provider does not show that this one is new: run 'swarmctl login --browser', or wait "
        + "until " + end.truncatedTo(ChronoUnit.SECONDS));
  }

  private static boolean hasLaterNonce(AccessPolicy policy, LoginRevocation own, String nonce) {
    return policy.getRevocationsList().stream()
        .anyMatch(revocation -> millis(revocation) >= millis(own) && nonce.startsWith(noncePrefix(revocation)));
  }

  private static Optional<LoginRevocation> find(AccessPolicy policy, String name) {
    return policy.getRevocationsList().stream().filter(revocation -> revocation.getName().equals(name)).findFirst();
  }

  private static Instant allExpiredAt(LoginRevocation revocation) {
    return WireTime.instant(revocation.getAt()).plus(LoginCertificate.VALIDITY);
  }

  private static long millis(LoginRevocation revocation) {
    return WireTime.instant(revocation.getAt()).toEpochMilli();
  }
}
