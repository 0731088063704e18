package io.swarmd.restic;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.swarmd.api.v1.FolderAnswer;
import io.swarmd.api.v1.FolderCall;
import io.swarmd.api.v1.FolderCall.Action;
import io.swarmd.api.v1.FolderFile;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves restic's REST protocol to one run of restic, and turns its requests into calls to the node that has the directory. It
 * listens on loopback, and has a password of its own, as other users of the machine can connect there. Thread-safe.
 */
final class DirectoryProxy implements AutoCloseable {

  /** Fits into one message of gRPC. */
  private static final int PART_BYTES = 3 << 20;
  private static final String LOOPBACK = "127.0.0.1";
  private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,18})-(\\d{0,18})");
  private static final int NO_BODY = -1;
  private static final int INSUFFICIENT_STORAGE = 507;

  private final Restic restic;
  private final String login = "swarmd:" + UUID.randomUUID();
  private final HttpServer server;
  /** Errors of requests that have not succeeded since. restic prints only their status. */
  private final Map<String, String> failures = new ConcurrentHashMap<>();

  DirectoryProxy(Restic restic) throws IOException {
    this.restic = restic;
    this.server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0, "/", this::serve);
    server.setExecutor(Thread::startVirtualThread);
    server.start();
  }

  /** The value of {@code RESTIC_REPOSITORY}. */
  String repository() {
    return "rest:http://" + login + "@" + LOOPBACK + ":" + server.getAddress().getPort() + "/";
  }

  Optional<String> failure() {
    return failures.values().stream().findAny();
  }

  private void serve(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath().substring(1);
    String request = exchange.getRequestMethod() + " " + path;
    try (exchange) {
      if (!isRestic(exchange)) {
        exchange.sendResponseHeaders(HttpURLConnection.HTTP_UNAUTHORIZED, NO_BODY);
        return;
      }
      try {
        respond(exchange, path);
        failures.remove(request);
      } catch (NodeFailure failure) {
        failures.put(request, failure.getMessage());
        // Once headers are sent, a truncated body signals the failure.
        if (exchange.getResponseCode() < 0) {
          exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
          boolean isFull = FullTarget.isReportedBy(failure.getMessage());
          exchange.sendResponseHeaders(isFull ? INSUFFICIENT_STORAGE : HttpURLConnection.HTTP_INTERNAL_ERROR, NO_BODY);
        }
      }
    }
  }

  private boolean isRestic(HttpExchange exchange) {
    String expected = "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    return MessageDigest.isEqual(expected.getBytes(StandardCharsets.UTF_8),
        Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Authorization"), "").getBytes(StandardCharsets.UTF_8));
  }

  private void respond(HttpExchange exchange, String path) throws IOException {
    FolderCall.Builder call = FolderCall.newBuilder().setPath(path);
    String method = exchange.getRequestMethod();
    if (method.equals("POST") && path.isEmpty()) {
      sendStatus(exchange, callNode(call.setAction(Action.CREATE)));
    } else if (method.equals("GET") && path.endsWith("/")) {
      list(exchange, call.setAction(Action.LIST).setPath(path.substring(0, path.length() - 1)));
    } else {
      switch (method) {
        case "HEAD" -> {
          FolderAnswer file = callNode(call);
          exchange.getResponseHeaders().set("Content-Length", Long.toString(file.getSize()));
          sendStatus(exchange, file);
        }
        case "GET" -> read(exchange, call);
        case "POST" -> write(exchange, call.setAction(Action.WRITE));
        case "DELETE" -> sendStatus(exchange, callNode(call.setAction(Action.DELETE)));
        default -> exchange.sendResponseHeaders(HttpURLConnection.HTTP_BAD_METHOD, NO_BODY);
      }
    }
  }

  private static void sendStatus(HttpExchange exchange, FolderAnswer answer) throws IOException {
    exchange.sendResponseHeaders(answer.getAbsent() ? HttpURLConnection.HTTP_NOT_FOUND : HttpURLConnection.HTTP_OK, NO_BODY);
  }

  private void list(HttpExchange exchange, FolderCall.Builder call) throws IOException {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    for (List<FolderFile> page = callNode(call).getFilesList(); !page.isEmpty();
        page = callNode(call.setAfter(page.getLast().getName())).getFilesList()) {
      page.forEach(file -> all.addObject().put("name", file.getName()).put("size", file.getSize()));
    }
    byte[] json = all.toString().getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "application/vnd.x.restic.rest.v2");
    exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, json.length);
    exchange.getResponseBody().write(json);
  }

  private void read(HttpExchange exchange, FolderCall.Builder call) throws IOException {
    Matcher range = RANGE.matcher(Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Range"), ""));
    boolean ranged = range.matches();
    long first = ranged ? Long.parseLong(range.group(1)) : 0;
    long wanted = ranged && !range.group(2).isEmpty() ? Long.parseLong(range.group(2)) + 1 : Long.MAX_VALUE;
    FolderAnswer part = callNode(call.setOffset(first).setLength(Math.min(PART_BYTES, wanted - first)));
    long end = Math.min(wanted, part.getSize());
    if (part.getAbsent() || end <= first) {
      sendStatus(exchange, part);
      return;
    }
    if (ranged) {
      exchange.getResponseHeaders().set("Content-Range", "bytes " + first + "-" + (end - 1) + "/" + part.getSize());
    }
    exchange.sendResponseHeaders(ranged ? HttpURLConnection.HTTP_PARTIAL : HttpURLConnection.HTTP_OK, end - first);
    while (!part.getData().isEmpty()) {
      part.getData().writeTo(exchange.getResponseBody());
      long next = call.getOffset() + part.getData().size();
      part = next < end ? callNode(call.setOffset(next).setLength(Math.min(PART_BYTES, end - next)))
          : FolderAnswer.getDefaultInstance();
    }
  }

  private void write(HttpExchange exchange, FolderCall.Builder call) throws IOException {
    long length = Long.parseLong(exchange.getRequestHeaders().getFirst("Content-Length"));
    call.setLength(length).setUploadId(UUID.randomUUID().toString());
    FolderAnswer answer;
    do {
      byte[] part = exchange.getRequestBody().readNBytes(PART_BYTES);
      answer = callNode(call.setData(ByteString.copyFrom(part)));
      call.setOffset(call.getOffset() + part.length);
    } while (call.getOffset() < length);
    sendStatus(exchange, answer);
  }

  private FolderAnswer callNode(FolderCall.Builder call) throws NodeFailure {
    FolderAnswer answer;
    try {
      answer = restic.callNode(call.build());
    } catch (IOException failure) {
      throw new NodeFailure(String.valueOf(failure.getMessage()));
    }
    if (!answer.getError().isEmpty()) {
      throw new NodeFailure(answer.getError());
    }
    return answer;
  }

  /** Unlike a failure of the connection to restic, this is worth showing. */
  private static final class NodeFailure extends IOException {

    private static final long serialVersionUID = 1;

    NodeFailure(String message) {
      super(message);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
