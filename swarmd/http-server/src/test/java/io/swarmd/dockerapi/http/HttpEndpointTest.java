package io.swarmd.dockerapi.http;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.swarmd.dockerapi.http.FrontHandler.Body;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(TEST_SECONDS)
class HttpEndpointTest {

  private final CountDownLatch gone = new CountDownLatch(1);
  private Path directory;
  private HttpEndpoint endpoint;

  @BeforeEach
  void start() throws IOException {
    directory = Files.createTempDirectory("api");
    Routes routes = new Routes()
        .get("/things/{id}", call -> Reply.ok(JsonNodeFactory.instance.objectNode()
            .put("id", call.variable("id")).put("version", call.version().toString()).put("force", call.on("force"))))
        .post("/things", call -> Reply.ok(call.body()))
        .get("/broken", call -> {
          throw new IllegalStateException("a bug");
        })
        .get("/follow", call -> new Reply.Stream("text/plain", (out, client) -> {
          out.write("first\n".getBytes(StandardCharsets.UTF_8));
          out.flush();
          client.onGone(gone::countDown);
          try {
            gone.await();
          } catch (InterruptedException interrupted) {
            throw new IOException(interrupted);
          }
        }));
    endpoint = HttpEndpoint.start(List.of(new HttpEndpoint.Listener.Unix(directory.resolve("s"), Optional.empty())),
        routes, Map.of("Api-Version", ApiVersion.NEWEST.toString()));
  }

  @AfterEach
  void stop() throws IOException {
    gone.countDown();
    endpoint.close();
    Files.deleteIfExists(directory.resolve("s"));
    Files.delete(directory);
  }

  private UnixRequest requests() {
    return new UnixRequest(directory.resolve("s"));
  }

  private String ask(String line) throws IOException {
    return requests().ask(line);
  }

  private String post(String kind, String body) throws IOException {
    return requests().ask("POST /things", kind, body);
  }

  @Test
  void pathsQueriesAndVersionsAreRead() throws IOException {
    assertThat(ask("GET /v1.41/things/a%2Fb?force=1")).startsWith("HTTP/1.1 200").contains("Api-Version: 1.56")
        .endsWith("{\"id\":\"a/b\",\"version\":\"1.41\",\"force\":true}\n");
    assertThat(ask("GET /things/x?force=no")).endsWith("{\"id\":\"x\",\"version\":\"1.56\",\"force\":false}\n");
  }

