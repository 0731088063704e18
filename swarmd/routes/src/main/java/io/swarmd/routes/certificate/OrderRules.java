package io.swarmd.routes.certificate;

import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.certificate.HostAuthorities.Failure;
import io.swarmd.routes.certificate.HostAuthorities.Order;
import io.swarmd.routes.certificate.HostAuthorities.Reachability;
import io.swarmd.routes.certificate.HostAuthorities.Window;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** When a certificate is ordered, and what is stored after each step (docs/reference/routes.md, 4.3 to 4.5). Pure. */
final class OrderRules {

  /** Let's Encrypt allows five failures an hour for a name. */
  private static final List<Duration> BACKOFF =
      List.of(Duration.ofMinutes(1), Duration.ofMinutes(10), Duration.ofMinutes(100), Duration.ofDays(1));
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

  private static Duration lifetime(IssuedChain issued) {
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
      return stored.toBuilder().clearNextTry().setUnreached(true)
          .setError(host + " has no address: point its A or AAAA record at the swarm's nodes").build();
    }
    return stored.hasNextTry() ? stored : stored.toBuilder().setNextTry(WireTime.timestamp(now.plus(BACKOFF.getFirst())))
        .setError("port 80 of " + host + " does not reach a proxy: check its DNS record and firewalls").build();
  }

  static HostCertificate ordered(HostCertificate stored, Order order, Instant now) {
    return stored.toBuilder().setOrderUrl(order.url()).setOrderKey(order.key()).setOrderedAt(WireTime.timestamp(now))
        .setNextTry(WireTime.timestamp(now.plus(order.delay()))).clearRateLimited().build();
  }

  static HostCertificate finished(HostCertificate stored, Optional<IssuedChain> issued, Instant now) {
    if (issued.isPresent()) {
      return HostCertificate.newBuilder().setHost(stored.getHost()).setAcmeUrl(stored.getAcmeUrl()).setIssued(issued.get())
          .setRenewAt(WireTime.timestamp(defaultRenewal(issued.get()))).setOrderedAt(stored.getOrderedAt()).build();
    }
    return now.isBefore(WireTime.instant(stored.getOrderedAt()).plus(ORDER_TIMEOUT)) ? stored
        : failed(stored, new Failure("the CA has not finished the order within an hour", true, Optional.empty()), now);
  }

  /** Retries more than once a day when a certificate is about to expire. */
  static HostCertificate failed(HostCertificate stored, Failure failure, Instant now) {
    Duration left = Duration.between(now, WireTime.instant(stored.getIssued().getNotAfter()));
    Duration backoff = BACKOFF.get(Math.min(stored.getFailures(), BACKOFF.size() - 1));
    Instant usual = now.plus(left.isNegative() ? backoff
        : Collections.min(List.of(backoff, Collections.max(List.of(BACKOFF.get(2), left.dividedBy(4))))));
    Instant next = failure.retryAt().map(named -> Collections.min(List.of(named, now.plus(MAX_RATE_LIMIT_DELAY))))
        .filter(usual::isBefore).orElse(usual);
    HostCertificate.Builder failed = stored.toBuilder().setFailures(stored.getFailures() + 1).setError(failure.getMessage())
        .setNextTry(WireTime.timestamp(next)).setRateLimited(failure.retryAt().isPresent());
    return (failure.endsOrder() ? failed.clearOrderUrl().clearOrderKey() : failed).build();
  }
}
