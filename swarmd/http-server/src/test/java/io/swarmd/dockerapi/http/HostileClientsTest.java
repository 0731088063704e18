package io.swarmd.dockerapi.http;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Malicious and broken clients are refused or disconnected, and other clients do not notice. */
@Timeout(TEST_SECONDS)
@Tag("longer")
class HostileClientsTest {

  private static final int CONNECTIONS = 40;
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final String POST = "POST /things HTTP/1.1\r\nHost: any\r\nContent-Type: application/json\r\n";

  private final AtomicInteger changes = new AtomicInteger();
  private final CountDownLatch givenUp = new CountDownLatch(1);
  private Path directory;
  private HttpEndpoint endpoint;

  @BeforeEach
  void start() throws IOException {
    directory = Files.createTempDirectory("api");
    serve(WAIT_TIMEOUT, WAIT_TIMEOUT);
  }

  /** Only tests of timeouts have short ones: on a busy machine they also cut off clients that do nothing wrong. */
  private void restart(Duration request, Duration stalled) throws IOException {
    endpoint.close();
    serve(request, stalled);
  }

  private void serve(Duration request, Duration stalled) throws IOException {
    Routes routes = new Routes()
        .get("/things", call -> new Reply.Text(200, "things", Map.of()))
        .post("/things", call -> {
          changes.incrementAndGet();
          return Reply.ok(call.body());
        })
        .get("/endless", call -> new Reply.Stream("text/plain", (out, client) -> {
          client.onGone(() -> { });
          try {
            while (true) {
              out.write(new byte[1 << 16]);
            }
          } finally {
            givenUp.countDown();
          }
        }));
    endpoint = HttpEndpoint.start("the test", List.of(new HttpEndpoint.Listener.Unix(socket(), Optional.empty())), routes,
        Map.of(), new Limits(CONNECTIONS, request, stalled));
  }

  @AfterEach
  void stop() throws IOException {
    endpoint.close();
    Files.deleteIfExists(socket());
    Files.delete(directory);
  }

  private Path socket() {
    return directory.resolve("s");
  }

  private SocketChannel connect() throws IOException {
    return new UnixRequest(socket()).connect();
  }

  /** Sends a request's head unchanged, and returns the whole response. */
  private String ask(String head) throws IOException {
    try (SocketChannel client = connect()) {
      return UnixRequest.exchange(client, head + "\r\nHost: any\r\nConnection: close\r\n\r\n");
    }
  }

  /** A server with short timeouts rightly cuts off a client that the machine has held up. That client connects again. */
  private static void whenInTime(ThrowingRunnable client) {
    await().atMost(WAIT_TIMEOUT).pollDelay(Duration.ZERO).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(client);
  }

  private void othersAreServed() throws IOException {
    assertThat(new UnixRequest(socket()).ask("GET /things")).startsWith("HTTP/1.1 200").endsWith("things");
  }

  private static void write(SocketChannel client, String text) throws IOException {
    for (ByteBuffer rest = StandardCharsets.ISO_8859_1.encode(text); rest.hasRemaining(); ) {
      client.write(rest);
    }
  }

  /** Sends the beginning, then byte by byte until the server closes the connection. */
  private void dribble(String beginning, String text) throws IOException {
    try (SocketChannel client = connect()) {
      AtomicReference<String> next = new AtomicReference<>(beginning);
      await().atMost(WAIT_TIMEOUT).pollInterval(Duration.ofMillis(20)).until(() -> {
        try {
          write(client, next.getAndSet(text));
          return false;
        } catch (IOException refused) {
          return true;
        }
      });
    }
  }

  private static String heard(SocketChannel client) throws IOException {
    return UnixRequest.exchange(client, "");
  }