  @Test
  void hostMayBeEmpty() throws IOException {
    try (SocketChannel client = requests().connect()) {
      assertThat(UnixRequest.exchange(client, "GET /things/x HTTP/1.1\r\nHost: \r\nConnection: close\r\n\r\n"))
          .startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void anUnknownPathOrMethodIsNotFound() throws IOException {
    assertThat(ask("GET /nothing")).startsWith("HTTP/1.1 404").endsWith("{\"message\":\"page not found\"}\n")
        .doesNotContain("Api-Version");
    assertThat(ask("PUT /v1.41/things/x")).startsWith("HTTP/1.1 404");
  }

  @Test
  @Tag("engine-2")
  @Tag("engine-3")
  void unsupportedVersionsAreRefused() throws IOException {
    assertThat(ask("GET /v1.99/things/x")).startsWith("HTTP/1.1 400")
        .contains("client version 1.99 is too new. Maximum supported API version is 1.56");
    assertThat(ask("GET /v1.23/things/x")).startsWith("HTTP/1.1 400").contains("text/plain")
        .contains("\r\n\r\nclient version 1.23 is too old.");
  }

  @Test
  void bodiesAreCheckedAndLimited() throws IOException {
    assertThat(post("application/json; charset=utf-8", "{\"a\":1}")).endsWith("{\"a\":1}\n");
    assertThat(ask("POST /things")).endsWith("{}\n");
    assertThat(post("text/plain", "{}")).startsWith("HTTP/1.1 400")
        .contains("unsupported Content-Type header (text/plain): must be 'application/json'");
    assertThat(post("application/json", "{\"a\":")).startsWith("HTTP/1.1 400")
        .contains("invalid JSON: ");
    assertThat(post("application/json", "{\"a\":".repeat(101) + "1" + "}".repeat(101))).startsWith("HTTP/1.1 400")
        .contains("nesting depth (101) exceeds the maximum allowed (100)").doesNotContain("StreamReadConstraints");
    assertThat(post("application/json", "{\"a\":1" + "0".repeat(1100) + "}")).startsWith("HTTP/1.1 400")
        .doesNotContain("StreamReadConstraints");
    assertThat(post("application/json", "{} {}")).contains("unexpected content after JSON");
    assertThat(post("application/json", "\"" + "x".repeat(Body.MAX) + "\""))
        .startsWith("HTTP/1.1 413");
  }

  @Test
  void unexpectedExceptionIsAnswered() throws IOException {
    assertThat(ask("GET /broken")).startsWith("HTTP/1.1 500").contains("internal error");
    assertThat(ask("GET /things/x")).startsWith("HTTP/1.1 200");
  }

  @Test
  void aStreamEndsWhenItsClientIsGone() throws Exception {
    try (SocketChannel socket = requests().connect()) {
      socket.write(StandardCharsets.UTF_8.encode("GET /follow HTTP/1.1\r\nHost: any\r\n\r\n"));
      StringBuilder heard = new StringBuilder();
      ByteBuffer some = ByteBuffer.allocate(4096);
      while (!heard.toString().contains("first")) {
        socket.read(some);
        heard.append(StandardCharsets.UTF_8.decode(some.flip()));
        some.clear();
      }
      assertThat(gone.getCount()).isEqualTo(1);
    }
    assertThat(gone.await(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void severalListenersWork() throws IOException {
    List<Path> sockets = IntStream.range(0, 10).mapToObj(number -> directory.resolve("s" + number)).toList();
    try (HttpEndpoint many = HttpEndpoint.start(sockets.stream().<HttpEndpoint.Listener>map(
        socket -> new HttpEndpoint.Listener.Unix(socket, Optional.empty())).toList(), new Routes(), Map.of())) {
      assertThat(new UnixRequest(sockets.getLast()).ask("GET /")).startsWith("HTTP/1.1 404");
    }
  }

  @Test
  void theDirectoryOfASocketIsMade(@TempDir Path root) throws IOException {
    Path socket = root.resolve("run/view/s");
    try (var _ = HttpEndpoint.start(List.of(new HttpEndpoint.Listener.Unix(socket, Optional.empty())), new Routes(), Map.of())) {
      assertThat(new UnixRequest(socket).ask("GET /")).startsWith("HTTP/1.1 404");
    }
  }

  private void cannotListen(HttpEndpoint.Listener listener, String why) {
    assertThatThrownBy(() -> HttpEndpoint.start(List.of(listener), new Routes(), Map.of())).isInstanceOf(IOException.class)
        .hasMessage("the Engine API cannot listen: " + why);
  }

  @Test
  void failureToListenIsExplained() throws IOException {
    Path other = directory.resolve("other");
    cannotListen(new HttpEndpoint.Listener.Unix(other, Optional.of("nosuchgroup")), "there is no group nosuchgroup");
    Files.deleteIfExists(other);
    Path belowFile = Files.createFile(directory.resolve("file")).resolve("s");
    cannotListen(new HttpEndpoint.Listener.Unix(belowFile, Optional.empty()), belowFile + ": Not a directory");
    Files.delete(belowFile.getParent());
    cannotListen(new HttpEndpoint.Listener.Unix(directory, Optional.empty()), directory + " is a directory");
    cannotListen(new HttpEndpoint.Listener.Unix(Path.of("/" + "x".repeat(200)), Optional.empty()), "Unix domain path too long");
    cannotListen(new HttpEndpoint.Listener.Tcp("no such host", 0, Optional.empty()), "the name of its host is not known");
    try (HttpEndpoint first = HttpEndpoint.start(List.of(new HttpEndpoint.Listener.Tcp("127.0.0.1", 0, Optional.empty())),
        new Routes(), Map.of())) {
      cannotListen(new HttpEndpoint.Listener.Tcp("127.0.0.1", first.port(), Optional.empty()), "Address already in use");
    }
  }

  @Test
  void socketIsOpenToOwnerAndGroupOnly() throws IOException {
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("s"))))
        .isEqualTo("rw-rw----");
  }

  @Test
  void aPortForAllClientsAcceptsOnlySmallHeaders() throws IOException {
    var listener = new HttpEndpoint.Listener.Tcp("127.0.0.1", 0, Optional.empty());
    try (HttpEndpoint open = HttpEndpoint.start(List.of(listener), new Routes(), Map.of());
        SocketChannel client = SocketChannel.open(new InetSocketAddress("127.0.0.1", open.port()))) {
      assertThat(UnixRequest.exchange(client, "GET / HTTP/1.0\r\nX: " + "x".repeat(33 << 10) + "\r\n\r\n")).contains(" 431 ");
    }
  }
}
