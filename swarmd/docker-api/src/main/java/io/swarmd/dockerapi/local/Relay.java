package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.compat.OlderClient;
import io.swarmd.dockerapi.http.Answer;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.GoneClient;
import io.swarmd.dockerapi.http.Limits;
import io.swarmd.dockerapi.http.RequestUser;
import io.swarmd.dockerapi.http.Target;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.HttpStream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Blocker;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * Forwards one request of a client to an Engine, and returns the response. Bodies are streamed unless they may need a change.
 *
 * @param onHeaders receives the headers of the Engine's response
 * @param engine the Engine's name in error messages
 */
record Relay(EngineExchange exchange, Consumer<HttpFields> onHeaders, String engine) {

  /** Hop-by-hop headers, which are not forwarded. */
  private static final Set<HttpHeader> HOP_BY_HOP_HEADERS = EnumSet.of(HttpHeader.CONNECTION, HttpHeader.KEEP_ALIVE,
      HttpHeader.PROXY_CONNECTION, HttpHeader.TRANSFER_ENCODING, HttpHeader.TE, HttpHeader.TRAILER, HttpHeader.EXPECT,
      HttpHeader.UPGRADE);
  private static final Executor THREADS = Thread::startVirtualThread;
  private static final JsonMapper JSON = new JsonMapper();

  /** Converts the client's request to the Engine's. */
  interface Preparation {

    /** @throws Failure if the request is rejected */
    EngineRequest prepare() throws IOException;
  }

  /** Always responds to the client and closes the Engine connection. */
  void forward(Request request, Preparation preparation, Response response, Callback callback) throws IOException {
    GoneClient client = new GoneClient(request, Limits.USUAL.stalled());
    client.stay();
    Target target = Target.of(request);
    try {
      relay(request, preparation.prepare(), response, callback, client);
    } catch (Failure refused) {
      exchange.close();
      new Answer(response, target.version()).fail(refused);
      callback.succeeded();
    } catch (IOException broken) {
      exchange.close();
      if (response.isCommitted()) {
        callback.failed(broken);
      } else {
        new Answer(response, target.version()).fail(
            new Failure(502, engine + " sent an incomplete response: " + broken.getMessage()));
        callback.succeeded();
      }
    }
  }

  private void relay(Request request, EngineRequest engineRequest, Response response, Callback callback, GoneClient client)
      throws IOException {
    // A user's token must not reach an Engine, nor the node of a task.
    HttpFields given = RequestUser.of(request).getWay() != User.Way.TOKEN ? request.getHeaders()
        : HttpFields.build(request.getHeaders()).remove(HttpHeader.AUTHORIZATION);
    exchange.ask(request.getMethod(), engineRequest.target(), headers(given, engineRequest.length()));
    CompletableFuture<Void> sent = engineRequest.length() == 0 ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(() -> send(exchange, engineRequest), THREADS);
    if (!request.getHeaders().contains(HttpHeader.UPGRADE)) {
      // The Engine may take hours to respond. Watching the client's connection makes it unusable for another request.
      sent.thenRun(() -> client.onGone(exchange::close));
    }
    response.setStatus(exchange.status());
    onHeaders.accept(exchange.headers());
    for (HttpField field : exchange.headers()) {
      if (!HOP_BY_HOP_HEADERS.contains(field.getHeader())) {
        response.getHeaders().put(field);
      }
    }
    if (response.getHeaders().contains(HttpHeader.CONTENT_TYPE)) {
      response.getHeaders().put(HttpHeader.CONTENT_TYPE,
          OlderClient.contentType(response.getHeaders().get(HttpHeader.CONTENT_TYPE), Target.of(request).version()));
    }
    LocalEngine.announceVersion(response.getHeaders());
    if (exchange.status() == HttpStatus.SWITCHING_PROTOCOLS_101) {
      sent.join();
      response.getHeaders().put(HttpHeader.CONNECTION, "Upgrade")
          .put(HttpHeader.UPGRADE, exchange.headers().get(HttpHeader.UPGRADE));
      request.setAttribute(HttpStream.UPGRADE_CONNECTION_ATTRIBUTE, new Tunnel(
          request.getConnectionMetaData().getConnection().getEndPoint(), request.getComponents().getExecutor(),
          exchange));
      callback.succeeded();
      return;
    }
    response.getHeaders().put(HttpHeader.CONNECTION, "close");
    if (engineRequest.responseMapper().isPresent() && exchange.status() == HttpStatus.NO_CONTENT_204) {
      var _ = engineRequest.responseMapper().get().apply(JSON.missingNode());
      copy(exchange, response);
    } else if (engineRequest.responseMapper().isPresent() && HttpStatus.isSuccess(exchange.status())) {
      byte[] answer = JSON.writeValueAsBytes(engineRequest.responseMapper().get().apply(JSON.readTree(exchange.body())));
      response.getHeaders().put(HttpHeader.CONTENT_LENGTH, answer.length);
      Content.Sink.write(response, true, ByteBuffer.wrap(answer));
    } else {
      copy(exchange, response);
    }
    exchange.close();
    if (sent.isDone()) {
      callback.succeeded();
    } else {
      callback.failed(new IOException("the Engine responded before the request was complete"));
    }
  }

