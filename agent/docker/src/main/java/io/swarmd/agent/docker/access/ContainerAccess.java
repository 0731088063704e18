package io.swarmd.agent.docker.access;

import com.github.dockerjava.api.command.ExecCreateCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectExecResponse;
import io.swarmd.agent.access.ListeningSockets;
import io.swarmd.agent.access.SocketConnection;
import io.swarmd.agent.access.TaskAccess;
import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.plugin.EngineNamespaces;
import io.swarmd.agent.system.NetworkNamespace;
import io.swarmd.api.v1.EngineCall;
import io.swarmd.api.v1.EngineHeader;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.http.HttpHead;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Access to a task that runs as a container.
 *
 * @param container returns the container's current state; throws if it does not exist
 */
public record ContainerAccess(Engine engine, Supplier<InspectContainerResponse> container) implements TaskAccess {

  private static final int CHUNK_BYTES = 32 << 10;
  private static final int ERROR_OUTPUT = 2;
  private static final int RESERVED_BYTES = 3;
  /** Sandboxes such as gVisor and Kata have a network stack of their own, whose sockets /proc does not list. */
  private static final Pattern SANDBOXES = Pattern.compile("runsc|gvisor|kata|krun|firecracker");

  @Override
  public TaskConnection attach(TaskCommand command, Runnable start) throws IOException {
    InspectContainerResponse made = container.get();
    String input = Boolean.TRUE.equals(made.getConfig().getStdinOpen()) ? "&stdin=1" : "";
    SocketConnection connection = new SocketConnection(EngineSocket.begin(engine.address(), EngineCall.newBuilder()
        .setMethod("POST").setTarget("/containers/" + made.getId() + "/attach?stream=1&stdout=1&stderr=1" + input)
        .addHeaders(header("Upgrade", "tcp")).addHeaders(header("Content-Length", "0")).build()));
    return hijack(connection, new byte[0], "attach to the container", command, () -> {
      AttachedContainer.start(start);
      return new AttachedContainer(engine, container.get(), connection);
    });
  }

  /**
   * Sends the body of a request that hijacks its connection for a command's streams. Closes the connection on failure.
   *
   * @param action the action, for the error message
   */
  private static TaskConnection hijack(SocketConnection connection, byte[] body, String action, TaskCommand requested,
      Supplier<TaskConnection> command) throws IOException {
    try {
      EngineSocket.write(connection.socket(), ByteBuffer.wrap(body));
      String status = EngineSocket.head(connection.socket()).lines().findFirst().orElse("");
      if (!status.matches("HTTP/1\\.1 (101|200) .*")) {
        throw new IllegalStateException("the Engine failed to " + action + ": " + status);
      }
      TaskConnection begun = command.get();
      if (requested.hasSize()) {
        begun.resize(requested.getSize().getRows(), requested.getSize().getColumns());
      }
      return begun;
    } catch (IOException | RuntimeException failure) {
      connection.close();
      throw failure;
    }
  }

  @Override
  public TaskConnection run(TaskCommand command) throws IOException {
    return ContainerCommand.start(engine, container.get().getId(), command);
  }

  @Override
  public TaskConnection connect(int port) throws IOException {
    if (!engine.isOnThisMachine()) {
      throw new IllegalStateException("the task's node uses a remote Engine, at " + engine.address());
    }
    return new NetworkNamespace(EngineNamespaces.of(container.get())).connection(port);
  }

  @Override
  public Optional<ListeningSockets> listeningSockets() {
    InspectContainerResponse inspected = container.get();
    Optional<ListeningSockets> found = isRunning(inspected) && isVisible(inspected) ? sockets(inspected) : Optional.empty();
    return found.isPresent() || isRunning(container.get()) ? found : Optional.of(ListeningSockets.NONE);
  }

  private static boolean isRunning(InspectContainerResponse inspected) {
    return Boolean.TRUE.equals(inspected.getState().getRunning());
  }

