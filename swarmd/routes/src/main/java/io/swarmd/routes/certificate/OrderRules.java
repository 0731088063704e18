package io.swarmd.routes.certificate;

import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.certificate.HostAuthorities.Failure;
import io.swarmd.routes.certificate.HostAuthorities.Order;
import io.swarmd.routes.certificate.HostAuthorities.Probe;
import io.swarmd.routes.certificate.HostAuthorities.Reachability;
import io.swarmd.routes.certificate.HostAuthorities.Window;
import io.swarmd.store.route.RouteHost;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** When a certificate is ordered, and what is stored after each step (docs/reference/route-certificates.md, 3 to 5). Pure. */
public final class OrderRules {

  /** Long enough for a new record to propagate at most DNS providers. */
  static final Duration DNS_DELAY = Duration.ofMinutes(1);

  /** Let's Encrypt allows five failures an hour for a name. */
  private static final List<Duration> BACKOFF =
      List.of(Duration.ofMinutes(1), Duration.ofMinutes(10), Duration.ofMinutes(100), Duration.ofDays(1));
  private static final Duration PARTIAL_OUTAGE_BACKOFF = Duration.ofHours(1);
  /** A week. Let's Encrypt suspends a name that keeps failing for much longer. */
  private static final int MAX_HOURLY_FAILURES = 7 * 24;
  private static final Duration ORDER_TIMEOUT = Duration.ofHours(1);
  private static final Duration MAX_RATE_LIMIT_DELAY = Duration.ofDays(8);
  private static final Duration SHORT_LIFETIME = Duration.ofDays(10);
  private static final int SHARES = 1000;

  private OrderRules() {}

  /** Without advice from the CA: at two thirds of its lifetime, or at half of a short one. */
  static Instant defaultRenewal(IssuedChain issued) {
    Duration lifetime = lifetime(issued);
    return WireTime.instant(issued.getNotAfter()).minus(lifetime.dividedBy(lifetime.compareTo(SHORT_LIFETIME) < 0 ? 2 : 3));
  }

  static Duration lifetime(IssuedChain issued) {
    return Duration.between(WireTime.instant(issued.getNotBefore()), WireTime.instant(issued.getNotAfter()));
  }

  /**
   * The same window yields the same time, so a repeated query writes nothing. A tenth of the lifetime is reserved for retries.
   */
  static HostCertificate inWindow(HostCertificate stored, Window window) {
    IssuedChain issued = stored.getIssued();
    Instant chosen = window.start().plus(Duration.between(window.start(), window.end()).dividedBy(SHARES)
        .multipliedBy(Math.floorMod(issued.getPem().hashCode(), SHARES)));
    Instant latest = WireTime.instant(issued.getNotAfter()).minus(lifetime(issued).dividedBy(10));
    return stored.toBuilder().setRenewAt(WireTime.timestamp(Collections.min(List.of(chosen, latest)))).build();
  }

  static boolean isDue(HostCertificate stored, Instant now) {
    return !stored.getIssued().getAcmeUrl().equals(stored.getAcmeUrl()) || !now.isBefore(WireTime.instant(stored.getRenewAt()));
  }

  static boolean isWaiting(HostCertificate stored, Instant now) {
    return stored.hasNextTry() && now.isBefore(WireTime.instant(stored.getNextTry()));
  }

  /** Whether it would be ordered now if the name reached a proxy. */
  static boolean waitsOnlyForName(HostCertificate stored, Instant now) {
    return !isWaiting(stored, now) || (!stored.getRateLimited() && (stored.getFailures() == 0 || stored.getUnreached()));
  }

  /** Many routers lack hairpin NAT, so a name that resolves is also ordered once it is due. */
  static boolean shouldOrder(HostCertificate stored, Reachability reach, Instant now) {
    return switch (reach) {
      case NO_ADDRESS -> false;
      case NO_PROXY -> stored.hasNextTry() && !isWaiting(stored, now);
      case PROXY -> waitsOnlyForName(stored, now);
    };
  }

  /** The state to store for a name not ordered now. */
  static HostCertificate unreached(HostCertificate stored, Reachability reach, Instant now) {
    String host = stored.getHost();
    if (reach == Reachability.NO_ADDRESS) {
      return stored.toBuilder().clearNextTry().setUnreached(true).clearFailingAddresses()
          .setError(host + " has no address: point its A or AAAA record at the swarm's nodes").build();
    }
    return stored.hasNextTry() ? stored : stored.toBuilder().setNextTry(WireTime.timestamp(now.plus(BACKOFF.getFirst())))
        .setError("port 80 of " + host + " does not reach a proxy: check its DNS record and firewalls").build();
  }

  static HostCertificate probed(HostCertificate stored, Probe probe) {
    return stored.toBuilder().setUnreached(probe.reach() != Reachability.PROXY).clearFailingAddresses()
        .addAllFailingAddresses(probe.failingAddresses()).build();
  }

  static HostCertificate ordered(HostCertificate stored, Order order, Instant now) {
    return stored.toBuilder().setOrderUrl(order.url()).setOrderKey(order.key()).setOrderedAt(WireTime.timestamp(now))
        .setNextTry(WireTime.timestamp(now.plus(order.delay()))).clearRateLimited().clearLimitedUntil().build();
  }

  static HostCertificate finished(HostCertificate stored, Optional<IssuedChain> issued, Instant now) {
    if (issued.isPresent()) {
      HostCertificate.Builder next = withoutAttempt(stored).setIssued(issued.get()).clearPreferred();
      // CertificateChoice decides whether a certificate from another CA may be replaced.
      RouteHost.best(stored).filter(last -> !last.getAcmeUrl().equals(stored.getAcmeUrl())).ifPresent(next::setPreferred);
      return next.setRenewAt(WireTime.timestamp(defaultRenewal(issued.get()))).build();
    }
    return now.isBefore(WireTime.instant(stored.getOrderedAt()).plus(ORDER_TIMEOUT)) ? stored
        : failed(stored, new Failure("the CA has not finished the order within an hour", true, Optional.empty()), now);
  }

