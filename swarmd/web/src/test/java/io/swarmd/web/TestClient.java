package io.swarmd.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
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

/** An HTTP client that reads the page's API as a browser does. */
final class TestClient {

  private static final JsonMapper JSON = new JsonMapper();

  private final HttpClient client;
  private final String address;

  TestClient(HttpClient client, String address) {
    this.client = client;
    this.address = address;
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
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address + path));
    return headers.length == 0 ? request : request.headers(headers);
  }

  /** Returns the response head for a request with any {@code Host} header. */
  static String requestWithHost(int port, String path, String host) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
          .getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  Events follow(String after) throws IOException, InterruptedException {
    return new Events(client.send(request("/api/live?after=" + after).build(), BodyHandlers.ofInputStream()).body());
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

    @Override
    public void close() throws IOException {
      stream.close();
    }
  }
}
