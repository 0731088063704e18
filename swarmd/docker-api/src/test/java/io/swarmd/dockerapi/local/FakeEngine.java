package io.swarmd.dockerapi.local;

import io.swarmd.dockerapi.http.ApiVersion;
import io.swarmd.dockerapi.http.Target;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** A fake Engine with a fixed version and fixed responses to some requests. It answers all others with "page not found". */
final class FakeEngine implements AutoCloseable {

  /** @param body empty for none */
  record CannedResponse(int status, String body) {}

  private final Path socket;
  private final ServerSocketChannel listener;
  private final String version;
  private final ApiVersion oldest;
  private final Map<String, CannedResponse> responses;
  private volatile String podman = "";
  private final List<String> requests = new CopyOnWriteArrayList<>();

  /** @param responses by method and path, without query and version */
  FakeEngine(String version, Map<String, CannedResponse> responses) throws IOException {
    this("1.24", version, responses);
  }

  /** @param oldest the oldest version of clients that it accepts */
  FakeEngine(String oldest, String version, Map<String, CannedResponse> responses) throws IOException {
    this.oldest = ApiVersion.parse(oldest);
    this.version = version;
    this.responses = new HashMap<>(responses);
    this.responses.put("GET /version", new CannedResponse(200,
        "{\"ApiVersion\":\"" + version + "\",\"MinAPIVersion\":\"" + oldest + "\"}"));
    socket = Files.createTempDirectory("engine").resolve("s");
    listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
    Thread.startVirtualThread(this::serve);
  }

  String address() {
    return "unix://" + socket;
  }

  LocalEngine asLocal() {
    return LocalEngine.at(address());
  }

  /** Responds like Podman, which also reports its own version. */
  FakeEngine asPodman() {
    podman = "\r\nLibpod-Api-Version: 4.3.1";
    return this;
  }

  /**
   * Returns all requests except pings and versions: method, path with the version, and the body after a blank, if there is one.
   */
  List<String> requests() {
    return requests;
  }

  private void serve() {
    while (listener.isOpen()) {
      try {
        SocketChannel asked = listener.accept();
        Thread.startVirtualThread(() -> respond(asked));
      } catch (IOException closed) {
        // The test has ended.
      }
    }
  }

  private void respond(SocketChannel accepted) {
    try (SocketChannel asked = accepted) {
      BufferedReader request = new BufferedReader(Channels.newReader(asked, StandardCharsets.UTF_8));
      String line = request.readLine();
      if (line == null) {
        return;
      }
      int length = 0;
      for (String header = request.readLine(); !header.isEmpty(); header = request.readLine()) {
        if (header.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
          length = Integer.parseInt(header.substring(15).strip());
        }
      }
      char[] body = new char[length];
      for (int read = 0; read < length; ) {
        read += request.read(body, read, length - read);
      }
      String[] words = line.split(" ");
      String path = words[1].replaceFirst("^/v[0-9.]+", "");
      if (!path.equals("/_ping") && !path.equals("/version")) {
        requests.add((words[0] + " " + words[1] + " " + new String(body)).strip());
      }
      CannedResponse said = Target.of(words[1]).version().compareTo(oldest) < 0
          ? new CannedResponse(400,
              "{\"message\":\"client version is too old. Minimum supported API version is " + oldest + "\"}")
          : responses.getOrDefault(words[0] + " " + path.replaceFirst("\\?.*", ""),
              new CannedResponse(404, "{\"message\":\"page not found\"}"));
      asked.write(StandardCharsets.UTF_8.encode("HTTP/1.1 " + said.status() + " Said\r\nApi-Version: " + version + podman
          + (said.body().isEmpty() ? "" : "\r\nContent-Type: application/json") + "\r\nContent-Length: "
          + said.body().length() + "\r\n\r\n" + said.body()));
    } catch (IOException gone) {
      // The client sees the error.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    Files.delete(socket);
    Files.delete(socket.getParent());
  }
}
