package io.swarmd.identity.transport;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.swarmd.identity.Caller;
import io.swarmd.identity.Cluster;
import io.swarmd.identity.certificate.CertificateSubject;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.tls.NodeIdentity;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A manager of another implementation lets clients resume their TLS sessions, as Docker Engines do. It then uses the certificate
 * of the first handshake, so a node that was promoted since must not resume its session.
 */
@Timeout(TEST_SECONDS)
class ResumedSessionTest {

  private static final byte[] SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};

  private static SSLServerSocket listen(NodeCredentials manager, String protocol) throws Exception {
    SSLServerSocket server = ForeignManager.listen(manager);
    server.setEnabledProtocols(new String[] {protocol});
    server.setNeedClientAuth(true);
    return server;
  }

  /** The roles in the certificate that the server sees. */
  private static Set<String> roles(SSLServerSocket server, NodeIdentity node) throws Exception {
    ManagedChannel channel = NodeChannels.toManager(node, "127.0.0.1:" + server.getLocalPort()).build();
    channel.getState(true);
    try (SSLSocket client = (SSLSocket) server.accept()) {
      client.setSoTimeout(WAIT_TIMEOUT_SECONDS * 1000);
      // The session ticket follows the handshake: the client has read it once it responds.
      client.getOutputStream().write(SETTINGS);
      client.getInputStream().readNBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".length() + 2 * SETTINGS.length);
      return CertificateSubject.of((X509Certificate) client.getSession().getPeerCertificates()[0]).units();
    } finally {
      channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void aNodeIsKnownByItsNewCertificateFromThenOn(String protocol) throws Exception {
    Cluster cluster = Cluster.named("c");
    NodeIdentity node = new NodeIdentity(cluster.worker("n"));
    try (SSLServerSocket server = listen(cluster.manager("m"), protocol)) {
      assertThat(roles(server, node)).containsExactly(Caller.WORKER);
      assertThat(roles(server, node)).containsExactly(Caller.WORKER);
      node.replace(cluster.manager("n"));
      assertThat(roles(server, node)).containsExactly(Caller.MANAGER);
    }
  }
}