  @Test
  void silentClientIsDisconnected() throws IOException {
    restart(SHORT, SHORT);
    whenInTime(() -> {
      try (SocketChannel silent = connect(); SocketChannel stuck = connect(); SocketChannel asked = connect()) {
        write(stuck, "GET /th");
        write(asked, "GET /things HTTP/1.1\r\nHost: any\r\n\r\n");
        assertThat(heard(silent)).isEmpty();
        assertThat(heard(stuck)).doesNotContain("200 OK");
        assertThat(heard(asked)).startsWith("HTTP/1.1 200").endsWith("things");
      }
    });
  }

  @Test
  void slowlySendingClientIsDisconnected() throws IOException {
    restart(SHORT, SHORT);
    dribble("GET /things HTTP/1.1\r\nHost: any\r\nX-Long: ", "x");
    dribble(POST + "Content-Length: 1000000\r\n\r\n\"", "x");
    dribble(POST + "Transfer-Encoding: chunked\r\n\r\n", "1\r\n1\r\n");
    assertThat(changes).hasValue(0);
    whenInTime(this::othersAreServed);
  }

  @Test
  void incompleteBodyGetsAnError() throws IOException {
    try (SocketChannel cut = connect()) {
      write(cut, POST + "Content-Length: 10\r\n\r\n{");
      cut.shutdownOutput();
      assertThat(heard(cut)).startsWith("HTTP/1.1 400");
    }
    restart(SHORT, SHORT);
    whenInTime(() -> {
      try (SocketChannel stopped = connect()) {
        write(stopped, POST + "Content-Length: 10\r\n\r\n{");
        assertThat(heard(stopped)).startsWith("HTTP/1.1 408").contains("takes too long");
      }
    });
    assertThat(changes).hasValue(0);
  }

