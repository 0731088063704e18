package io.swarmd.routes.certificate;

import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.route.RouteHost;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Chooses the certificate of a host without {@code cert=} (docs/reference/route-certificates.md, 2). Pure. */
final class CertificateChoice {

  /** A successor reaches the proxies before a certificate expires. */
  private static final Duration EXPIRY_MARGIN = Duration.ofMinutes(1);
  /** A wildcard that is renewed in time never gets into the last twentieth of its lifetime. */
  private static final int LAST_SHARE = 20;

  /** In ascending order. Clients may trust another CA, but the leader cannot tell. */
  private enum Trust { EXPIRED, SWARM_CA, OTHER_CA, SYSTEM_CA }

  private final Predicate<IssuedChain> isSystemTrusted;
  private final Instant now;

  CertificateChoice(Predicate<IssuedChain> isSystemTrusted, Instant now) {
    this.isSystemTrusted = isSystemTrusted;
    this.now = now;
  }

  /** @param wildcard what the covering wildcard route serves */
  HostCertificate apply(HostCertificate stored, Optional<IssuedChain> wildcard) {
    // The first of equally trusted ones wins.
    IssuedChain best = Stream
        .of(Optional.of(stored.getIssued()), wildcard.filter(chain -> !RouteHost.isLocal(chain)), RouteHost.best(stored))
        .flatMap(Optional::stream).distinct().reduce((kept, next) -> isBetter(next, kept) ? next : kept).orElseThrow();
    if (wildcard.filter(chain -> covers(chain, best, stored.getHost())).isPresent()) {
      return OrderRules.withoutAttempt(stored).setPreferred(wildcard.orElseThrow()).setCovered(true).build();
    }
    HostCertificate.Builder next = stored.toBuilder().clearCovered();
    return (best.equals(stored.getIssued()) ? next.clearPreferred() : next.setPreferred(best)).build();
  }

  /** A wildcard from a CA of unknown trust does not displace the host's own certificate from another CA. */
  private boolean covers(IssuedChain wildcard, IssuedChain best, String host) {
    Instant end = HostNames.isLocal(host) ? usableUntil(wildcard) : coversUntil(wildcard);
    if (RouteHost.isLocal(wildcard) || !now.isBefore(end)) {
      return false;
    }
    boolean hasSameCa = !wildcard.getAcmeUrl().isEmpty() && wildcard.getAcmeUrl().equals(best.getAcmeUrl());
    return wildcard.equals(best) || hasSameCa || trust(wildcard) == Trust.SYSTEM_CA;
  }

  private boolean isBetter(IssuedChain next, IssuedChain kept) {
    return trust(next).compareTo(trust(kept)) > 0;
  }

  private Trust trust(IssuedChain chain) {
    if (!now.isBefore(usableUntil(chain))) {
      return Trust.EXPIRED;
    }
    if (RouteHost.isLocal(chain)) {
      return Trust.SWARM_CA;
    }
    return isSystemTrusted.test(chain) ? Trust.SYSTEM_CA : Trust.OTHER_CA;
  }

  /** When time alone may change the choice. */
  Optional<Instant> nextReview(HostCertificate stored) {
    return RouteHost.best(stored).stream().flatMap(chain -> Stream.of(coversUntil(chain), usableUntil(chain)))
        .filter(now::isBefore).min(Comparator.naturalOrder());
  }

  private static Instant usableUntil(IssuedChain chain) {
    return WireTime.instant(chain.getNotAfter()).minus(EXPIRY_MARGIN);
  }

  private static Instant coversUntil(IssuedChain chain) {
    return usableUntil(chain).minus(OrderRules.lifetime(chain).dividedBy(LAST_SHARE));
  }
}
