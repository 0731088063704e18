package io.swarmd.identity.tls;

import io.grpc.util.AdvancedTlsX509KeyManager;
import io.netty.handler.ssl.SslContext;
import io.swarmd.http.AlternativeNameCheck;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.RootCertificates;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * This node's current identity. Servers and channels with the contexts from here follow a renewal automatically: existing
 * connections continue, new handshakes use the new credentials. Thread-safe.
 */
public final class NodeIdentity {

  private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
  private final ReloadableTrustManager trust;
  /** Created on demand: the first one takes Java some time, and an in-memory manager needs none. */
  private volatile Optional<Http2Context> server = Optional.empty();
  private volatile Optional<Http2Context> client = Optional.empty();
  private final Object making = new Object();
  private final List<Consumer<NodeCredentials>> listeners = new CopyOnWriteArrayList<>();
  private volatile NodeCredentials current;

  public NodeIdentity(NodeCredentials credentials) {
    try {
      keys.updateIdentityCredentials(credentials.chain().toArray(X509Certificate[]::new), credentials.key());
      trust = new ReloadableTrustManager(credentials.roots());
    } catch (GeneralSecurityException unusable) {
      throw new IllegalStateException(unusable);
    }
    current = credentials;
  }

  public NodeCredentials current() {
    return current;
  }

  /** Uses these credentials from now on and notifies the listeners. */
  public synchronized void replace(NodeCredentials credentials) {
    try {
      trust.replace(credentials.roots());
      keys.updateIdentityCredentials(credentials.chain().toArray(X509Certificate[]::new), credentials.key());
    } catch (GeneralSecurityException unusable) {
      throw new IllegalStateException(unusable);
    }
    current = credentials;
    client.ifPresent(Http2Context::invalidateSessions);
    server.ifPresent(Http2Context::invalidateSessions);
    listeners.forEach(listener -> listener.accept(credentials));
  }

  /** The listener is called after each replacement, on the thread that made it. */
  public void onChange(Consumer<NodeCredentials> listener) {
    listeners.add(listener);
  }

  /** For servers: presents this node's certificate, requests the client's, and verifies it if there is one. */
  public SslContext serverContext() {
    synchronized (making) {
      server = server.or(() -> Optional.of(TlsContexts.server(keys, trust.manager())));
      return server.get();
    }
  }

  /**
   * For sockets between nodes, on both sides: presents this node's certificate and verifies the other's by roots, and on the
   * client's side by server name. Both are as of each handshake.
   */
  public SSLContext socketContext() {
    return TlsContexts.context(new KeyManager[] {keys}, trust.manager());
  }

  /**
   * For a client of servers that are not nodes: presents this node's certificate as of each handshake, and verifies the server's
   * certificate by these roots and its host name.
   */
  public SSLContext contextTrusting(RootCertificates roots) {
    try {
      return context(new AlternativeNameCheck((X509ExtendedTrustManager) new ReloadableTrustManager(roots).manager()));
    } catch (GeneralSecurityException unusable) {
      throw new IllegalStateException(unusable);
    }
  }

  private SSLContext context(TrustManager trusted) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {keys}, new TrustManager[] {trusted}, null);
      return context;
    } catch (GeneralSecurityException unusable) {
      throw new IllegalStateException(unusable);
    }
  }

  /** For clients: presents this node's certificate and verifies the server's by roots and server name. */
  public SslContext clientContext() {
    synchronized (making) {
      client = client.or(() -> Optional.of(TlsContexts.client(keys, trust.manager())));
      return client.get();
    }
  }
}