  /** In another PID namespace than the Engine's, the container's pid names another process or none. */
  private boolean isVisible(InspectContainerResponse inspected) {
    try {
      return engine.isOnThisMachine()
          && !SANDBOXES.matcher(Objects.toString(inspected.getHostConfig().getRuntime(), "")).find()
          && Files.readString(Path.of("/proc/" + inspected.getState().getPidLong() + "/cgroup")).contains(inspected.getId());
    } catch (IOException invisible) {
      return false;
    }
  }

  private static Optional<ListeningSockets> sockets(InspectContainerResponse inspected) {
    long pid = inspected.getState().getPidLong();
    String mode = Objects.toString(inspected.getHostConfig().getNetworkMode(), "");
    if (!mode.equals("host") && !mode.startsWith("container:")) {
      return ListeningSockets.ofNamespace(pid);
    }
    Stream<Long> descendants = ProcessHandle.of(pid).stream().flatMap(ProcessHandle::descendants).map(ProcessHandle::pid);
    return ListeningSockets.ofProcesses(pid, Stream.concat(Stream.of(pid), descendants).collect(Collectors.toSet()));
  }

  @Override
  public String engineApi() {
    return engine.ask(client -> client.versionCmd().exec().getApiVersion());
  }

  @Override
  public TaskConnection call(EngineCall call) throws IOException {
    if (!call.getHeadersList().stream().allMatch(ContainerCalls::isValidHeader)) {
      throw new IllegalStateException("a header of the request cannot be passed on");
    }
    String target = ContainerCalls.target(call, container.get().getId(),
        command -> engine.ask(client -> client.inspectExecCmd(command).exec().getContainerID()));
    return new SocketConnection(EngineSocket.begin(engine.address(), call.toBuilder().setTarget(target).build()));
  }

  /** Demultiplexes a framed stdout and stderr stream. */
  static void demultiplex(SocketConnection connection, TaskConnection.Listener listener) throws IOException {
    DataInputStream input = new DataInputStream(Channels.newInputStream(connection.socket()));
    byte[] part = new byte[CHUNK_BYTES];
    for (int stream = input.read(); stream >= 0; stream = input.read()) {
      input.skipNBytes(RESERVED_BYTES);
      long left = Integer.toUnsignedLong(input.readInt());
      while (left > 0) {
        int length = input.read(part, 0, (int) Math.min(left, part.length));
        if (length < 0) {
          return;
        }
        left -= length;
        if (stream == ERROR_OUTPUT) {
          listener.errorOutput(part, length);
        } else {
          listener.output(part, length);
        }
      }
    }
  }

  private static EngineHeader header(String name, String value) {
    return EngineHeader.newBuilder().setName(name).setValue(value).build();
  }

