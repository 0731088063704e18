package io.swarmd.routes.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.swarmd.routes.certificate.HostAuthorities.Probe;
import io.swarmd.routes.certificate.HostAuthorities.Reachability;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostRequestsTest {

  static final String HOST = "shop.example.com";

  /** Responds to challenges as a proxy does. */
  static HttpServer proxy(String address, int port, String thumbprint) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(address, port), 0, "/.well-known/acme-challenge/", call -> {
      try (call) {
        call.sendResponseHeaders(200, 0);
        if (call.getRequestHeaders().getFirst("Host").startsWith(HOST)) {
          String token = call.getRequestURI().getPath().replaceFirst(".*/", "");
          call.getResponseBody().write((token + "." + thumbprint).getBytes(StandardCharsets.UTF_8));
        }
      }
    });
    server.start();
    return server;
  }

  @Test
  void namesEachAddressWithoutAProxy() throws Exception {
    HttpServer own = proxy("127.0.0.1", 0, "ours");
    HttpServer foreign = proxy("127.0.0.2", 0, "theirs");
    try {
      List<InetSocketAddress> all =
          List.of(new InetSocketAddress("127.0.0.3", Ports.free()), own.getAddress(), foreign.getAddress());

      assertThat(HostRequests.probe(HOST, all, "ours", Duration.ofMinutes(1))).isEqualTo(
          new Probe(Reachability.PROXY, List.of("127.0.0.2 (another server responds)", "127.0.0.3 (connection refused)")));
    } finally {
      own.stop(0);
      foreign.stop(0);
    }
  }

  @Test
  void aSilentServerTimesOut() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<InetSocketAddress> all = List.of((InetSocketAddress) silent.getLocalSocketAddress());

      assertThat(HostRequests.probe(HOST, all, "ours", Duration.ofMillis(100)).reach()).isEqualTo(Reachability.NO_PROXY);
    }
  }
}