  /** Forgets the order in progress and all failures. */
  static HostCertificate.Builder withoutAttempt(HostCertificate stored) {
    return stored.toBuilder().clearOrderUrl().clearOrderKey().clearFailures().clearError().clearNextTry().clearScheduledTry()
        .clearRateLimited().clearLimitedUntil().clearUnreached().clearDnsFallback().clearFailingAddresses();
  }

  static boolean usesDns(HostCertificate stored, DoorSettings settings) {
    return HostNames.isWildcard(stored.getHost()) || (stored.getDnsFallback() && !settings.getAcmeDnsHook().isEmpty());
  }

  /** Each attempt starts with HTTP-01, because the hook may serve only some zones. */
  static boolean canFallBack(HostCertificate stored, DoorSettings settings) {
    return !usesDns(stored, settings) && !settings.getAcmeDnsHook().isEmpty();
  }

  /** Continues the same attempt with DNS-01. */
  static HostCertificate fallingBack(HostCertificate stored, String httpError, Instant now) {
    return stored.toBuilder().clearOrderUrl().clearOrderKey().setDnsFallback(true).setError(httpError)
        .setNextTry(WireTime.timestamp(now)).build();
  }

  /** A failed manual retry leaves the schedule as it was. */
  static HostCertificate failed(HostCertificate stored, Failure failure, Instant now) {
    boolean isManual = stored.hasScheduledTry() && now.isBefore(WireTime.instant(stored.getScheduledTry()));
    // The CA may pick a working address next time.
    boolean isPartialOutage = stored.getFailingAddressesCount() > 0
        && (failure instanceof HostAuthorities.ChallengeFailure || stored.getDnsFallback());
    Duration delay = isPartialOutage && stored.getFailures() < MAX_HOURLY_FAILURES
        ? Collections.min(List.of(backoff(stored, now), PARTIAL_OUTAGE_BACKOFF)) : backoff(stored, now);
    Instant usual = isManual ? WireTime.instant(stored.getScheduledTry()) : now.plus(delay);
    Optional<Instant> limit = failure.retryAt().map(named -> Collections.min(List.of(named, now.plus(MAX_RATE_LIMIT_DELAY))));
    HostCertificate.Builder failed = stored.toBuilder().setFailures(stored.getFailures() + (isManual ? 0 : 1))
        .setError(failure.getMessage()).setNextTry(WireTime.timestamp(limit.filter(usual::isBefore).orElse(usual)))
        .clearScheduledTry().setRateLimited(limit.isPresent()).clearLimitedUntil();
    limit.map(WireTime::timestamp).ifPresent(failed::setLimitedUntil);
    if (!failure.endsOrder()) {
      return failed.build();
    }
    if (stored.getDnsFallback()) {
      failed.setError(stored.getError() + "; DNS-01 failed too: " + failure.getMessage());
    }
    if (isPartialOutage) {
      failed.setError(failed.getError() + "; the leader reached no proxy at "
          + String.join(", ", stored.getFailingAddressesList()) + ": check those servers, or remove their DNS records");
    }
    return failed.clearOrderUrl().clearOrderKey().clearDnsFallback().build();
  }

  /** Retries more than once a day when a certificate is about to expire. */
  private static Duration backoff(HostCertificate stored, Instant now) {
    Duration left = Duration.between(now, WireTime.instant(RouteHost.best(stored).orElse(stored.getIssued()).getNotAfter()));
    Duration backoff = BACKOFF.get(Math.min(stored.getFailures(), BACKOFF.size() - 1));
    return left.isNegative() ? backoff
        : Collections.min(List.of(backoff, Collections.max(List.of(BACKOFF.get(2), left.dividedBy(4)))));
  }

  /** The time of a Retry-After that still applies. */
  public static Optional<Instant> limitedUntil(HostCertificate stored, Instant now) {
    return Optional.of(WireTime.instant(stored.hasLimitedUntil() ? stored.getLimitedUntil() : stored.getNextTry()))
        .filter(until -> stored.getRateLimited() && now.isBefore(until));
  }

  /** Whether the host has its final certificate, and serves an earlier one only because more clients trust that. */
  public static boolean holdsBackSuccessor(HostCertificate stored, Instant now) {
    boolean isFinal = HostNames.isLocal(stored.getHost()) || !isDue(stored, now);
    return stored.hasPreferred() && stored.hasIssued() && !stored.getCovered() && isFinal;
  }

  /** The state after {@code route retry}. It does not shorten the wait for a DNS record, which would fail the order. */
  public static HostCertificate retried(HostCertificate stored, Instant now) {
    if (holdsBackSuccessor(stored, now)) {
      return stored.toBuilder().clearPreferred().build();
    }
    boolean waitsForRecord = !stored.getOrderUrl().isEmpty()
        && WireTime.instant(stored.getNextTry()).equals(WireTime.instant(stored.getOrderedAt()).plus(DNS_DELAY));
    // A write would discard the result of the call in flight, and with it an order whose DNS record nobody removes.
    boolean isInProgress = stored.hasNextTry() && !isWaiting(stored, now);
    if (waitsForRecord || isInProgress || (!stored.hasNextTry() && stored.getError().isEmpty())) {
      return stored;
    }
    HostCertificate.Builder next = stored.toBuilder().setNextTry(WireTime.timestamp(now));
    return (isWaiting(stored, now) ? next.setScheduledTry(stored.getNextTry()) : next).build();
  }
}