  /**
   * A command in a container, run by the Engine. When the connection closes, the command keeps running, as with
   * {@code docker exec}.
   */
  private record ContainerCommand(Engine engine, String id, boolean terminal,
      SocketConnection connection) implements TaskConnection {

    /** The Engine accepts terminal sizes and knows the exit code only after a short delay, so calls are repeated. */
    private static final int MAX_POLLS = 100;
    private static final int POLL_MILLIS = 20;
    private static final int UNKNOWN_EXIT_CODE = 255;

    static TaskConnection start(Engine engine, String containerId, TaskCommand requested) throws IOException {
      String id = engine.ask(client -> {
        ExecCreateCmd create = client.execCreateCmd(containerId).withAttachStdin(requested.getInput()).withAttachStdout(true)
            .withAttachStderr(true).withTty(requested.getTerminal()).withEnv(requested.getEnvironmentList())
            .withCmd(requested.getWordsList().toArray(String[]::new));
        return (requested.getUser().isEmpty() ? create : create.withUser(requested.getUser()))
            .withWorkingDir(requested.getDirectory().isEmpty() ? null : requested.getDirectory()).exec().getId();
      });
      byte[] body = ("{\"Detach\":false,\"Tty\":" + requested.getTerminal() + "}").getBytes(StandardCharsets.US_ASCII);
      SocketChannel socket = EngineSocket.begin(engine.address(), EngineCall.newBuilder().setMethod("POST")
          .setTarget("/exec/" + id + "/start").addHeaders(header("Upgrade", "tcp"))
          .addHeaders(header("Content-Type", "application/json")).addHeaders(header("Content-Length", "" + body.length)).build());
      SocketConnection connection = new SocketConnection(socket);
      return hijack(connection, body, "start the command", requested,
          () -> new ContainerCommand(engine, id, requested.getTerminal(), connection));
    }

    @Override
    public void write(byte[] bytes) throws IOException {
      connection.write(bytes);
    }

    @Override
    public void endInput() throws IOException {
      connection.endInput();
    }

    @Override
    public void resize(int rows, int columns) {
      for (int look = 0; look < MAX_POLLS; look++) {
        try {
          engine.ask(client -> client.resizeExecCmd(id).withSize(rows, columns).exec());
          return;
        } catch (EngineRefusal tooEarly) {
          if (!inspectExec().isRunning() || !pause()) {
            return;
          }
        }
      }
    }

    private InspectExecResponse inspectExec() {
      return engine.ask(client -> client.inspectExecCmd(id).exec());
    }

    private static boolean pause() {
      try {
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        return true;
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return false;
      }
    }

    /** Engines have no call for this. On this machine the command is a process that belongs to the container's control group. */
    @Override
    public void kill() {
      InspectExecResponse command = inspectExec();
      if (engine.isOnThisMachine() && command.isRunning() && command.getPidLong() != null) {
        long pid = command.getPidLong();
        try {
          if (Files.readString(Path.of("/proc/" + pid + "/cgroup")).contains(command.getContainerID())) {
            ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
          }
        } catch (IOException ended) {
          return;
        }
      }
    }

    @Override
    public OptionalInt listen(Listener listener) throws IOException {
      if (terminal) {
        connection.listen(listener);
      } else {
        demultiplex(connection, listener);
      }
      InspectExecResponse end = inspectExec();
      for (int look = 0; look < MAX_POLLS && end.isRunning() && pause(); look++) {
        end = inspectExec();
      }
      return OptionalInt.of(end.getExitCodeLong() == null ? UNKNOWN_EXIT_CODE : end.getExitCodeLong().intValue());
    }

    @Override
    public void close() {
      connection.close();
    }
  }

  /**
   * Decides which Docker API calls are allowed for the container of a task: those that inspect it or work inside it. The swarm
   * alone starts and stops it (docs/reference/dispatch/connections.md, 12.4).
   */
  static final class ContainerCalls {

    private static final Map<String, Set<String>> CONTAINER_CALLS = Map.of(
        "GET", Set.of("json", "logs", "stats", "top", "changes", "archive", "export"),
        "HEAD", Set.of("archive"),
        "PUT", Set.of("archive"),
        "POST", Set.of("exec", "attach", "resize", "wait"));
    private static final Map<String, Set<String>> EXEC_CALLS =
        Map.of("GET", Set.of("json"), "POST", Set.of("start", "resize"));
    private static final Pattern CONTAINER = Pattern.compile("(/v[0-9.]+)?/containers/[^/?]+/([a-z]+)(\\?[!-~]*)?");
    private static final Pattern COMMAND = Pattern.compile("(?:/v[0-9.]+)?/exec/([0-9a-f]+)/([a-z]+)(?:\\?[!-~]*)?");
    private static final Pattern NAME = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");
    private static final Pattern VALUE = Pattern.compile("[^\\x00-\\x08\\x0a-\\x1f\\x7f]*");

    private ContainerCalls() {}

