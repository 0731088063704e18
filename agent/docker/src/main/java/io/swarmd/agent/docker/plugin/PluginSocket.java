package io.swarmd.agent.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.swarmd.agent.system.Sockets;
import io.swarmd.http.HttpHead;
import io.swarmd.http.HttpMessages;
import io.swarmd.http.SocketServer;
import io.swarmd.model.network.EngineCopy;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the Docker plugin protocol on a unix socket that only its owner can open. */
final class PluginSocket implements AutoCloseable {

  static final String MEDIA_TYPE = "application/vnd.docker.plugins.v1.2+json";
  private static final Logger log = LoggerFactory.getLogger(PluginSocket.class);
  private static final ObjectMapper JSON = new ObjectMapper();
  /** An Engine keeps one connection for each running call, and a few more. */
  private static final int MAX_CONNECTIONS = 1000;

  private final Path path;
  private final Optional<Path> standby;
  private final ServerSocketChannel listener;
  private final BiFunction<String, JsonNode, Optional<JsonNode>> calls;
  private final SocketServer server = new SocketServer("plugin", MAX_CONNECTIONS, this::serve);

  private PluginSocket(Path path, Optional<Path> standby, ServerSocketChannel listener,
      BiFunction<String, JsonNode, Optional<JsonNode>> calls) {
    this.path = path;
    this.standby = standby;
    this.listener = listener;
    this.calls = calls;
  }

  /** The socket's path in an Engine's plugin directory. */
  static Path in(Path directory) {
    return directory.resolve(EngineCopy.DRIVER + ".sock");
  }

  /**
   * Opens the socket. A symlink at the path points to the packaged standby driver and is replaced until {@link #close}.
   *
   * @param calls handles a method and its arguments, one thread per call; empty for an unknown method
   * @throws IOException if the socket cannot be opened
   */
  static PluginSocket open(Path path, BiFunction<String, JsonNode, Optional<JsonNode>> calls) throws IOException {
    Files.createDirectories(path.getParent());
    Optional<Path> standby = Files.isSymbolicLink(path) ? Optional.of(Files.readSymbolicLink(path)) : Optional.empty();
    if (standby.isEmpty() && Sockets.isServed(path)) {
      throw new IOException("another program serves " + path);
    }
    Files.deleteIfExists(path);
    ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      listener.bind(UnixDomainSocketAddress.of(path), MAX_CONNECTIONS);
    } catch (IOException failure) {
      listener.close();
      throw new IOException("the socket " + path + " cannot be created: " + failure.getMessage(), failure);
    }
    PluginSocket socket = new PluginSocket(path, standby, listener, calls);
    socket.server.start(listener, failure -> log.warn("cannot accept a connection from the Engine: {}", failure.getMessage()));
    return socket;
  }

  private void serve(SocketChannel channel) {
    try {
      HttpMessages requests = HttpMessages.requests(Channels.newInputStream(channel));
      for (var request = requests.next(); request.isPresent(); request = requests.next()) {
        if (!request.get().method().equals("POST") || !request.get().target().startsWith("/")) {
          throw new IOException("not a call to a plugin");
        }
        String method = request.get().target().substring(1);
        Optional<JsonNode> answer = calls.apply(method, read(request.get().body().array()));
        respond(channel, answer.isPresent() ? "200 OK" : "404 Not Found", JSON.writeValueAsBytes(
            answer.orElseGet(() -> JsonNodeFactory.instance.objectNode().put("Err", "no method " + method))));
      }
    } catch (IOException failure) {
      if (listener.isOpen()) {
        log.warn("closing a connection from the Engine: {}", failure.getMessage());
      }
    }
  }

  private static JsonNode read(byte[] body) throws IOException {
    return body.length == 0 ? JsonNodeFactory.instance.objectNode() : JSON.readTree(body);
  }

  /** Closes all connections; in-flight calls get no response. */
  @Override
  public void close() {
    if (!listener.isOpen()) {
      return; // the path may belong to a successor
    }
    try {
      listener.close();
      Files.deleteIfExists(path);
      if (standby.isPresent()) {
        Files.createSymbolicLink(path, standby.get());
      }
    } catch (IOException failure) {
      log.debug("the socket {} is left behind", path, failure);
    }
    server.closeConnections();
  }

  /** @param status code and text, such as {@code 200 OK} */
  private static void respond(SocketChannel channel, String status, byte[] json) throws IOException {
    Channels.newOutputStream(channel).write(HttpHead.response(status).with("Content-Type", MEDIA_TYPE).encode(json));
  }
}
