package io.swarmd.swarmctl.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.swarmd.http.Executables;
import io.swarmd.http.HttpHead;
import io.swarmd.proto.CallFrame;
import io.swarmd.proto.CallFrame.Kind;
import io.swarmd.swarmctl.connection.ApiEndpoint.Connection;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Makes gRPC calls through a manager's Docker API, with the user's rights (docs/reference/teams/logins.md, 5.4). Unary calls are
 * plain requests. Every other call upgrades its connection.
 */
public final class GatewayChannel extends Channel {

  private final ManagerChoice managers;
  private final ManagerConnections connections;

  GatewayChannel(ManagerChoice managers) {
    this.managers = managers;
    this.connections = new ManagerConnections(managers);
  }

  /** The manager in use. */
  public DockerHost host() {
    return managers.current().host();
  }

  /** All that it would try. */
  public List<DockerHost> hosts() {
    return managers.hosts();
  }

  /** Moves to another manager, if there is one, before this machine stops. No call may be in progress. */
  public void avoid(SshTarget machine) {
    if (managers.avoid(machine)) {
      connections.reconnect();
    }
  }

  /** The variables that lead {@code docker} to this manager, if possible without another ssh login. */
  public Map<String, String> dockerVariables() {
    try {
      return !host().isSsh() || Executables.IS_WINDOWS ? host().variables()
          : Map.of(DockerHost.VARIABLE, DockerHost.UNIX + SharedSocket.open(connections));
    } catch (IOException noTemporaryDirectory) {
      return host().variables();
    }
  }

  /** As {@link ApiEndpoint#get}, over the connection of the calls. */
  public String get(HttpHead request, Duration limit) throws IOException {
    return managers.current().get(connections.open(), request, limit);
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    return new Call<>(method, options);
  }

  @Override
  public String authority() {
    return "localhost";
  }

  /** A dedicated thread connects, reads, and invokes the listener. */
  private final class Call<Q, A> extends ClientCall<Q, A> {

    private final MethodDescriptor<Q, A> method;
    private final CallOptions options;
    private final Executor callbacks;
    private final Semaphore requested = new Semaphore(0);
    private final CompletableFuture<Status> end = new CompletableFuture<>();
    /** The connection that the call uses now. The thread that takes it from here closes it. */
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
        end.complete(exchange(connections.open()));
      } catch (IOException | RuntimeException failed) {
        end.complete(failed instanceof IOException ? Status.UNAVAILABLE.withDescription(failed.getMessage())
            : Status.fromThrowable(failed));
      }
      disconnect();
      callbacks.execute(() -> listener.onClose(end.join(), new Metadata()));
    }

    private Status exchange(Connection connection) throws IOException {
      used.set(connection);
      try {
        return end.isDone() ? Status.CANCELLED : isUnary() ? unary(connection) : streams(connection);
      } catch (IOException broken) {
        throw managers.current().explain(broken);
      }
    }

    private Status unary(Connection connection) throws IOException {
      managers.current().call(connection, method, unsent.toByteArray());
      CallFrame answer = CallFrame.read(connection.in(), Integer.MAX_VALUE);
      if (answer.kind() != Kind.MESSAGE) {
        return answer.status();
      }
      deliver(answer);
      return Status.OK;
    }

    private Status streams(Connection connection) throws IOException {
      ApiEndpoint endpoint = managers.current();
      connection.send(endpoint.post(method).with("Connection", "Upgrade").with("Upgrade", CallFrame.PROTOCOL)
          .encode(new byte[0]));
      GatewayResponse response = GatewayResponse.read(connection.in());
      if (!response.upgradesTo(CallFrame.PROTOCOL)) {
        throw response.rejection(connection, endpoint);
      }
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
        if (!upgraded) {
          unsent.writeBytes(frames);
        } else if (connection != null) {
          connection.send(frames);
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
