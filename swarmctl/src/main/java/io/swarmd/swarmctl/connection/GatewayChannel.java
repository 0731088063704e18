package io.swarmd.swarmctl.connection;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.http.HttpHead;
import io.swarmd.http.OutboundClient;
import io.swarmd.proto.CallFrame;
import io.swarmd.proto.CallFrame.Kind;
import io.swarmd.swarmctl.connection.ApiEndpoint.Connection;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * Makes gRPC calls through a manager's Docker API, with the user's rights (docs/reference/teams/logins.md, 5.4). Unary calls are
 * plain requests, and share a connection. Every other call upgrades its own connection.
 */
final class GatewayChannel extends Channel {

  /** A busy server closes a connection that was idle for 2 s, and an interrupted call must not be retried. */
  private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int MAX_HEAD_BYTES = 32 << 10;
  private static final Pattern STATUS = Pattern.compile("http/1\\.[01] (\\d{3})");
  private static final Pattern LENGTH = Pattern.compile("\ncontent-length: *(\\d{1,9})\r");

  private record Idle(Connection connection, long sinceNanos) {}

  private final ApiEndpoint endpoint;
  private final AtomicReference<Idle> idle = new AtomicReference<>();

  GatewayChannel(ApiEndpoint endpoint) {
    this.endpoint = endpoint;
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    return new Call<>(method, options);
  }

  @Override
  public String authority() {
    return "localhost";
  }

  private Connection connection() throws IOException {
    Idle last = idle.getAndSet(null);
    if (last != null && System.nanoTime() - last.sinceNanos() < MAX_IDLE_NANOS) {
      return last.connection();
    }
    if (last != null) {
      last.connection().close();
    }
    return endpoint.open();
  }

  private void release(Connection connection) {
    if (!idle.compareAndSet(null, new Idle(connection, System.nanoTime()))) {
      connection.close();
    }
  }

  /**
   * Reads the head of a response, and returns it in lower case.
   *
   * @throws StatusRuntimeException with the server's message unless it has the expected status
   */
  private String head(InputStream in, String expected) throws IOException {
    StringBuilder read = new StringBuilder();
    while (read.length() < MAX_HEAD_BYTES && read.indexOf("\r\n\r\n", read.length() - 4) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      read.append((char) next);
    }
    String head = read.toString().toLowerCase(Locale.ROOT);
    Matcher first = STATUS.matcher(head);
    String status = first.lookingAt() ? first.group(1) : "";
    if (status.equals(expected) && (head.contains(CallFrame.MEDIA_TYPE) || head.contains(CallFrame.PROTOCOL))) {
      return head;
    }
    Matcher length = LENGTH.matcher(head);
    String message = length.find() ? message(in.readNBytes(Math.min(MAX_HEAD_BYTES, Integer.parseInt(length.group(1))))) : "";
    throw (message.isEmpty() || status.equals("404")
        ? Status.UNAVAILABLE.withDescription(endpoint.host() + " does not serve swarmctl: it is a Docker Engine, a swarmd of an "
            + "earlier release, or another program")
        : (status.equals("403") ? Status.PERMISSION_DENIED : Status.UNAVAILABLE).withDescription(message)).asRuntimeException();
  }

  private static String message(byte[] body) {
    try {
      return DockerContext.text(DockerContext.parse(new String(body, StandardCharsets.UTF_8)), "message");
    } catch (InvalidProtocolBufferException other) {
      return "";
    }
  }

  /** A dedicated thread connects, reads, and invokes the listener. */
  private final class Call<Q, A> extends ClientCall<Q, A> {

    private final MethodDescriptor<Q, A> method;
    private final CallOptions options;
    private final Executor callbacks;
    private final Semaphore requested = new Semaphore(0);
    private final CompletableFuture<Status> end = new CompletableFuture<>();
    /** The connection that the call uses now. The thread that takes it from here closes or releases it. */
    private final AtomicReference<Connection> used = new AtomicReference<>();
    /** Frames that the caller has sent before the connection was ready. */
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
    private final Object writing = new Object();
    private volatile boolean upgraded;
    private Listener<A> listener;
    private Thread reader;

    Call(MethodDescriptor<Q, A> method, CallOptions options) {
      this.method = method;
      this.options = options;
      this.callbacks = Objects.requireNonNullElse(options.getExecutor(), Runnable::run);
    }

    private boolean isUnary() {
      return method.getType() == MethodDescriptor.MethodType.UNARY;
    }