  /** Sends the headers before any body arrives: "docker run" starts a container only after the headers of its wait request. */
  private static void copy(EngineExchange exchange, Response response) throws IOException {
    Content.Sink.write(response, false, BufferUtil.EMPTY_BUFFER);
    for (ByteBuffer part = exchange.next(); part.hasRemaining(); part = exchange.next()) {
      Content.Sink.write(response, false, part);
    }
    Content.Sink.write(response, true, BufferUtil.EMPTY_BUFFER);
  }

  private static HttpFields headers(HttpFields headers, long length) {
    HttpFields.Mutable engineRequest = HttpFields.build();
    headers.stream().filter(field -> !HOP_BY_HOP_HEADERS.contains(field.getHeader())).forEach(engineRequest::add);
    if (length < 0) {
      engineRequest.put(HttpHeader.TRANSFER_ENCODING, "chunked");
    } else if (length > 0) {
      engineRequest.put(HttpHeader.CONTENT_LENGTH, length);
    }
    return headers.contains(HttpHeader.UPGRADE)
        ? engineRequest.put(HttpHeader.CONNECTION, "Upgrade").put(HttpHeader.UPGRADE, headers.get(HttpHeader.UPGRADE))
        : engineRequest.put(HttpHeader.CONNECTION, "close");
  }

  /** When either side fails, the request's body ends, and the Engine still sends its response. */
  private static void send(EngineExchange exchange, EngineRequest engineRequest) {
    try {
      exchange.send(engineRequest.body(), engineRequest.length() < 0);
    } catch (IOException broken) {
      exchange.endOutput();
    }
  }

  /**
   * Copies bytes between client and Engine after both have upgraded the protocol. A client that closed its output still receives
   * the Engine's. When the Engine ends, the client's input is discarded until it disconnects: closing a socket with unread input
   * resets the connection, and {@code docker exec} then exits with 1 instead of the command's code.
   */
  private static final class Tunnel extends AbstractConnection implements Connection.UpgradeTo {

    private static final int CHUNK_BYTES = 32 << 10;
    private static final Duration DISCONNECT_TIMEOUT = Duration.ofSeconds(10);

    private final EngineExchange engine;
    /** Bytes that the client sent before the tunnel was ready. */
    private ByteBuffer early = ByteBuffer.allocate(0);
    private volatile boolean discardsInput;

    Tunnel(EndPoint client, Executor executor, EngineExchange engine) {
      super(client, executor);
      this.engine = engine;
    }

    @Override
    public void onUpgradeTo(ByteBuffer buffer) {
      early = buffer;
    }

    @Override
    public void onOpen() {
      super.onOpen();
      Thread input = Thread.ofVirtual().name("to-engine").start(this::toEngine);
      Thread.ofVirtual().name("from-engine").start(() -> {
        try {
          fromEngine();
          awaitDisconnect(input);
        } finally {
          close();
        }
      });
    }

    /** No idle timeout, even when connections are scarce: a shell may wait for its user over night. */
    @Override
    public boolean onIdleExpired(TimeoutException timeout) {
      return false;
    }

    private void toEngine() {
      try {
        forwardInput(early);
        ByteBuffer part = BufferUtil.allocate(CHUNK_BYTES);
        for (int length = getEndPoint().fill(part); length >= 0; length = getEndPoint().fill(part)) {
          if (length == 0) {
            awaitClient();
          }
          forwardInput(part);
          BufferUtil.clear(part);
        }
        if (!discardsInput) {
          engine.endOutput();
        }
      } catch (IOException broken) {
        close();
      }
    }

    /** An Engine that takes no more input may still have output. */
    private void forwardInput(ByteBuffer bytes) {
      try {
        if (!discardsInput) {
          engine.write(bytes);
        }
      } catch (IOException rejected) {
        discardsInput = true;
      }
    }

    private void awaitDisconnect(Thread input) {
      discardsInput = true;
      getEndPoint().shutdownOutput();
      try {
        input.join(DISCONNECT_TIMEOUT);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    private void awaitClient() throws IOException {
      try (Blocker.Callback readable = Blocker.callback()) {
        getEndPoint().fillInterested(readable);
        readable.block();
      }
    }

    private void fromEngine() {
      try {
        for (ByteBuffer part = engine.nextRaw(); part.hasRemaining(); part = engine.nextRaw()) {
          try (Blocker.Callback written = Blocker.callback()) {
            getEndPoint().write(written, part);
            written.block();
          }
        }
      } catch (IOException broken) {
        // One side has disconnected, so the other is closed, too.
      }
    }

    /** Never called: the tunnel registers its own callback. */
    @Override
    public void onFillable() {
      throw new IllegalStateException("the tunnel registers its own read callback");
    }

    @Override
    public void onClose(Throwable cause) {
      engine.close();
      super.onClose(cause);
    }
  }
}
