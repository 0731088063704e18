package io.swarmd.agent.access;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.api.v1.ServingProbe;
import io.swarmd.api.v1.ServingResult;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** This JVM plays the task. */
@Timeout(TEST_SECONDS)
class ServingCheckTest {

  private static final long PID = ProcessHandle.current().pid();
  private static final Duration LONG = Duration.ofSeconds(TEST_SECONDS);

  private static ServingResult check(int port, boolean h2c, Duration timeout) {
    RouteRequest.Builder request = RouteRequest.newBuilder().setRoute("r").setPort(port).setHost("a.test").setPath("/api")
        .putHeaders("x-forwarded-proto", "https").setH2C(h2c).addAddresses("not an address").addAddresses("127.0.0.7");
    return ServingCheck.run(ListeningSockets.ofProcesses(PID, Set.of(PID)).orElseThrow(),
        ServingProbe.newBuilder().addRequests(request).build(), timeout);
  }

  @Test
  void listsOnlyOwnPortsThatOthersCanReach() throws IOException {
    try (ServerSocket open = new ServerSocket(0);
        ServerSocketChannel ipv4 = ServerSocketChannel.open(StandardProtocolFamily.INET).bind(null);
        ServerSocket local = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(check(local.getLocalPort(), false, LONG).getPortsList())
          .contains(open.getLocalPort(), ipv4.socket().getLocalPort()).doesNotContain(local.getLocalPort());
      assertThat(ListeningSockets.ofProcesses(PID, Set.of()).orElseThrow().ports()).isEmpty();
    }
  }

  @Test
  void anInvisibleProcessIsUnknown() {
    assertThat(ListeningSockets.ofNamespace(Integer.MAX_VALUE)).isEmpty();
  }

  @Test
  void reportsTheFinalStatusWithoutWaitingForTheBody() throws IOException {
    try (ServerSocket server = new ServerSocket(0)) {
      CompletableFuture<ServingResult> result = CompletableFuture.supplyAsync(() -> check(server.getLocalPort(), false, LONG));
      try (Socket client = server.accept()) {
        BufferedReader request = new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
        assertThat(request.lines().takeWhile(line -> !line.isEmpty()).toList())
            .contains("GET /api HTTP/1.1", "Host: a.test", "x-forwarded-proto: https");
        client.getOutputStream().write("HTTP/1.1 103 Hints\r\n\r\nHTTP/1.1 503 No\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        assertThat(result.join().getStatusesMap()).isEqualTo(Map.of("r", 503));
      }
    }
  }

  @Test
  void callsTheTaskAtItsAddressAndReportsTheTextOfAnErrorPage() throws IOException {
    try (ServerSocket server = new ServerSocket(0)) {
      CompletableFuture<ServingResult> result = CompletableFuture.supplyAsync(() -> check(server.getLocalPort(), false, LONG));
      try (Socket client = server.accept()) {
        String page = "<!DOCTYPE html><title>Error</title><style>" + "p {color: red}\n".repeat(300)
            + "</style><h1>No\n1 < 2</h1>";
        client.getOutputStream().write(("HTTP/1.1 500 No\r\nContent-Length: " + page.length() + "\r\n\r\n" + page)
            .getBytes(StandardCharsets.UTF_8));
        assertThat(client.getLocalAddress().getHostAddress()).isEqualTo("127.0.0.7");
        assertThat(result.join().getBodiesMap()).isEqualTo(Map.of("r", "Error No 1 < 2"));
      }
    }
  }

  @Test
  void listsClientsOnlyWithoutRequests() throws IOException {
    try (ServerSocket server = new ServerSocket(0);
        Socket _ = new Socket("127.0.0.1", server.getLocalPort(), InetAddress.ofLiteral("127.0.0.9"), 0)) {
      ListeningSockets sockets = ListeningSockets.ofProcesses(PID, Set.of(PID)).orElseThrow();

      assertThat(ServingCheck.run(sockets, ServingProbe.getDefaultInstance(), LONG).getClientsList()).contains("127.0.0.9");
      assertThat(check(1, false, LONG).getClientsList()).isEmpty();
    }
  }

  @Test
  void aSilentServerHasNoStatus() throws IOException {
    try (ServerSocket server = new ServerSocket(0)) {
      ServingResult result = check(server.getLocalPort(), false, Duration.ofMillis(50));
      assertThat(result.getPortsList()).contains(server.getLocalPort());
      assertThat(result.getStatusesMap()).isEmpty();
    }
  }

  @Test
  void speaksHttp2ToAGrpcServer() throws IOException {
    Server server = NettyServerBuilder.forPort(0).build().start();
    try {
      assertThat(check(server.getPort(), true, LONG).getStatusesOrThrow("r")).isBetween(400, 499);
    } finally {
      server.shutdownNow();
    }
  }
}
