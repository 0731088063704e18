package io.swarmd.identity.authorization;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.swarmd.identity.Caller;
import io.swarmd.identity.certificate.CertificateSubject;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The other end of a connection, read once when the connection is established.
 *
 * @param tls whether the connection uses TLS
 * @param certificate the subject of the verified client certificate
 * @param address host:port
 */
public record Peer(boolean tls, Optional<CertificateSubject> certificate, String address) {

  static final Attributes.Key<Peer> KEY = Attributes.Key.create("peer");

  /** Reads the peer from gRPC's transport attributes. */
  public static Peer of(Attributes transport) {
    Peer known = transport.get(KEY);
    return known == null ? read(transport) : known;
  }

  /** The attributes with the peer added, so that its certificate is read only once. */
  public static Attributes noted(Attributes transport) {
    return transport.toBuilder().set(KEY, of(transport)).build();
  }

  /** A self-issued certificate has only the rights of a worker, unless its node is still a manager. */
  Peer confirmedBy(Predicate<String> isManager) {
    return certificate.filter(subject -> subject.isSelfIssued() && !isManager.test(subject.commonName()))
        .map(subject -> new CertificateSubject(subject.commonName(), Set.of(Caller.WORKER), subject.organization()))
        .map(worker -> new Peer(tls, Optional.of(worker), address)).orElse(this);
  }

  private static Peer read(Attributes transport) {
    SSLSession session = transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    String address = transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress internet
        ? hostAndPort(internet) : "";
    return new Peer(session != null, session == null ? Optional.empty() : certificate(session), address);
  }

  private static Optional<CertificateSubject> certificate(SSLSession session) {
    try {
      return session.getPeerCertificates()[0] instanceof X509Certificate leaf
          ? Optional.of(CertificateSubject.of(leaf)) : Optional.empty();
    } catch (SSLPeerUnverifiedException anonymous) {
      return Optional.empty();
    }
  }

  private static String hostAndPort(InetSocketAddress address) {
    String host = address.getAddress().getHostAddress();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
  }
}
