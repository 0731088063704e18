package io.swarmd.agent.connection;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.swarmd.agent.access.CommandNotFound;
import io.swarmd.agent.access.ServingCheck;
import io.swarmd.agent.access.TaskAccess;
import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.dispatch.DispatcherConnections;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.worker.TaskWatcher;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ConnectionOpened;
import io.swarmd.api.v1.ConnectionRequest;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.OpenConnection.ToCase;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import io.swarmd.model.access.Share;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves connections to this node's tasks, and the managers' calls to the node. Each has its own threads and its own gRPC call
 * to the manager that asked for it. Once open, it depends neither on the session nor on the leader. Thread-safe.
 */
public final class TaskConnections implements TaskWatcher, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(TaskConnections.class);

  private final DispatcherConnections managers;
  private final Function<ToCase, Optional<CallHandler>> handlers;
  private final Map<String, TaskController> tasks = new ConcurrentHashMap<>();
  /** The id of the task behind each open call. */
  private final Map<ManagerCall, String> openCalls = new ConcurrentHashMap<>();
  private final Shares shares = new Shares();

  /** @param handlers finds the handler for a call to the node; asked for each call */
  public TaskConnections(DispatcherConnections managers, Function<ToCase, Optional<CallHandler>> handlers) {
    this.managers = managers;
    this.handlers = handlers;
  }

  /** Opens a connection; returns at once. */
  public void open(ConnectionRequest request) {
    Thread.ofPlatform().name("to-task").daemon().start(() -> {
      try {
        Channel manager = managers.to(request.getManagerId(), request.getManagerAddress());
        ManagerCall call = new ManagerCall();
        TaskConnectionsGrpc.newStub(manager).carry(call);
        carry(call, request);
      } catch (StatusRuntimeException unreachable) {
        log.warn("manager {} cannot be given a connection to task {}: {}", request.getManagerId(), request.getTaskId(),
            unreachable.getMessage());
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    });
  }

  private void carry(ManagerCall call, ConnectionRequest request) throws InterruptedException {
    TaskTunnel tunnel = new TaskTunnel(call);
    openCalls.put(call, request.getTaskId());
    try {
      call.send(FromTask.newBuilder().setConnectionId(request.getConnectionId()).build());
      Optional<ToTask> first = call.next();
      if (first.isPresent()) {
        serve(first.get().getOpen(), request, tunnel);
      }
    } catch (IOException | RuntimeException rejection) {
      tunnel.refuse(rejection.getMessage());
    } finally {
      call.complete();
      openCalls.remove(call);
    }
  }

  /** Runs until the connection ends. Calls to the node take no share, because the managers limit them. */
  private void serve(OpenConnection wanted, ConnectionRequest request, TaskTunnel tunnel)
      throws IOException, InterruptedException {
    if (request.getTaskId().isEmpty()) {
      tunnel.answer(wanted, handlers.apply(wanted.getToCase()).orElseThrow(TaskConnections::unsupported));
      return;
    }
    String share = request.getShare();
    if (!shares.tryAcquire(share)) {
      throw share.isEmpty() ? new IllegalStateException(
          "the node has " + Shares.MAX_ADMIN_CONNECTIONS + " connections to its tasks open, the maximum: try again later")
          : new IllegalStateException("the connection limit for " + share + " on this node is reached: close some connections");
    }
    try {
      tunnel.connect(wanted, Optional.ofNullable(tasks.get(request.getTaskId())).flatMap(TaskController::access)
          .orElseThrow(() -> new IllegalStateException("this task has no process or container to connect to")));
    } finally {
      shares.giveBack(share);
    }
  }

  private static IllegalStateException unsupported() {
    return new IllegalStateException("this node does not support this kind of connection: upgrade its swarmd");
  }

  @Override
  public void taken(Task task, TaskController controller) {
    tasks.put(task.getId(), controller);
  }

  /** Closes the connections of a removed task. */
  @Override
  public void removed(String taskId) {
    tasks.remove(taskId);
    openCalls.forEach((call, task) -> {
      if (task.equals(taskId)) {
        call.cancel();
      }
    });
  }

  @Override
  public void close() {
    openCalls.keySet().forEach(ManagerCall::cancel);
  }

  /** Counts the open connections by share; that of admins has no name. Thread-safe. */
  static final class Shares {

    static final int MAX_ADMIN_CONNECTIONS = 100;
    /** One team alone gets as many of these as the admins have. */
    private static final int MAX_TEAM_CONNECTIONS = 150;

    private final Map<String, Integer> open = new HashMap<>();

    /** Returns false if the share is used up. */
    synchronized boolean tryAcquire(String share) {
      int held = open.getOrDefault(share, 0);
      int ofTeams = open.values().stream().mapToInt(Integer::intValue).sum() - open.getOrDefault("", 0);
      boolean fits = share.isEmpty() ? held < MAX_ADMIN_CONNECTIONS : Share.allowsMore(held, MAX_TEAM_CONNECTIONS - ofTeams);
      if (fits) {
        open.put(share, held + 1);
      }
      return fits;
    }

    synchronized void giveBack(String share) {
      open.computeIfPresent(share, (_, held) -> held == 1 ? null : held - 1);
    }
  }

  /** Copies data between a manager's call and a task or a handler. Blocks, and starts a second thread for a task. */
  private static final class TaskTunnel implements TaskConnection.Listener {

    /** The exit code that shells use for a command that exists but cannot be run. */
    private static final int NOT_EXECUTED = 126;
    private static final int NOT_FOUND = 127;

    private final ManagerCall manager;

    TaskTunnel(ManagerCall manager) {
      this.manager = manager;
    }

    void connect(OpenConnection wanted, TaskAccess access) throws IOException, InterruptedException {
      try {
        open(wanted, access).ifPresent(this::copyInput);
      } catch (IllegalArgumentException rejection) {
        rejectCommand(rejection);
      }
    }

    void answer(OpenConnection request, CallHandler handler) throws IOException {
      ResponseStream answer = new ResponseStream();
      handler.handle(request, answer);
      if (!answer.opened) {
        // An empty message is a valid response.
        answer.write(new byte[0], 0, 0);
      }
    }

    private final class ResponseStream extends OutputStream {

      private boolean opened;

      @Override
      public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        if (!opened) {
          opened = true;
          sendOpened("");
        }
        manager.send(FromTask.newBuilder().setOutput(ByteString.copyFrom(bytes, offset, length)).build());
      }
    }

    /** Empty if there is nothing more to copy. */
    private Optional<TaskConnection> open(OpenConnection wanted, TaskAccess access) throws IOException, InterruptedException {
      return switch (wanted.getToCase()) {
        case COMMAND -> opened("", access.run(wanted.getCommand()));
        case PORT -> opened("", access.connect(wanted.getPort()));
        case ENGINE -> {
          sendOpened(access.engineApi());
          Optional<ToTask> call = manager.next();
          yield call.isPresent() ? Optional.of(access.call(call.get().getCall())) : Optional.empty();
        }
        case PROBE -> respond(access.probe(wanted.getProbe()).toByteArray());
        case SERVING -> respond(ServingCheck.run(access, wanted.getServing()).toByteArray());
        default -> throw unsupported();
      };
    }

    private Optional<TaskConnection> respond(byte[] result) throws IOException {
      sendOpened("");
      output(result, result.length);
      return Optional.empty();
    }

    private Optional<TaskConnection> opened(String engineApi, TaskConnection connection) throws IOException {
      try {
        sendOpened(engineApi);
        return Optional.of(connection);
      } catch (IOException gone) {
        connection.close();
        throw gone;
      }
    }

    private void sendOpened(String engineApi) throws IOException {
      manager.send(FromTask.newBuilder().setOpened(ConnectionOpened.newBuilder().setEngineApi(engineApi)).build());
    }

    private void copyInput(TaskConnection connection) {
      manager.onEnd(connection::close);
      Thread.ofPlatform().name("from-task").daemon().start(() -> copyOutput(connection));
      try (connection) {
        boolean reads = true;
        for (Optional<ToTask> message = manager.next(); message.isPresent(); message = manager.next()) {
          // A command may stop reading its input and still write output.
          reads = reads && forward(connection, message.get());
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    private static boolean forward(TaskConnection connection, ToTask message) {
      try {
        switch (message.getPartCase()) {
          case DATA -> connection.write(message.getData().toByteArray());
          case END -> connection.endInput();
          case SIZE -> connection.resize(message.getSize().getRows(), message.getSize().getColumns());
          default -> log.debug("ignoring an unknown message from a manager of a later release: {}", message.getPartCase());
        }
        return true;
      } catch (IOException closed) {
        return false;
      }
    }

    private void copyOutput(TaskConnection connection) {
      try {
        OptionalInt exitCode = connection.listen(this);
        if (exitCode.isPresent()) {
          manager.send(FromTask.newBuilder().setExitCode(exitCode.getAsInt()).build());
        }
      } catch (IOException | RuntimeException broken) {
        log.debug("a connection to a task was interrupted: {}", broken.getMessage());
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
      manager.complete();
    }

    @Override
    public void output(byte[] bytes, int length) throws IOException {
      manager.send(FromTask.newBuilder().setOutput(ByteString.copyFrom(bytes, 0, length)).build());
    }

    @Override
    public void errorOutput(byte[] bytes, int length) throws IOException {
      manager.send(FromTask.newBuilder().setErrorOutput(ByteString.copyFrom(bytes, 0, length)).build());
    }

    /** Returns the exit code that a shell on the machine would return. */
    private void rejectCommand(IllegalArgumentException rejection) {
      try {
        sendOpened("");
        manager.send(FromTask.newBuilder().setErrorOutput(ByteString.copyFromUtf8(rejection.getMessage() + "\n")).build());
        manager.send(FromTask.newBuilder()
            .setExitCode(rejection instanceof CommandNotFound ? NOT_FOUND : NOT_EXECUTED).build());
      } catch (IOException gone) {
        log.debug("the manager disconnected before the command was rejected", gone);
      }
    }

    void refuse(String why) {
      try {
        manager.send(FromTask.newBuilder().setRefusal(why == null ? "the node failed to open it" : why).build());
      } catch (IOException gone) {
        log.debug("the manager disconnected before the connection was rejected", gone);
      }
    }
  }
}
