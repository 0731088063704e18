package io.swarmd.model.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.swarmd.api.Secret;
import io.swarmd.api.v1.RenewedLogin;
import io.swarmd.api.v1.User;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The logins that the leader renews with their refresh tokens (docs/reference/teams/logins.md, 5.6). Pure. */
public final class RenewedLogins {

  /** Of the ids of their secrets. */
  public static final String PREFIX = InternalSecrets.PREFIX + "login.";
  /** How long a login is valid after the provider has confirmed it. */
  public static final Duration LEASE = Duration.ofMinutes(15);

  /** A third of the lease, so that logins outlast an outage of 10 minutes. */
  private static final Duration MAX_INTERVAL = Duration.ofMinutes(5);
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(2);
  private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(1);

  private RenewedLogins() {}

  public static boolean is(Message object) {
    return object instanceof Secret secret && secret.getId().startsWith(PREFIX);
  }

  /** @throws UnreadableRecordException if it cannot be parsed */
  public static RenewedLogin of(Secret stored) {
    return InternalSecrets.read(Optional.of(stored), RenewedLogin.getDefaultInstance());
  }

  /** The name of a login's user; empty for other secrets, and for unreadable ones. */
  public static List<String> userOf(Secret stored) {
    if (!is(stored)) {
      return List.of();
    }
    return UnreadableRecordException.skipping(() -> of(stored).getUser().getName()).stream().toList();
  }

  /** @param stored the secret that it replaces */
  public static Secret secret(RenewedLogin login, Optional<Secret> stored) {
    return InternalSecrets.with(PREFIX + login.getUser().getLoginId(), login, stored);
  }

  /** Ends a login in the copy of a swarm: a provider that sees a refresh token twice may end it at the original too. */
  public static Secret forDrill(Secret backedUp) {
    return InternalSecrets.with(backedUp.getId(), RenewedLogin.getDefaultInstance(), Optional.of(backedUp));
  }

  /** @param tokenExpiry of the ID token */
  public static RenewedLogin begun(User user, String refreshToken, ByteString providerDigest, Instant tokenExpiry, Instant now) {
    // A provider ends idle sessions, but not before their tokens expire.
    Duration half = Duration.between(now, tokenExpiry).dividedBy(2);
    Duration interval = Duration.ofSeconds(Math.clamp(half.toSeconds(), MIN_INTERVAL.toSeconds(), MAX_INTERVAL.toSeconds()));
    return RenewedLogin.newBuilder().setUser(user).setRefreshToken(refreshToken).setProviderDigest(providerDigest)
        .setExpiresAt(WireTime.timestamp(now.plus(LoginCertificate.VALIDITY))).setConfirmedAt(WireTime.timestamp(now))
        .setInterval(WireTime.span(interval)).setNextAttempt(WireTime.timestamp(now.plus(interval))).build();
  }

  /** The login while an attempt runs: it is repeated unless it succeeds. */
  public static RenewedLogin attempting(RenewedLogin login, Instant now) {
    Duration delay = Collections.min(List.of(WireTime.duration(login.getInterval()), MAX_RETRY_DELAY));
    return login.toBuilder().setNextAttempt(WireTime.timestamp(now.plus(delay))).build();
  }

  /** @param began when the attempt began, as the user may have been removed right after */
  public static RenewedLogin confirmed(RenewedLogin login, List<String> groups, Instant began) {
    return login.toBuilder().setUser(login.getUser().toBuilder().clearGroups().addAllGroups(groups)).clearError()
        .setWasRenewed(true).setConfirmedAt(WireTime.timestamp(began))
        .setNextAttempt(WireTime.timestamp(began.plus(WireTime.duration(login.getInterval())))).build();
  }

  /** When the login stops being valid, unless it is renewed. */
  public static Instant validUntil(RenewedLogin login) {
    Instant expiry = WireTime.instant(login.getExpiresAt());
    if (login.getRefreshToken().isEmpty()) {
      return expiry;
    }
    return Collections.min(List.of(expiry, WireTime.instant(login.getConfirmedAt()).plus(LEASE)));
  }
}
