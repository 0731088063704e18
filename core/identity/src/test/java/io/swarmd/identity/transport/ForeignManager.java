package io.swarmd.identity.transport;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.swarmd.identity.certificate.NodeCredentials;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;

/** A manager of another implementation: it listens with the JDK's TLS and trusts every client. */
final class ForeignManager {

  private static final char[] PASSWORD = "pass".toCharArray();

  private ForeignManager() {}

  static SSLServerSocket listen(NodeCredentials manager) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, PASSWORD);
    store.setKeyEntry("key", manager.key(), PASSWORD, manager.chain().toArray(X509Certificate[]::new));
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, PASSWORD);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
    return (SSLServerSocket) context.getServerSocketFactory().createServerSocket(0);
  }
}
