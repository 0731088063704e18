package io.swarmd.routes.certificate;

import io.swarmd.api.Secret;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.RouteChecks;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.RouteHost;
import java.net.URI;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The certificate's part of a route's status (docs/reference/route-certificates.md, 6). Pure. */
public final class CertificateStatus {

  /** For certificates that nobody renews. */
  private static final Duration EXPIRY_WARNING = Duration.ofDays(14);

  private final RouteHost host;
  private final Instant now;
  private final RouteStatus.Builder status;

  private CertificateStatus(RouteHost host, Instant now, RouteStatus.Builder status) {
    this.host = host;
    this.now = now;
    this.status = status;
  }

  /** Sets the issuer, expiry, next try and warnings for a host with TLS, and returns its problem. */
  public static Optional<String> add(RouteHost host, StoreView view, Instant now, RouteStatus.Builder status) {
    CertificateStatus check = new CertificateStatus(host, now, status);
    return host.certificate().isPresent() ? check.addOwn(host.certificate().get()) : check.addManaged(view);
  }

  /** About the chain of the host's {@code cert=}. */
  public static List<String> warnings(RouteHost host) {
    return host.ownCertificate().flatMap(CertificateStatus::chainWarning).stream().toList();
  }

  private static Optional<String> chainWarning(IssuedChain chain) {
    String subject = "secret " + chain.getSecret() + " ";
    try {
      return ChainCheck.warning(ChainCheck.parse(chain)).map(subject::concat);
    } catch (CertificateException malformed) {
      return Optional.of(subject + "has a malformed certificate in its chain: replace it");
    }
  }

  private void describe(IssuedChain chain) {
    status.setExpiresAt(chain.getNotAfter());
    if (chain.getSecret().isEmpty()) {
      status.setIssuer(RouteHost.isLocal(chain) ? "swarm" : URI.create(chain.getAcmeUrl()).getHost());
    } else {
      status.setIssuer("secret " + chain.getSecret());
      chainWarning(chain).ifPresent(status::addWarnings);
    }
  }

  private Optional<String> addOwn(Secret secret) {
    String name = "secret " + secret.getSpec().getAnnotations().getName();
    status.setIssuer(name);
    try {
      IssuedChain chain = RouteHost.read(secret);
      describe(chain);
      return validityProblem(chain).map(problem -> problem + ": update " + name);
    } catch (IllegalArgumentException unreadable) {
      return Optional.of(name + " " + unreadable.getMessage());
    }
  }

  private Optional<String> validityProblem(IssuedChain chain) {
    Instant end = WireTime.instant(chain.getNotAfter());
    if (now.isBefore(WireTime.instant(chain.getNotBefore()))) {
      return Optional.of("the certificate is not valid yet");
    }
    return Optional.of("the certificate " + (end.isBefore(now) ? "has expired" : "expires soon"))
        .filter(_ -> end.isBefore(now.plus(EXPIRY_WARNING)));
  }

  private Optional<String> addManaged(StoreView view) {
    String id = ProxySecrets.idOf(host.name());
    Optional<Secret> secret = view.get(Table.SECRET, id);
    if (secret.filter(InternalRecord::isUnreadable).isPresent()) {
      return Optional.of(UnreadableRecordException.message(id));
    }
    HostCertificate stored = ProxySecrets.certificate(secret);
    Optional<IssuedChain> served = RouteHost.best(stored);
    if (served.isEmpty()) {
      return Optional.of("no certificate yet");
    }
    describe(served.get());
    if (OrderRules.holdsBackSuccessor(stored, now)) {
      String advice = "its successor is from a CA that the leader does not trust; switch now with \"swarmctl route retry "
          + host.name() + "\"";
      status.addWarnings(host.name() + " keeps its previous certificate until it expires: " + advice);
      return validityProblem(served.get()).map(problem -> problem + ": " + advice);
    }
    // The wildcard's own route reports the problems of its certificate.
    return stored.getCovered() || HostNames.isLocal(host.name()) ? Optional.empty() : addOrder(stored, served.get());
  }

  private Optional<String> addOrder(HostCertificate stored, IssuedChain served) {
    if (stored.getUnreached()) {
      // The leader's own view is no proof: some routers do not let it reach its public address.
      status.setDns(RouteChecks.unknown("at the last certificate order, the leader reached no proxy under this name")
          .toBuilder().setName("DNS"));
    }
    if (stored.hasNextTry() || (stored.hasRenewAt() && stored.getError().isEmpty())) {
      status.setNextTry(stored.hasNextTry() ? stored.getNextTry() : stored.getRenewAt());
    }
    if (stored.hasPreferred()) {
      status.addWarnings(host.name() + " keeps its previous certificate until a new one is issued");
    }
    // An intranet host fails HTTP-01 at each renewal, which is no reason for an alert.
    boolean isFirstFallback = stored.getDnsFallback() && stored.getFailures() == 0;
    String cause = stored.getError().isEmpty() || isFirstFallback ? "" : ": " + stored.getError();
    if (RouteHost.isLocal(served)) {
      return Optional.of("no public " + ReasonCode.CERTIFICATE + " yet" + cause);
    }
    if (WireTime.instant(served.getNotAfter()).isBefore(now)) {
      return Optional.of("the " + ReasonCode.CERTIFICATE + " has expired" + cause);
    }
    return cause.isEmpty() ? Optional.empty() : Optional.of("the " + ReasonCode.CERTIFICATE + " is not renewed" + cause);
  }
}