    /**
     * The path and query of the call, with the id of the task's container.
     *
     * @param owner returns the container of a command that the Engine started
     * @throws IllegalStateException if the call is not allowed
     */
    static String target(EngineCall call, String containerId, Function<String, String> owner) {
      Matcher container = CONTAINER.matcher(call.getTarget());
      if (container.matches() && allows(CONTAINER_CALLS, call, container.group(2))) {
        return text(container.group(1)) + "/containers/" + containerId + "/" + container.group(2) + text(container.group(3));
      }
      Matcher command = COMMAND.matcher(call.getTarget());
      if (command.matches() && allows(EXEC_CALLS, call, command.group(2))
          && owner.apply(command.group(1)).equals(containerId)) {
        return call.getTarget();
      }
      throw new IllegalStateException(
          "this operation is not supported for a task on another node: the swarm starts and stops its tasks");
    }

    private static boolean allows(Map<String, Set<String>> calls, EngineCall call, String action) {
      return calls.getOrDefault(call.getMethod(), Set.of()).contains(action);
    }

    private static String text(String group) {
      return group == null ? "" : group;
    }

    /** Whether a header contains no characters that would break the request. */
    static boolean isValidHeader(EngineHeader header) {
      return NAME.matcher(header.getName()).matches() && VALUE.matcher(header.getValue()).matches();
    }
  }

  /** Makes one Engine call on its own connection, which may be upgraded from HTTP to another protocol. */
  private static final class EngineSocket {

    /** Hop-by-hop headers, which are replaced here. */
    private static final Set<String> HOP_BY_HOP_HEADERS =
        Set.of("host", "connection", "upgrade", "keep-alive", "proxy-connection", "te", "trailer", "expect");
    private static final int MAX_HEAD_BYTES = 64 << 10;

    private EngineSocket() {}

    private static SocketChannel open(String address) throws IOException {
      URI uri = URI.create(address);
      return SocketChannel.open(uri.getScheme().equals("unix") ? UnixDomainSocketAddress.of(uri.getPath())
          : new InetSocketAddress(uri.getHost(), uri.getPort()));
    }

    /** Sends a call without its body. The connection cannot be used for another call afterwards. */
    static SocketChannel begin(String address, EngineCall call) throws IOException {
      boolean leaves = call.getHeadersList().stream().anyMatch(header -> header.getName().equalsIgnoreCase("upgrade"));
      EngineCall.Builder sent = call.toBuilder().clearHeaders().addHeaders(header("Host", "engine"))
          .addHeaders(header("Connection", leaves ? "Upgrade, close" : "close"));
      if (leaves) {
        sent.addHeaders(header("Upgrade", "tcp"));
      }
      call.getHeadersList().stream().filter(header -> !HOP_BY_HOP_HEADERS.contains(header.getName().toLowerCase(Locale.ROOT)))
          .forEach(sent::addHeaders);
      SocketChannel socket = open(address);
      try {
        write(socket, ByteBuffer.wrap(HttpHead.request(sent.build()).encode()));
        return socket;
      } catch (IOException failure) {
        socket.close();
        throw failure;
      }
    }

    static void write(SocketChannel socket, ByteBuffer bytes) throws IOException {
      while (bytes.hasRemaining()) {
        socket.write(bytes);
      }
    }

    /** Reads the status line and the headers, and not one byte more. */
    static String head(SocketChannel socket) throws IOException {
      ByteArrayOutputStream head = new ByteArrayOutputStream();
      ByteBuffer one = ByteBuffer.allocate(1);
      int ends = 0;
      while (ends < 2) {
        if (socket.read(one.clear()) < 0 || head.size() >= MAX_HEAD_BYTES) {
          throw new IOException("no response from the Engine");
        }
        byte next = one.get(0);
        head.write(next);
        ends = next == '\n' ? ends + 1 : next == '\r' ? ends : 0;
      }
      return head.toString(StandardCharsets.ISO_8859_1);
    }
  }
}
