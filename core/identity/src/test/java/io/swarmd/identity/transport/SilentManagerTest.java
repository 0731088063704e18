package io.swarmd.identity.transport;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.swarmd.identity.Cluster;
import io.swarmd.identity.tls.NodeIdentity;
import java.net.Socket;
import javax.net.ssl.SSLServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A manager's machine fails right after the TLS handshake, so no error ever reaches its peer. */
@Tag("longer")
@Tag("on-change")
@Timeout(TEST_SECONDS)
class SilentManagerTest {

  @Test
  void abandonsConnectionThatNeverBecomesReady() throws Exception {
    Cluster cluster = Cluster.named("c");
    try (SSLServerSocket server = ForeignManager.listen(cluster.manager("silent"))) {
      ManagedChannel channel = NodeChannels.withPings(
          NodeChannels.toManager(new NodeIdentity(cluster.manager("peer")), "127.0.0.1:" + server.getLocalPort())).build();
      channel.getState(true);
      try (Socket connection = server.accept()) {
        assertThat(connection.getInputStream().read()).as("the first byte after the handshake").isEqualTo('P');
        assertThat(channel.getState(false)).isEqualTo(ConnectivityState.CONNECTING);

        await("the attempt fails").atMost(WAIT_TIMEOUT.multipliedBy(2))
            .until(() -> channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE);
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