  @Test
  void endlessBodyIsNotReadCompletely() throws IOException {
    String chunk = "10000\r\n" + " ".repeat(1 << 16) + "\r\n";
    try (SocketChannel endless = connect()) {
      write(endless, POST + "Transfer-Encoding: chunked\r\n\r\n");
      assertThatThrownBy(() -> {
        for (int chunks = 0; chunks < 1000; chunks++) {
          write(endless, chunk);
        }
      }).isInstanceOf(IOException.class);
    }
    othersAreServed();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      Content-Length: 2~Content-Length: 3~~{}                        | 400
      Content-Length: 2~Transfer-Encoding: chunked~~2~{}~0~~         | 400
      Transfer-Encoding: chunked, identity~~2~{}~0~~                 | 400
      Transfer-Encoding: xchunked~~2~{}~0~~                          | 400
      Transfer-Encoding : chunked~~2~{}~0~~                          | 400
      Content-Length: -2~~{}                                         | 400
      Content-Length: 99999999999999999999~~{}                       | 400
      Content-Length: +2~~{}                                         | 400
      Transfer-Encoding: chunked~~zz~{}~0~~                          | 400
      Transfer-Encoding: chunked~~-2~{}~0~~                          | 400
      Transfer-Encoding: chunked~~ffffffffffffffffffff~{}~0~~        | 400
      Transfer-Encoding: chunked~~2~{}x~0~~                          | 400
      Content-Length: 2~ folded: yes~~{}                             | 400
      Expect: wonders~Content-Length: 2~~{}                          | 417
      """)
  void ambiguousRequestIsRefused(String request, int status) throws IOException {
    String hidden = "POST /things HTTP/1.1\r\nHost: any\r\n\r\n";
    try (SocketChannel client = connect()) {
      String answer = UnixRequest.exchange(client, POST + request.strip().replace("~", "\r\n") + hidden);
      assertThat(answer).startsWith("HTTP/1.1 " + status).containsOnlyOnce("HTTP/1.1");
    }
    assertThat(changes).as("a request behind the refused one").hasValue(0);
  }

  @Test
  void headersHaveALimit() throws IOException {
    String spec = "x".repeat(400 << 10);
    assertThat(ask("GET /things?spec=" + spec + " HTTP/1.1\r\nX: " + spec)).startsWith("HTTP/1.1 200");
    assertThat(ask("GET /things HTTP/1.1\r\nX: " + "x".repeat(1 << 20))).startsWith("HTTP/1.1 431");
    assertThat(ask("GET /things HTTP/1.1" + "\r\nX: y".repeat(200_000))).startsWith("HTTP/1.1 431");
    assertThat(ask("GET /" + "x".repeat(1 << 20) + " HTTP/1.1")).startsWith("HTTP/1.1 414");
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws IOException {
    String body = "{\"a\":1}";
    String request = POST + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    try (SocketChannel client = connect()) {
      String answers = UnixRequest.exchange(client, request.repeat(100) + "GET /nothing HTTP/1.1\r\nHost: any\r\n\r\n"
          + "GET /things HTTP/1.1\r\nHost: any\r\nConnection: close\r\n\r\n");
      assertThat(answers.split("HTTP/1.1 200 OK", -1)).hasSize(102);
      assertThat(answers).contains("HTTP/1.1 404").endsWith("things");
    }
    assertThat(changes).hasValue(100);
  }

  @Test
  void halfClosedClientGetsItsAnswer() throws IOException {
    try (SocketChannel client = connect()) {
      write(client, "GET /things HTTP/1.1\r\nHost: any\r\n\r\n");
      client.shutdownOutput();
      assertThat(heard(client)).startsWith("HTTP/1.1 200").endsWith("things");
    }
  }

  @Test
  void upgradeIsIgnored() throws IOException {
    for (String protocol : List.of("tcp", "h2c", "websocket", "")) {
      try (SocketChannel client = connect()) {
        assertThat(UnixRequest.exchange(client, "GET /things HTTP/1.1\r\nHost: any\r\nConnection: Upgrade, close\r\n"
            + "HTTP2-Settings: AAMAAABk\r\nUpgrade: " + protocol + "\r\n\r\n")).startsWith("HTTP/1.1 200").endsWith("things");
      }
    }
    try (SocketChannel client = connect()) {
      assertThat(UnixRequest.exchange(client, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")).startsWith("HTTP/1.1 4");
    }
  }

  @Test
  void clientThatReadsNothingIsDisconnected() throws Exception {
    restart(WAIT_TIMEOUT.multipliedBy(2), SHORT);
    try (SocketChannel client = connect()) {
      write(client, "GET /endless HTTP/1.1\r\nHost: any\r\n\r\n");
      assertThat(givenUp.await(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  void newClientsWaitAtTheConnectionLimit() throws IOException {
    List<SocketChannel> idle = new ArrayList<>();
    try {
      for (int number = 0; number < CONNECTIONS; number++) {
        SocketChannel client = connect();
        idle.add(client);
        // The response proves that the server has accepted the connection.
        write(client, "GET /things HTTP/1.1\r\nHost: any\r\n\r\n");
        client.read(ByteBuffer.allocate(1));
      }
      whenInTime(this::othersAreServed);

      int open = 0;
      for (SocketChannel client : idle) {
        open += isClosedByServer(client) ? 0 : 1;
      }
      assertThat(open).as("connections left open when one more client was served").isLessThan(CONNECTIONS);
    } finally {
      for (SocketChannel client : idle) {
        client.close();
      }
    }
  }

  private static boolean isClosedByServer(SocketChannel client) throws IOException {
    client.configureBlocking(false);
    int count;
    do {
      count = client.read(ByteBuffer.allocate(1024));
    } while (count > 0);
    return count < 0;
  }

  @Test
  void serverRecoversFromMoreClientsThanTheLimit() throws IOException {
    restart(SHORT, SHORT);
    for (int round = 0; round < 2; round++) {
      List<SocketChannel> crowd = new ArrayList<>();
      for (int number = 0; number < 3 * CONNECTIONS; number++) {
        crowd.add(connect());
      }
      whenInTime(this::othersAreServed);
      for (SocketChannel client : crowd) {
        client.close();
      }
    }
  }
}
