package io.swarmd.identity.transport;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.swarmd.identity.Cluster;
import io.swarmd.identity.tls.NodeIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A connection's resources are freed when it ends, even if its peer never closed it properly. */
@EnabledOnOs(OS.LINUX)
@Tag("longer")
class CutOffConnectionsTest {

  private static final int CONNECTIONS = 50;

  @Test
  void noFileStaysOpenForAConnectionThatWasCutOff() throws Exception {
    Cluster cluster = Cluster.named("c");
    try (ApiFixture api = new ApiFixture(new NodeIdentity(cluster.manager("m")))) {
      cutOff(connected(api.server.getPort()));
      long before = openPipes();
      for (int round = 0; round < 3; round++) {
        cutOff(connected(api.server.getPort()));
      }
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(openPipes()).isLessThan(before + CONNECTIONS));
    }
  }

  private static List<Socket> connected(int port) throws Exception {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
    List<Socket> sockets = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
      SSLSocket secured = (SSLSocket) tls.getSocketFactory().createSocket(socket, "c", port, true);
      secured.startHandshake();
      secured.getInputStream().read();
      sockets.add(socket);
    }
    return sockets;
  }

  private static void cutOff(List<Socket> sockets) throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private static long openPipes() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
      return files.filter(CutOffConnectionsTest::isPipe).count();
    }
  }

  private static boolean isPipe(Path file) {
    try {
      return Files.readSymbolicLink(file).toString().startsWith("pipe:");
    } catch (IOException closedMeanwhile) {
      return false;
    }
  }
}
