package io.swarmd.agent.docker.plugin;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.TextNode;
import io.swarmd.http.HttpMessages;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.engine.Folder;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(TEST_SECONDS)
class PluginSocketTest {

  private Folder directory;
  private Path path;
  private PluginSocket socket;

  @BeforeEach
  void open() throws IOException {
    directory = Folder.create();
    path = directory.path().resolve("plugins/p.sock");
    socket = PluginSocket.open(path,
        (method, call) -> method.equals("Echo") ? Optional.of(call) : Optional.empty());
  }

  @AfterEach
  void close() throws IOException {
    socket.close();
    directory.close();
  }

  private SocketChannel connect() throws IOException {
    return SocketChannel.open(UnixDomainSocketAddress.of(path));
  }

  private static void send(SocketChannel connection, String text) throws IOException {
    connection.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Reads until the other side closes the connection. */
  private static String readRemaining(SocketChannel connection) throws IOException {
    return new String(Channels.newInputStream(connection).readAllBytes(), StandardCharsets.UTF_8);
  }

  private static String call(String method, String body) {
    // Engines up to version 20.10 leave the host empty.
    return "POST /" + method + " HTTP/1.1\r\nHost: \r\ncontent-length: " + body.length() + "\r\n\r\n" + body;
  }

  @Test
  void callsFollowOneAnotherOnAConnection() throws IOException {
    try (SocketChannel connection = connect()) {
      send(connection, call("Echo", "{\"a\":1}") + call("Echo", "") + call("Unknown", "{}"));
      connection.shutdownOutput();
      assertThat(readRemaining(connection)).containsSubsequence("HTTP/1.1 200 OK\r\n", "Content-Length: 7\r\n\r\n{\"a\":1}",
          "HTTP/1.1 200 OK\r\n", "\r\n\r\n{}", "HTTP/1.1 404 Not Found\r\n", "no method Unknown");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {
      "GET / HTTP/1.1\r\n\r\n",
      "nonsense\r\n\r\n",
      "POST /Echo HTTP/1.1\r\nContent-Length: -1\r\n\r\n",
      "POST /Echo HTTP/1.1\r\nContent-Length: 99999999999999999999\r\n\r\n",
      "POST /Echo HTTP/1.1\r\nContent-Length: 1048577\r\n\r\n",
      "POST /Echo HTTP/1.1\r\nContent-Length: 5\r\n\r\n{{{{{"})
  void invalidRequestClosesOnlyItsConnection(String text) throws IOException {
    try (SocketChannel connection = connect(); SocketChannel other = connect()) {
      send(connection, text);
      assertThat(readRemaining(connection)).isEmpty();
      send(other, call("Echo", "{}"));
      other.shutdownOutput();
      assertThat(readRemaining(other)).startsWith("HTTP/1.1 200 OK");
    }
  }

  @Test
  void aLinkToTheStandbyIsReplacedUntilTheSocketCloses() throws IOException {
    Path link = Files.createSymbolicLink(PluginSocket.in(path.getParent()), path);
    try (var _ = PluginSocket.open(link, (_, _) -> Optional.of(TextNode.valueOf("daemon")))) {
      assertThat(PluginCall.send(link, "Echo", "1").body().toStringUtf8()).contains("daemon");
    }
    assertThat(PluginCall.send(link, "Echo", "1").body().toStringUtf8()).isEqualTo("1");
  }

  @Test
  void closingTwiceLeavesASuccessorAlone() throws IOException {
    socket.close();
    try (var _ = PluginSocket.open(path, (_, call) -> Optional.of(call))) {
      socket.close();
      assertThat(path).exists();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Activate", "GetCapabilities", "CreateNetwork", "CreateEndpoint", "Join", "EndpointOperInfo", "Leave",
      "DeleteEndpoint", "DeleteNetwork", "DiscoverNew", "RevokeExternalConnectivity"})
  void packagedStandbyMatchesDaemonResponses(String name) throws IOException {
    String method = (name.equals("Activate") ? "Plugin." : "NetworkDriver.") + name;
    Path request = Files.writeString(directory.path().resolve("request"), call(method, "{}"));
    Path script = Checkout.file("swarmd/packaging/files/usr/share/swarmd/standby-plugin");
    Process standby = new ProcessBuilder("bash", script.toString()).redirectInput(request.toFile()).start();
    HttpMessages.Message response = HttpMessages.responses(standby.getInputStream()).next().orElseThrow();

    assertThat(response.status()).isEqualTo(200);
    assertThat(StandardCharsets.UTF_8.decode(response.body()).toString())
        .isEqualTo(StandbyDriver.response(method).orElseThrow().toString());
  }

  @Test
  void doesNotReplaceActiveSocket() throws IOException {
    assertThatThrownBy(() -> PluginSocket.open(path, (method, call) -> Optional.empty()))
        .isInstanceOf(IOException.class).hasMessage("another program serves " + path);
    socket.close();
    assertThat(path).doesNotExist();
    Files.createFile(path); // as left behind by a killed process
    socket = PluginSocket.open(path, (method, call) -> Optional.of(call));
    connect().close();
  }
}
