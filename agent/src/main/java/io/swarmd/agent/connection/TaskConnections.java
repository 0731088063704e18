package io.swarmd.agent.connection;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.swarmd.agent.access.CommandNotFound;
import io.swarmd.agent.access.TaskAccess;
import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.dispatch.DispatcherConnections;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.image.OfferedImages;
import io.swarmd.agent.move.OfferedVolumes;
import io.swarmd.agent.worker.TaskWatcher;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ConnectionOpened;
import io.swarmd.api.v1.ConnectionRequest;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.NetworkProbe;
import io.swarmd.api.v1.NetworkProbeResult;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import io.swarmd.api.v1.VolumeCall;
import io.swarmd.csi.ControllerCalls;
import io.swarmd.csi.NodeStorage;
import io.swarmd.model.access.Share;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the connections to this node's tasks. Each connection has its own threads and its own call to the manager that asked for
 * it. Once open, it depends neither on the session nor on the leader. Thread-safe.
 */
public final class TaskConnections implements TaskWatcher, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(TaskConnections.class);

  private final DispatcherConnections managers;
  private final NodeStorage storage;
  private final Supplier<Optional<OfferedImages>> images;
  private final Supplier<Optional<OfferedVolumes>> volumes;
  private final Map<String, TaskController> tasks = new ConcurrentHashMap<>();
  /** The id of the task behind each open call. */
  private final Map<ManagerCall, String> openCalls = new ConcurrentHashMap<>();
  private final Shares shares = new Shares();

  /**
   * @param storage the drivers whose controllers managers may call
   * @param images returns the images that managers may read; called for each connection
   * @param volumes the same for volumes
   */
  public TaskConnections(DispatcherConnections managers, NodeStorage storage, Supplier<Optional<OfferedImages>> images,
      Supplier<Optional<OfferedVolumes>> volumes) {
    this.managers = managers;
    this.storage = storage;
    this.images = images;
    this.volumes = volumes;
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
    boolean isTaken = shares.take(request.getShare());
    openCalls.put(call, request.getTaskId());
    try {
      Optional<TaskAccess> access = isTaken ? Optional.ofNullable(tasks.get(request.getTaskId())).flatMap(TaskController::access)
          : Optional.of(new LimitReached(request.getShare()));
      new TaskTunnel(call, storage, images, volumes).run(request.getConnectionId(), access);
    } finally {
      openCalls.remove(call);
      if (isTaken) {
        shares.giveBack(request.getShare());
      }
    }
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

    static final int OF_ADMINS = 100;
    /** One team alone gets as many of these as the admins have. */
    private static final int OF_TEAMS = 150;

    private final Map<String, Integer> open = new HashMap<>();

    /** Returns false if the share is used up. */
    synchronized boolean take(String share) {
      int held = open.getOrDefault(share, 0);
      int ofTeams = open.values().stream().mapToInt(Integer::intValue).sum() - open.getOrDefault("", 0);
      boolean fits = share.isEmpty() ? held < OF_ADMINS : Share.allowsMore(held, OF_TEAMS - ofTeams);
      if (fits) {
        open.put(share, held + 1);
      }
      return fits;
    }

    synchronized void giveBack(String share) {
      open.computeIfPresent(share, (_, held) -> held == 1 ? null : held - 1);
    }
  }

  /** Refuses connections at the limit. */
  private record LimitReached(String share) implements TaskAccess {

    private IllegalStateException refusal() {
      if (!share.isEmpty()) {
        return new IllegalStateException("the share of " + share + " in this node's connections is used up: close some");
      }
      return new IllegalStateException(
          "the node has " + Shares.OF_ADMINS
              + " connections to its tasks open, the most it takes: try again later");
    }

    @Override
    public TaskConnection run(TaskCommand command) {
      throw refusal();
    }

    @Override
    public TaskConnection connect(int port) {
      throw refusal();
    }

    @Override
    public String engineApi() {
      throw refusal();
    }

    @Override
    public NetworkProbeResult probe(NetworkProbe probe) {
      throw refusal();
    }
  }

  /** Copies data between a manager's call and a task. Runs on a thread that may block, and starts a second one. */
  private static final class TaskTunnel implements TaskConnection.Listener {

    /** The exit code that shells use for a command that exists but cannot be run. */
    private static final int NOT_EXECUTED = 126;
    private static final int NOT_FOUND = 127;

    private final ManagerCall manager;
    private final NodeStorage storage;
    private final Supplier<Optional<OfferedImages>> images;
    private final Supplier<Optional<OfferedVolumes>> volumes;

    TaskTunnel(ManagerCall manager, NodeStorage storage, Supplier<Optional<OfferedImages>> images,
        Supplier<Optional<OfferedVolumes>> volumes) {
      this.manager = manager;
      this.storage = storage;
      this.images = images;
      this.volumes = volumes;
    }

    /**
     * Runs until the connection ends.
     *
     * @param access empty if the task accepts no connections
     */
    void run(String connectionId, Optional<TaskAccess> access) throws InterruptedException {
      try {
        manager.send(FromTask.newBuilder().setConnectionId(connectionId).build());
        Optional<ToTask> first = manager.next();
        if (first.isPresent() && first.get().getOpen().hasDriver()) {
          callDriver(first.get().getOpen().getDriver());
        } else if (first.isPresent() && first.get().getOpen().hasImage()) {
          answerAboutImages(first.get().getOpen().getImage());
        } else if (first.isPresent() && first.get().getOpen().hasVolume()) {
          sendVolume(first.get().getOpen().getVolume());
        } else if (first.isPresent()) {
          open(first.get().getOpen(), access.orElseThrow(
              () -> new IllegalStateException("this task has no process or container to connect to"))).ifPresent(this::copyInput);
        }
      } catch (IllegalArgumentException refusal) {
        refuseCommand(refusal);
      } catch (IOException | RuntimeException refusal) {
        refuse(refusal.getMessage());
      }
      manager.complete();
    }

    /** Needs no task. A failure of the driver is an answer. */
    private void callDriver(DriverCall call) throws IOException {
      sendOpened("");
      DriverAnswer answer = storage.call(call).exceptionally(ControllerCalls::failed).join();
      manager.send(FromTask.newBuilder().setOutput(answer.toByteString()).build());
    }

    /** Needs no task. The connection opens with the first byte, so that a failure before it is a refusal with the reason. */
    private void answerAboutImages(ImageCall call) throws IOException {
      OfferedImages offered = images.get().orElseThrow(() -> new IllegalStateException("this node has no images"));
      Answer answer = new Answer();
      offered.answer(call, answer);
      if (!answer.opened) {
        // An empty message is an answer, too.
        answer.write(new byte[0], 0, 0);
      }
    }

    /** Needs no task. A failure ends the connection with the reason, also after the first byte. */
    private void sendVolume(VolumeCall call) throws IOException {
      volumes.get().orElseThrow(() -> new IllegalStateException("it has no Engine of its own now")).send(call, new Answer());
    }

    private final class Answer extends OutputStream {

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
        case PROBE -> {
          byte[] result = access.probe(wanted.getProbe()).toByteArray();
          sendOpened("");
          output(result, result.length);
          yield Optional.empty();
        }
        case DRIVER, IMAGE, VOLUME, TO_NOT_SET -> throw new IllegalStateException(
            "this node does not support this kind of connection: upgrade its swarmd");
      };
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
          default -> log.debug("a manager of a later release says more than this node knows: {}", message.getPartCase());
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
        log.debug("a connection to a task broke off: {}", broken.getMessage());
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
    private void refuseCommand(IllegalArgumentException refusal) {
      try {
        sendOpened("");
        manager.send(FromTask.newBuilder().setErrorOutput(ByteString.copyFromUtf8(refusal.getMessage() + "\n")).build());
        manager.send(FromTask.newBuilder()
            .setExitCode(refusal instanceof CommandNotFound ? NOT_FOUND : NOT_EXECUTED).build());
      } catch (IOException gone) {
        log.debug("nobody hears that a command is refused", gone);
      }
    }

    private void refuse(String why) {
      try {
        manager.send(FromTask.newBuilder().setRefusal(why == null ? "the node failed to open it" : why).build());
      } catch (IOException gone) {
        log.debug("nobody hears that a connection is refused", gone);
      }
    }
  }
}
