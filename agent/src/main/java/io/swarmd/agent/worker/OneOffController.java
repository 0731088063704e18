package io.swarmd.agent.worker;

import io.swarmd.agent.access.TaskAccess;
import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.exec.ForwardingController;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskLogs;
import io.swarmd.api.v1.EngineCall;
import io.swarmd.api.v1.NetworkProbe;
import io.swarmd.api.v1.NetworkProbeResult;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.FailureCause;
import io.swarmd.loop.Timer;
import io.swarmd.model.oneoff.OneOff;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Ties the task of a one-off command to its client (docs/reference/dispatch/connections.md, 12.9). The task starts when a
 * connection requests an empty command, and ends with that connection: not later, so that nothing is left behind, and not
 * earlier, so that a slow client gets all output. The client handles the exit code, so the task completes regardless of it.
 */
final class OneOffController extends ForwardingController {

  private final EventLoop loop;
  private final AtomicBoolean hasClient = new AtomicBoolean();
  private final CompletableFuture<Void> clientConnected = new CompletableFuture<>();
  private final CompletableFuture<Void> started;
  private final CompletableFuture<Void> clientDisconnected = new CompletableFuture<>();
  /** Present once the task is ready for its client. */
  private volatile Optional<Timer> connectTimer = Optional.empty();

  OneOffController(TaskController controller, EventLoop loop) {
    super(controller);
    this.loop = loop;
    // Nothing is retried: the client gets each failure at once.
    this.started = clientConnected.thenComposeAsync(_ -> controller.start(), loop).exceptionallyCompose(failure ->
        CompletableFuture.failedFuture(FailureCause.of(failure) instanceof IllegalArgumentException wrong ? wrong
            : new IllegalStateException(StatusRules.text(failure))));
  }

  @Override
  public CompletableFuture<Void> prepare() {
    return controller.prepare();
  }

  @Override
  public CompletableFuture<Void> start() {
    if (connectTimer.isEmpty()) {
      connectTimer =
          Optional.of(loop.schedule(OneOff.CONNECT_TIMEOUT, () -> abort("no client has connected to the one-off command")));
    }
    return started.copy();
  }

  private void abort(String why) {
    connectTimer.ifPresent(Timer::cancel);
    clientConnected.completeExceptionally(new IllegalStateException(why));
  }

  @Override
  public CompletableFuture<Void> awaitEnd() {
    // The client of a task that an earlier agent has started is gone.
    return hasClient.get() ? clientDisconnected.thenComposeAsync(_ -> controller.shutdown(), loop) : controller.shutdown();
  }

  @Override
  public CompletableFuture<Void> shutdown() {
    abort("the task is being stopped");
    return controller.shutdown();
  }

  @Override
  public CompletableFuture<Void> remove() {
    abort("the task is being stopped");
    return controller.remove();
  }

  @Override
  public void close() {
    connectTimer.ifPresent(Timer::cancel);
    controller.close();
  }

  /** The output goes to the client alone. It may be a dump of a database. */
  @Override
  public Optional<TaskLogs> logs() {
    return Optional.empty();
  }

  @Override
  public Optional<TaskAccess> access() {
    return controller.access().map(Access::new);
  }

  private final class Access implements TaskAccess {
    private final TaskAccess task;

    Access(TaskAccess task) {
      this.task = task;
    }

    @Override
    public TaskConnection run(TaskCommand command) throws IOException {
      if (command.getWordsCount() > 0) {
        return task.run(command);
      }
      if (connectTimer.isEmpty() || clientConnected.isDone() || !hasClient.compareAndSet(false, true)) {
        throw new IllegalStateException("the one-off command does not wait for a client");
      }
      try {
        return new Client(task.attach(command, this::start), clientDisconnected);
      } catch (IOException | RuntimeException failure) {
        clientConnected.completeExceptionally(failure);
        clientDisconnected.complete(null);
        throw failure;
      }
    }

    private void start() {
      clientConnected.complete(null);
      try {
        started.join();
      } catch (CompletionException failure) {
        throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
      }
    }

    @Override
    public TaskConnection connect(int port) throws IOException {
      return task.connect(port);
    }

    @Override
    public String engineApi() {
      return task.engineApi();
    }

    @Override
    public TaskConnection call(EngineCall call) throws IOException {
      return task.call(call);
    }

    @Override
    public NetworkProbeResult probe(NetworkProbe probe) throws IOException {
      return task.probe(probe);
    }
  }

  private record Client(TaskConnection command, CompletableFuture<Void> clientDisconnected) implements TaskConnection {

    @Override
    public void write(byte[] bytes) throws IOException {
      command.write(bytes);
    }

    @Override
    public void endInput() throws IOException {
      command.endInput();
    }

    @Override
    public void resize(int rows, int columns) throws IOException {
      command.resize(rows, columns);
    }

    @Override
    public OptionalInt listen(Listener listener) throws IOException, InterruptedException {
      return command.listen(listener);
    }

    @Override
    public void close() {
      try {
        command.close();
      } finally {
        clientDisconnected.complete(null);
      }
    }
  }
}
