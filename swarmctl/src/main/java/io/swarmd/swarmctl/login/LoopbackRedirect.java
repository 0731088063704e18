package io.swarmd.swarmctl.login;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.swarmd.http.oauth.CodeFlow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Receives the browser's redirect on a free port of this machine (RFC 8252, 7.3). */
final class LoopbackRedirect implements AutoCloseable {

  private static final String ADDRESS = "127.0.0.1";
  private static final String PATH = "/callback";

  private final HttpServer server;
  private final CompletableFuture<Map<String, String>> response = new CompletableFuture<>();
  private volatile Predicate<Map<String, String>> isExpected = _ -> false;

  LoopbackRedirect() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(ADDRESS), 0), 0);
    // Browsers also open connections on which they send nothing.
    server.setExecutor(Thread::startVirtualThread);
    server.createContext(PATH, this::serve);
    server.start();
  }

  /** The recommended one first. Some providers allow any port only for the name. */
  List<String> uris() {
    return Stream.of(ADDRESS, "localhost").map(host -> "http://" + host + ":" + server.getAddress().getPort() + PATH).toList();
  }

  /** Completes with the parameters of the flow's redirect. Any page or local user can send others, so those are ignored. */
  CompletableFuture<Map<String, String>> expect(CodeFlow flow) {
    isExpected = flow::isOwn;
    return response;
  }

  private void serve(HttpExchange exchange) throws IOException {
    Map<String, String> parameters = CodeFlow.parseQuery(Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), ""));
    boolean isOwn = isExpected.test(parameters);
    byte[] text = (isOwn ? "You can close this page. swarmctl shows the result of the login.\n"
        : "This is not the login that swarmctl is waiting for.\n").getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.getResponseHeaders().set("Cache-Control", "no-store");
      exchange.sendResponseHeaders(isOwn ? 200 : 400, text.length);
      exchange.getResponseBody().write(text);
    } finally {
      if (isOwn) {
        response.complete(parameters);
      }
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
