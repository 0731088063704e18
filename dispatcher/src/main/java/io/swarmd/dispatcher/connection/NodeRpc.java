package io.swarmd.dispatcher.connection;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.swarmd.api.v1.CommandEnd;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.ImageBytes;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.api.v1.ToTask;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Makes this manager's own calls to nodes, each over a new connection (docs/reference/dispatch/connections.md, 12.8). Like a gRPC
 * call, a call ends when the caller's {@link Context} is cancelled, and its result is delivered in that context. Thread-safe.
 */
public final class NodeRpc {

  /** Names scheduled commands in the log. */
  static final String SCHEDULE = "the schedule";

  /** A manager has a thousand calls to nodes open at most. */
  private static final int MAX_CONCURRENT_CALLS = 100;

  private final EventLoop loop;
  private final Connections connections;
  private final ConnectionRequester requester;

  NodeRpc(EventLoop loop, Connections connections, ConnectionRequester requester) {
    this.loop = loop;
    this.connections = connections;
    this.requester = requester;
  }

  /**
   * Returns the output of the node's handler. Fails with a gRPC status if the node is unreachable, rejects the call or times out.
   */
  public CompletableFuture<ByteString> call(OpenConnection request, Duration timeout) {
    Queue<ByteString> output = new ConcurrentLinkedQueue<>();
    Call call = new Call(request, (message, next) -> {
      if (message.hasOutput()) {
        output.add(message.getOutput());
      }
      next.run();
    });
    Timer timer = loop.schedule(timeout, () -> call.end(
        Status.DEADLINE_EXCEEDED.withDescription("the node did not respond within " + timeout.toSeconds() + " s")));
    return call.start().thenApply(status -> {
      timer.cancel();
      if (!status.isOk() || output.isEmpty()) {
        throw (status.isOk() ? Status.UNAVAILABLE.withDescription("the node sent no response") : status).asRuntimeException();
      }
      return ByteString.copyFrom(output);
    });
  }

  /**
   * Makes a call for each node, a hundred at a time, and returns the results by node.
   *
   * @param call turns its failure into a result
   */
  public static <T> CompletableFuture<Map<String, T>> callEach(Collection<String> nodeIds,
      Function<String, CompletableFuture<T>> call) {
    Map<String, T> results = Collections.synchronizedMap(new LinkedHashMap<>());
    Queue<String> waiting = new ConcurrentLinkedQueue<>(nodeIds);
    return CompletableFuture.allOf(IntStream.range(0, Math.min(MAX_CONCURRENT_CALLS, nodeIds.size()))
        .mapToObj(_ -> callNext(waiting, call, results)).toArray(CompletableFuture[]::new)).thenApply(_ -> results);
  }

  private static <T> CompletableFuture<Void> callNext(Queue<String> waiting, Function<String, CompletableFuture<T>> call,
      Map<String, T> results) {
    String nodeId = waiting.poll();
    return nodeId == null ? CompletableFuture.completedFuture(null) : call.apply(nodeId).thenCompose(result -> {
      results.put(nodeId, result);
      return callNext(waiting, call, results);
    });
  }

  /** Parses the response to a {@link #call}; throws a gRPC status if it is malformed. */
  public static <T> T parse(Parser<T> parser, ByteString response) {
    try {
      return parser.parseFrom(response);
    } catch (InvalidProtocolBufferException unreadable) {
      throw Status.INTERNAL.withDescription("the node's response cannot be read").withCause(unreadable).asRuntimeException();
    }
  }

  /** A stream that has not begun yet. */
  public interface Relay {

    /** Calls the node. The result completes when the stream has ended, for whatever reason. */
    CompletableFuture<Void> start();
  }

  /**
   * Prepares to relay what the node's handler writes to a reader; the node sends only as fast as the reader takes it. Call this
   * before the reader's gRPC method returns.
   *
   * @param explain turns a failure into the status that the reader gets
   */
  public Relay stream(OpenConnection request, ServerCallStreamObserver<ImageBytes> reader, UnaryOperator<Status> explain) {
    ServerCallEnd<ImageBytes> end = new ServerCallEnd<>(reader);
    // The context reports a cancellation. Without a handler, gRPC would also throw at the next message.
    reader.setOnCancelHandler(() -> { });
    Call call = new Call(request, (message, next) -> {
      if (message.hasOutput()) {
        end.send(ImageBytes.newBuilder().setData(message.getOutput()).build(), next);
      } else {
        next.run();
      }
    });
    return () -> call.start().thenAccept(status -> end.end(status.isOk() ? status : explain.apply(status)));
  }

  /**
   * Runs a scheduled command in a task (docs/reference/orchestration/nodes-order-and-schedules.md, 21.5). Never fails: the result
   * says why there is no exit code.
   */
  public CompletableFuture<CommandEnd> exec(String taskId, String job, TaskCommand command) {
    CommandOutput output = new CommandOutput();
    return new Call(OpenConnection.newBuilder().setTaskId(taskId).setCaller(SCHEDULE).setPurpose("job " + job)
        .setCommand(command).build(), (message, next) -> {
          output.add(message);
          next.run();
        }).start().thenApply(output::result);
  }

  /** The manager's end of a connection. */
  private final class Call implements Connection.End<FromTask> {

    private final OpenConnection request;
    private final BiConsumer<FromTask, Runnable> receiver;
    private final Context context = Context.current();
    private final CompletableFuture<Status> ended = new CompletableFuture<>();

    Call(OpenConnection request, BiConsumer<FromTask, Runnable> receiver) {
      this.request = request;
      this.receiver = receiver;
    }

    /** Opens on the loop, so that callers who start the next call when one fails do not recurse. */
    CompletableFuture<Status> start() {
      Context.CancellationListener cancel = cancelled -> end(Contexts.statusFromCancelled(cancelled));
      context.addListener(cancel, loop);
      loop.execute(() -> {
        if (!ended.isDone()) {
          requester.open(ToTask.newBuilder().setOpen(request).build(), this, Optional.empty(), Optional.empty())
              .ifPresent(id -> ended.thenAccept(status -> connections.end(id, status)));
        }
      });
      return ended.whenComplete((_, _) -> context.removeListener(cancel));
    }

    @Override
    public void send(FromTask message, Runnable next) {
      receiver.accept(message, next);
    }

    /** This may run in the context of the node's call, which is about to be cancelled: follow-up calls must not inherit it. */
    @Override
    public void end(Status status) {
      context.run(() -> ended.complete(status));
    }
  }

  /** Keeps the exit code of a command and the tail of its output. Thread-safe. */
  private static final class CommandOutput {

    private static final int MAX_TAIL_BYTES = 1024;

    private final CommandEnd.Builder end = CommandEnd.newBuilder();
    private ByteString tail = ByteString.EMPTY;

    synchronized void add(FromTask message) {
      if (message.hasExitCode()) {
        end.setExitCode(message.getExitCode());
      }
      ByteString all = tail.concat(message.getOutput()).concat(message.getErrorOutput());
      tail = all.substring(Math.max(0, all.size() - MAX_TAIL_BYTES));
    }

    synchronized CommandEnd result(Status status) {
      if (!end.hasExitCode()) {
        String error = status.isOk() ? "the task stopped before the command finished"
            : Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
        end.setError(error.substring(0, Math.min(error.length(), MAX_TAIL_BYTES)));
      }
      if (end.hasError() || end.getExitCode() != 0) {
        end.setOutput(tail.toStringUtf8());
      }
      return end.build();
    }
  }
}
