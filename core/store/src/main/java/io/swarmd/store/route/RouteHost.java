package io.swarmd.store.route;

import io.swarmd.api.Secret;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.api.v1.RouteAccess;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.RouteSecrets;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What all routes of one host share (docs/reference/routes.md, 1.2).
 *
 * @param paths its served routes; never empty
 * @param access the default instance if everybody may use it
 * @param certificate the secret of its {@code cert=}
 * @param wildcard the wildcard host whose certificate it may use
 */
public record RouteHost(String name, List<RouteTable.Entry> paths, RouteAccess access, boolean hsts,
    Optional<Secret> certificate, Optional<String> wildcard) {

  public boolean hasTls() {
    return paths.stream().anyMatch(path -> !path.route().plain());
  }

  /** Whether the leader provides its certificate, so that proxies answer its ACME challenges. */
  public boolean hasManagedCertificate() {
    return hasTls() && certificate.isEmpty();
  }

  /**
   * The certificate that proxies serve.
   *
   * @throws UnreadableRecordException if it depends on such a record
   */
  public Optional<IssuedChain> served(StoreView view) {
    return ownCertificate().or(() -> {
      HostCertificate stored = ProxySecrets.certificate(view.get(Table.SECRET, ProxySecrets.idOf(name)));
      // Without one, proxies use the wildcard's until the leader has compared the two.
      return best(stored).filter(chain -> !(stored.hasUnusedSince() && wildcard.isPresent() && wasUselessWhenRouted(chain)));
    });
  }

  private boolean wasUselessWhenRouted(IssuedChain chain) {
    Instant end = WireTime.instant(chain.getNotAfter());
    return isLocal(chain)
        || paths.stream().anyMatch(path -> end.isBefore(WireTime.instant(path.service().getMeta().getUpdatedAt())));
  }

  /** Whether the swarm's own CA has signed it. */
  public static boolean isLocal(IssuedChain chain) {
    return chain.getAcmeUrl().isEmpty() && chain.getSecret().isEmpty();
  }

  public static Optional<IssuedChain> best(HostCertificate stored) {
    return Optional.of(stored.hasPreferred() ? stored.getPreferred() : stored.getIssued())
        .filter(chain -> !chain.getPem().isEmpty());
  }

  /** That of {@code cert=}. Empty if it is unreadable, so that the host keeps its last certificate. */
  public Optional<IssuedChain> ownCertificate() {
    try {
      return certificate.map(RouteHost::read);
    } catch (IllegalArgumentException unreadable) {
      return Optional.empty();
    }
  }

  /** @throws IllegalArgumentException as {@link RouteSecrets} does */
  public static IssuedChain read(Secret secret) {
    byte[] data = secret.getSpec().getData().toByteArray();
    String pem = RouteSecrets.pem(data);
    X509Certificate leaf = RouteSecrets.leaf(data);
    return IssuedChain.newBuilder().setPem(pem).setSecret(secret.getSpec().getAnnotations().getName())
        .setNotBefore(WireTime.timestamp(leaf.getNotBefore().toInstant()))
        .setNotAfter(WireTime.timestamp(leaf.getNotAfter().toInstant())).build();
  }
}
