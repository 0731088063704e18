package io.swarmd.interop.beside;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A plain HTTP image registry on a test machine. It records which clients fetched layers, and can reject requests. */
final class TestRegistry {

  private static final int PORT = 5000;
  private static final int TLS_HANDSHAKE = 0x16;
  private static final Pattern MANIFEST = Pattern.compile("/v2/(.+)/manifests/([^/]+)");
  private static final Pattern UPLOAD = Pattern.compile("/v2/(.+)/blobs/uploads/([^/]*)");
  private static final Pattern BLOB = Pattern.compile("/v2/(.+)/blobs/(sha256:[0-9a-f]+)");

  private final Path directory;
  private final String address;

  private TestRegistry(Path directory, String address) {
    this.directory = directory;
    this.address = address;
  }

  /** @param address of the machine */
  static TestRegistry start(Machine machine, String address, Path directory) throws IOException {
    Files.createDirectories(directory);
    machine.daemon(directory.resolve("log"), List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-cp", Path.of("target", "test-classes").toAbsolutePath().toString(), TestRegistry.class.getName(),
        directory.toString()));
    return new TestRegistry(directory, address + ":" + PORT);
  }

  /** The registry part of image names. */
  String name() {
    return address;
  }

  /** Restricts access to this user; empty allows everyone. */
  void require(String user, String password) {
    write("login", user.isEmpty() ? "" : user + ":" + password);
  }

  /** Rejects all requests with this HTTP status; 0 to stop. */
  void rejectWith(int status) {
    write("refusal", Integer.toString(status));
  }

  private void write(String file, String text) {
    try {
      Files.writeString(directory.resolve(file), text);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** The addresses that fetched layers of a repository. */
  Set<String> callers(String repository) {
    Set<String> callers = new TreeSet<>();
    text(directory, "fetched").lines().filter(line -> line.endsWith(" " + repository))
        .forEach(line -> callers.add(line.split(" ")[0]));
    return callers;
  }

  private static String text(Path directory, String file) {
    try {
      return Files.exists(directory.resolve(file)) ? Files.readString(directory.resolve(file)) : "";
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Runs the registry; the argument is its directory. */
  public static void main(String... arguments) throws IOException {
    Map<Integer, String> callers = new ConcurrentHashMap<>();
    HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/", new Server(Path.of(arguments[0]), callers)::handle);
    server.start();
    try (ServerSocket listener = new ServerSocket(PORT)) {
      while (true) {
        Socket client = listener.accept();
        Thread.startVirtualThread(() -> relay(client, server.getAddress(), callers));
      }
    }
  }

  /** Engines try TLS first. A real registry rejects that at once, but the JDK's server would let them wait for 10 s. */
  private static void relay(Socket client, InetSocketAddress server, Map<Integer, String> callers) {
    try (client; Socket inner = new Socket(server.getAddress(), server.getPort())) {
      int first = client.getInputStream().read();
      if (first == TLS_HANDSHAKE) {
        client.getOutputStream().write("HTTP/1.0 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        client.getInputStream().transferTo(OutputStream.nullOutputStream());
        return;
      }
      callers.put(inner.getLocalPort(), client.getInetAddress().getHostAddress());
      inner.getOutputStream().write(first);
      Thread.startVirtualThread(() -> copy(inner, client));
      copy(client, inner);
    } catch (IOException _) {
      // The client has left.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // The other direction has closed the connection.
    }
  }

  /** @param callers the addresses of clients, by the port from which they are relayed */
  private record Server(Path directory, Map<Integer, String> callers) {

    void handle(HttpExchange call) throws IOException {
      try (call) {
        String path = call.getRequestURI().getPath();
        String refusal = text(directory, "refusal");
        String login = text(directory, "login");
        String given = String.valueOf(call.getRequestHeaders().getFirst("Authorization"));
        Matcher manifest = MANIFEST.matcher(path);
        Matcher upload = UPLOAD.matcher(path);
        Matcher blob = BLOB.matcher(path);
        if (!refusal.isEmpty() && !refusal.equals("0")) {
          respond(call, Integer.parseInt(refusal), "{\"errors\":[{\"code\":\"TOOMANYREQUESTS\",\"message\":\"refused\"}]}");
        } else if (!login.isEmpty()
            && !given.equals("Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))) {
          call.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"test\"");
          respond(call, 401, "{\"errors\":[{\"code\":\"UNAUTHORIZED\",\"message\":\"authentication required\"}]}");
        } else if (manifest.matches()) {
          manifest(call, manifest.group(1).replace('/', '_'), manifest.group(2));
        } else if (upload.matches()) {
          upload(call, path, upload.group(2));
        } else if (blob.matches()) {
          if (call.getRequestMethod().equals("GET") && isLayer(directory.resolve(blob.group(2)))) {
            Files.writeString(directory.resolve("fetched"), callers.get(call.getRemoteAddress().getPort()) + " "
                + blob.group(1) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
          }
          send(call, blob.group(2), "application/octet-stream");
        } else {
          respond(call, path.equals("/v2/") ? 200 : 404, "{}");
        }
      }
    }

    /** Engines also fetch an image's config, to determine its platform. */
    private static boolean isLayer(Path blob) throws IOException {
      try (InputStream content = Files.newInputStream(blob)) {
        return content.read() != '{';
      }
    }

    private void manifest(HttpExchange call, String repository, String reference) throws IOException {
      Path tag = directory.resolve(repository + "@" + reference);
      if (call.getRequestMethod().equals("PUT")) {
        byte[] body = call.getRequestBody().readAllBytes();
        String digest = digest(body);
        Files.write(directory.resolve(digest), body);
        for (Path name : List.of(tag, directory.resolve(repository + "@" + digest))) {
          Files.writeString(name, digest + " " + call.getRequestHeaders().getFirst("Content-Type"));
        }
        call.getResponseHeaders().set("Docker-Content-Digest", digest);
        respond(call, 201, "");
      } else if (Files.exists(tag)) {
        String[] known = Files.readString(tag).split(" ");
        send(call, known[0], known[1]);
      } else {
        respond(call, 404, "{\"errors\":[{\"code\":\"MANIFEST_UNKNOWN\",\"message\":\"manifest unknown\"}]}");
      }
    }

    private void upload(HttpExchange call, String path, String begun) throws IOException {
      String id = begun.isEmpty() ? UUID.randomUUID().toString() : begun;
      Path file = directory.resolve(id);
      try (InputStream body = call.getRequestBody();
          OutputStream output = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
        body.transferTo(output);
      }
      if (call.getRequestMethod().equals("PUT")) {
        Files.move(file, directory.resolve(call.getRequestURI().getQuery().replaceFirst(".*digest=", "")));
        respond(call, 201, "");
      } else {
        call.getResponseHeaders().set("Location", begun.isEmpty() ? path + id : path);
        call.getResponseHeaders().set("Range", "0-" + Math.max(0, Files.size(file) - 1));
        respond(call, 202, "");
      }
    }

    private void send(HttpExchange call, String digest, String type) throws IOException {
      Path file = directory.resolve(digest);
      if (!Files.exists(file)) {
        respond(call, 404, "{\"errors\":[{\"code\":\"BLOB_UNKNOWN\",\"message\":\"blob unknown\"}]}");
        return;
      }
      call.getResponseHeaders().set("Content-Type", type);
      call.getResponseHeaders().set("Docker-Content-Digest", digest);
      if (call.getRequestMethod().equals("HEAD")) {
        call.getResponseHeaders().set("Content-Length", Long.toString(Files.size(file)));
        call.sendResponseHeaders(200, -1);
      } else {
        call.sendResponseHeaders(200, Files.size(file));
        Files.copy(file, call.getResponseBody());
      }
    }

    private static void respond(HttpExchange call, int status, String text) throws IOException {
      byte[] body = text.getBytes(StandardCharsets.UTF_8);
      call.getResponseHeaders().set("Content-Type", "application/json");
      call.sendResponseHeaders(status, body.length == 0 || call.getRequestMethod().equals("HEAD") ? -1 : body.length);
      if (!call.getRequestMethod().equals("HEAD")) {
        call.getResponseBody().write(body);
      }
    }

    private static String digest(byte[] bytes) {
      try {
        return "sha256:" + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
      } catch (NoSuchAlgorithmException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
  }
}
