package io.swarmd.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.testtools.Waits;
import io.swarmd.web.access.OneTimeLink;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;

/** An HTTP client that reads the page's API as a browser does. */
final class TestClient {

  private static final JsonMapper JSON = new JsonMapper();

  private final HttpClient client;
  private final String address;
  private String cookie = "";
  private String key = "";

  TestClient(HttpClient client, String address) {
    this.client = client;
    this.address = address;
  }

  /** Does what the page does with a link. Further requests are in its session. */
  TestClient opens(OneTimeLink link) throws IOException {
    return logIn("/api/login/link", "{\"secret\":\"" + link.fragment().split("=", 2)[1] + "\"}");
  }

  TestClient logsIn(String password) throws IOException {
    return logIn("/api/login", "{\"password\":\"" + password + "\"}");
  }

  private TestClient logIn(String path, String body) throws IOException {
    HttpResponse<String> response = client.sendAsync(HttpRequest.newBuilder(URI.create(address).resolve(path))
        .header("Content-Type", "application/json").POST(BodyPublishers.ofString(body)).build(), BodyHandlers.ofString()).join();
    cookie = response.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
    key = JSON.readTree(response.body()).path("key").asText();
    return this;
  }

  String cookie() {
    return cookie;
  }

  private String withKey(String path) {
    return key.isEmpty() ? path : path + (path.contains("?") ? "&" : "?") + "key=" + key;
  }

  HttpResponse<String> get(String path, String... headers) throws IOException, InterruptedException {
    return client.send(request(path, headers).build(), BodyHandlers.ofString());
  }

  HttpResponse<String> head(String path) throws IOException, InterruptedException {
    return client.send(request(path).HEAD().build(), BodyHandlers.ofString());
  }

  HttpResponse<String> post(String path, String body, String... headers) throws IOException, InterruptedException {
    return client.send(request(path, headers).header("Content-Type", "application/json")
        .POST(BodyPublishers.ofString(body)).build(), BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(String path, String... headers) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address + withKey(path)));
    if (!cookie.isEmpty()) {
      request.header("Cookie", cookie);
    }
    return headers.length == 0 ? request : request.headers(headers);
  }

  /** Returns the response head for a request with any {@code Host} header. */
  String requestWithHost(int port, String path, String host) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.getOutputStream().write(("GET " + withKey(path) + " HTTP/1.1\r\nHost: " + host + "\r\nCookie: " + cookie
          + "\r\nConnection: close\r\n\r\n").getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  Events follow(String after) throws IOException, InterruptedException {
    return stream("/api/live?after=" + after);
  }

  Events stream(String path) throws IOException, InterruptedException {
    return new Events(client.send(request(path).build(), BodyHandlers.ofInputStream()).body());
  }

  /** A server-sent event. */
  record Event(String kind, JsonNode data) {}

  /** A stream of events; reading blocks until the next one. */
  static final class Events implements AutoCloseable {

    private final InputStream stream;
    private final Scanner lines;
    private String id = "";
    private boolean lastHadId;

    Events(InputStream stream) {
      this.stream = stream;
      this.lines = new Scanner(stream, StandardCharsets.UTF_8).useDelimiter("\n\n");
    }

    Event next() throws IOException {
      String kind = "";
      JsonNode data = null;
      lastHadId = false;
      for (String field : lines.next().lines().toList()) {
        String value = field.substring(field.indexOf(": ") + 2);
        switch (field.substring(0, field.indexOf(':'))) {
          case "id" -> {
            id = value;
            lastHadId = true;
          }
          case "event" -> kind = value;
          case "data" -> data = JSON.readTree(value);
          default -> throw new AssertionError(field);
        }
      }
      return new Event(kind, data);
    }

    /** Returns a position after all events read so far. Of the events that are sent together, only the last has an id. */
    String position() throws IOException {
      while (!lastHadId) {
        next();
      }
      return id;
    }

    /** Returns the next event that contains this table. */
    Event next(String table) throws IOException {
      Event event = next();
      while (!event.data.has(table)) {
        event = next();
      }
      return event;
    }

    /** Reads until the server ends the stream. */
    void awaitEnd() {
      CompletableFuture<Void> end =
          CompletableFuture.runAsync(() -> lines.forEachRemaining(_ -> { }), Thread::startVirtualThread);
      Waits.await("the stream ends").until(end::isDone);
    }

    @Override
    public void close() throws IOException {
      stream.close();
    }
  }
}
