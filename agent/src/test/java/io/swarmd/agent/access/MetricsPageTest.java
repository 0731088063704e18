package io.swarmd.agent.access;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.model.rollout.ErrorCounters;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TEST_SECONDS)
class MetricsPageTest {

  private static final ErrorCounters REQUESTED =
      ErrorCounters.parse("9100/metrics requests{code=~5..} requests").orElseThrow();
  private static final String OK = "HTTP/1.1 200 OK\r\n";
  private static final String PAGE = """
      # TYPE requests counter
      requests{code="200",path="/"} 80\r
      requests 1e1
      requests{path="/a b,\\"}",code="500"} 7.0 1700000000
      requests{code="504"} NaN
      requests{code="505" 16
      requests_created{code="500"} 32
      requests2 64
      requests{code="503",} 3""";
  private static final CountedRequests COUNTS = CountedRequests.newBuilder().setBad(10).setAll(100).build();

  private record Served(ServerSocket server) implements TaskAccess {

    @Override
    public TaskConnection run(TaskCommand command) {
      throw new UnsupportedOperationException();
    }

    @Override
    public TaskConnection connect(int port) throws IOException {
      return new SocketConnection(SocketChannel.open(server.getLocalSocketAddress()));
    }
  }

  private static CountedRequests read(String answer, boolean closes, Duration limit) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<CountedRequests> counts = MetricsPage.read(new Served(server), REQUESTED, limit);
      try (Socket task = server.accept()) {
        BufferedReader request = new BufferedReader(new InputStreamReader(task.getInputStream(), StandardCharsets.UTF_8));
        request.lines().takeWhile(line -> !line.isEmpty()).findFirst()
            .ifPresent(first -> assertThat(first).isEqualTo("GET /metrics HTTP/1.0"));
        task.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
        if (closes) {
          task.shutdownOutput();
        }
        request.lines().forEach(_ -> { }); // until the node closes the connection
      } catch (IOException | UncheckedIOException refused) {
        // The node has read enough.
      }
      return counts.join();
    }
  }

  private static String problem(String answer) throws IOException {
    return read(answer, true, Duration.ofMinutes(1)).getProblem();
  }

  @Test
  void sumsTheSeries() throws IOException {
    assertThat(read(OK + "\r\n" + PAGE, true, Duration.ofMinutes(1))).isEqualTo(COUNTS);
    assertThat(read(OK + "Content-Length: " + PAGE.length() + "\r\n\r\n" + PAGE, false, Duration.ofMinutes(1))).isEqualTo(COUNTS);
    assertThat(read(OK + "\r\nrequests 5\n", true, Duration.ofMinutes(1)))
        .isEqualTo(CountedRequests.newBuilder().setAll(5).build());
  }

  @Test
  void reportsScrapeFailures() throws IOException {
    assertThat(problem("HTTP/1.1 404 Not Found\r\n\r\n")).isEqualTo("9100/metrics: HTTP status 404");
    assertThat(problem("-ERR unknown command\r\n")).contains("the response is not HTTP");
    assertThat(problem(OK + "\r\n<html>")).endsWith("the page has no requests");
    assertThat(problem(OK + "Content-Length: 999\r\n\r\n" + PAGE)).endsWith("the response was truncated");
    assertThat(problem(OK + "\r\n" + "#".repeat(17 << 20))).endsWith("larger than 16 MiB");
  }

  @Test
  void aRegularExpressionCannotRunForEver() {
    ErrorCounters.Counter slow = ErrorCounters.parse("80/m a{b=~\"(.*a){20}b\"} a").orElseThrow().bad();
    assertThatIllegalStateException().isThrownBy(() -> slow.matches("a", Map.of("b", "a".repeat(60))));
  }

  @Test
  void timesOutOnUnresponsiveTask() throws IOException {
    assertThat(read("", false, Duration.ofMillis(100)).getProblem()).contains("no complete response");
  }
}