    @Override
    public void start(Listener<A> responseListener, Metadata headers) {
      listener = responseListener;
      reader = Thread.ofPlatform().daemon().name("call").unstarted(this::run);
      Context context = Context.current();
      Context.CancellationListener cancelled = _ -> cancel("cancelled", null);
      context.addListener(cancelled, Runnable::run);
      Deadline deadline = options.getDeadline();
      if (deadline != null) {
        end.completeOnTimeout(Status.DEADLINE_EXCEEDED, deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
      }
      end.thenRun(() -> {
        context.removeListener(cancelled);
        requested.release();
        disconnect();
      });
      if (!isUnary()) {
        reader.start();
      }
    }

    private void disconnect() {
      Connection connection = used.getAndSet(null);
      if (connection != null) {
        connection.close();
      }
    }

    private void run() {
      try {
        end.complete(exchange());
      } catch (IOException | RuntimeException failed) {
        end.complete(failed instanceof IOException ? Status.UNAVAILABLE.withDescription(failed.getMessage())
            : Status.fromThrowable(failed));
      }
      disconnect();
      callbacks.execute(() -> listener.onClose(end.join(), new Metadata()));
    }

    private Status exchange() throws IOException {
      Connection connection = connection();
      used.set(connection);
      try {
        return end.isDone() ? Status.CANCELLED : isUnary() ? unary(connection) : streams(connection);
      } catch (IOException broken) {
        boolean refused = broken instanceof SSLException && String.valueOf(broken.getMessage()).contains("cert");
        throw new IOException(endpoint.host() + " closed the connection: " + (refused ? endpoint.loginAdvice()
            : broken instanceof EOFException ? "it may be stopping, or your rights have changed" : OutboundClient.reason(broken)),
            broken);
      }
    }

    private HttpHead post() {
      return HttpHead.request("POST", CallFrame.PATH + method.getFullMethodName()).with("Host",
          endpoint.host().startsWith(ApiEndpoint.TCP) ? endpoint.host().substring(ApiEndpoint.TCP.length()) : authority());
    }

    private void sendRequest(Connection connection, HttpHead request, byte[] body) {
      try {
        connection.out().write(request.encode(body));
      } catch (IOException refused) {
        // The server may have sent a reason, which is read next.
      }
    }

    private Status unary(Connection connection) throws IOException {
      sendRequest(connection, post().with("Content-Type", CallFrame.MEDIA_TYPE), unsent.toByteArray());
      boolean stays = !head(connection.in(), "200").contains("\nconnection: close");
      CallFrame answer = CallFrame.read(connection.in(), Integer.MAX_VALUE);
      if (stays && used.compareAndSet(connection, null)) {
        release(connection);
      }
      if (answer.kind() != Kind.MESSAGE) {
        return answer.status();
      }
      deliver(answer);
      return Status.OK;
    }

    private Status streams(Connection connection) throws IOException {
      sendRequest(connection, post().with("Connection", "Upgrade").with("Upgrade", CallFrame.PROTOCOL), new byte[0]);
      head(connection.in(), "101");
      synchronized (writing) {
        upgraded = true;
        write(unsent.toByteArray());
      }
      callbacks.execute(listener::onReady);
      CallFrame frame = CallFrame.read(connection.in(), Integer.MAX_VALUE);
      for (; frame.kind() == Kind.MESSAGE && !end.isDone(); frame = CallFrame.read(connection.in(), Integer.MAX_VALUE)) {
        deliver(frame);
      }
      return frame.status();
    }

    private void deliver(CallFrame frame) {
      A message = method.parseResponse(new ByteArrayInputStream(frame.content()));
      requested.acquireUninterruptibly();
      if (!end.isDone()) {
        callbacks.execute(() -> listener.onMessage(message));
      }
    }

    /** Blocks while the manager reads more slowly. */
    private void write(byte[] frames) {
      synchronized (writing) {
        Connection connection = used.get();
        try {
          if (!upgraded) {
            unsent.writeBytes(frames);
          } else if (connection != null) {
            connection.out().write(frames);
          }
        } catch (IOException ended) {
          // The reader gets the status, or the same failure.
        }
      }
    }

    @Override
    public boolean isReady() {
      return upgraded;
    }

    @Override
    public void request(int count) {
      requested.release(Math.min(count, Integer.MAX_VALUE - 1 - requested.availablePermits()));
    }

    @Override
    public void sendMessage(Q message) {
      try (InputStream bytes = method.streamRequest(message)) {
        write(new CallFrame(Kind.MESSAGE, bytes.readAllBytes()).encode());
      } catch (IOException impossible) {
        throw new UncheckedIOException(impossible);
      }
    }

    @Override
    public void halfClose() {
      if (isUnary()) {
        reader.start();
      } else {
        write(new CallFrame(Kind.HALF_CLOSE, new byte[0]).encode());
      }
    }

    @Override
    public void cancel(String why, Throwable cause) {
      end.complete(Status.CANCELLED.withDescription(why).withCause(cause));
    }
  }
}
