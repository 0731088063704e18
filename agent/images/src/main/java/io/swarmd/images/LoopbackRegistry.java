package io.swarmd.images;

import io.swarmd.http.Closeables;
import io.swarmd.http.SocketServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A registry on the loopback interface. The local Engine pulls other nodes' images from it, as from any registry. Each image has
 * its own credentials, so that other users of the machine cannot pull it.
 */
public final class LoopbackRegistry implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(LoopbackRegistry.class);
  private static final int MAX_CONNECTIONS = 1000;
  private static final int SECRET_BYTES = 16;
  private static final String USER = "swarmd";
  private static final String VERSIONS = "/v2/";

  private final ServerSocketChannel listener;
  private final int port;
  private final SecureRandom random = new SecureRandom();
  private final Map<String, ReceivedImage> admitted = new ConcurrentHashMap<>();
  private final SocketServer server = new SocketServer("image-registry", MAX_CONNECTIONS, this::serve);

  /** The credentials with which the Engine can pull one image, valid until closed. */
  public final class Login implements AutoCloseable {

    private final String password;

    private Login(String password) {
      this.password = password;
    }

    public String user() {
      return USER;
    }

    public String password() {
      return password;
    }

    @Override
    public void close() {
      admitted.remove(password);
    }
  }

  /**
   * Serves until it is closed.
   *
   * @param listener bound to 127.0.0.1, in the network of the Engine; closed with this registry
   */
  public LoopbackRegistry(ServerSocketChannel listener) throws IOException {
    this.listener = listener;
    this.port = ((InetSocketAddress) listener.getLocalAddress()).getPort();
    server.start(listener, failure -> log.warn("cannot accept a registry connection from the Engine: {}", failure.getMessage()));
  }

  /** The host and port, which prefix the names of its images. */
  public String address() {
    return "127.0.0.1:" + port;
  }

  /** Lets the Engine pull an image. */
  public Login admit(ReceivedImage image) {
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    String password = HexFormat.of().formatHex(secret);
    admitted.put(password, image);
    return new Login(password);
  }

  private void serve(SocketChannel channel) {
    try {
      RegistryConnection connection = new RegistryConnection(Channels.newInputStream(channel), Channels.newOutputStream(channel));
      for (var request = connection.next(); request.isPresent(); request = connection.next()) {
        handle(connection, request.get());
      }
    } catch (IOException | RuntimeException failure) {
      // The Engine resumes with a new request.
      log.debug("closing a registry connection: {}", failure.getMessage());
    }
  }

  private void handle(RegistryConnection connection, RegistryConnection.Request request) throws IOException {
    Optional<ReceivedImage> image = request.login().flatMap(this::admittedBy);
    if (image.isEmpty()) {
      connection.reject("401 Unauthorized", "UNAUTHORIZED", "this registry is for the Engine alone");
    } else if (request.path().equals(VERSIONS)) {
      connection.respond("application/json", "{}");
    } else {
      serve(connection, request, image.get());
    }
  }

  private Optional<ReceivedImage> admittedBy(String login) {
    try {
      String text = new String(Base64.getDecoder().decode(login), StandardCharsets.UTF_8);
      return Optional.ofNullable(admitted.get(text.substring(text.indexOf(':') + 1)));
    } catch (IllegalArgumentException unreadable) {
      return Optional.empty();
    }
  }

  private static void serve(RegistryConnection connection, RegistryConnection.Request request, ReceivedImage image)
      throws IOException {
    String digest = request.path().substring(request.path().lastIndexOf('/') + 1);
    Manifest manifest = image.manifest();
    if (request.path().contains("/manifests/") && manifest.digest().equals(digest)) {
      connection.respond(new Blob(manifest.mediaType(), digest, manifest.size()), 0,
          new ByteArrayInputStream(manifest.text().getBytes(StandardCharsets.UTF_8)));
      return;
    }
    Optional<Blob> blob = image.blob(digest);
    if (blob.isEmpty()) {
      connection.reject("404 Not Found", request.path().contains("/blobs/") ? "BLOB_UNKNOWN" : "MANIFEST_UNKNOWN",
          "the image has no blob " + digest);
      return;
    }
    if (request.isHead()) {
      connection.respond(blob.get(), 0, InputStream.nullInputStream());
      return;
    }
    try (InputStream bytes = image.open(blob.get(), request.offset())) {
      connection.respond(blob.get(), request.offset(), bytes);
    }
  }

  /** Closes all connections. */
  @Override
  public void close() {
    Closeables.closeQuietly(listener);
    server.closeConnections();
  }
}
