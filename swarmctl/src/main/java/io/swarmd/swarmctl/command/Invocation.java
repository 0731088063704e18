package io.swarmd.swarmctl.command;

import com.google.common.base.Suppliers;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.CAGrpc;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.HealthGrpc;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.LogsGrpc;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AuditGrpc;
import io.swarmd.api.v1.BackupGrpc;
import io.swarmd.api.v1.BackupTargetsGrpc;
import io.swarmd.api.v1.CapacityGrpc;
import io.swarmd.api.v1.EvacuationsGrpc;
import io.swarmd.api.v1.HistoryGrpc;
import io.swarmd.api.v1.ImagesGrpc;
import io.swarmd.api.v1.LocalVolumesGrpc;
import io.swarmd.api.v1.ManagerNodeGrpc;
import io.swarmd.api.v1.PlansGrpc;
import io.swarmd.api.v1.ProblemsGrpc;
import io.swarmd.api.v1.RoutesGrpc;
import io.swarmd.api.v1.StackBackupsGrpc;
import io.swarmd.api.v1.StackMountsGrpc;
import io.swarmd.api.v1.StacksGrpc;
import io.swarmd.api.v1.StatusesGrpc;
import io.swarmd.api.v1.SwarmBackupsGrpc;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.UsageGrpc;
import io.swarmd.api.v1.VolumeBackupsGrpc;
import io.swarmd.api.v1.VolumeHomesGrpc;
import io.swarmd.api.v1.WaitingGrpc;
import io.swarmd.http.Executables;
import io.swarmd.model.text.CommaSeparated;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.Durations;
import io.swarmd.swarmctl.connection.Destination;
import io.swarmd.swarmctl.connection.DockerHost;
import io.swarmd.swarmctl.connection.GatewayChannel;
import io.swarmd.swarmctl.connection.ThisMachine;
import io.swarmd.swarmctl.text.Moments;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import sun.misc.Signal;

/**
 * A command with its flags and arguments, and access to managers and the terminal. Only flags on the command line have an effect.
 */
public final class Invocation {

  private final CommandContext session;
  private final String socket;
  private final boolean resolveNames;
  private final Map<String, List<String>> given;
  private final List<String> arguments;
  private final Supplier<Boolean> isOnManager = Suppliers.memoize(() -> ThisMachine.runs(connect(), usesUnixSocket()))::get;
  private ControlGrpc.ControlBlockingStub control;
  private LogsGrpc.LogsStub logs;
  private TaskConnectionsGrpc.TaskConnectionsBlockingV2Stub connections;

  Invocation(CommandContext session, String socket, boolean resolveNames, Map<String, List<String>> given,
      List<String> arguments) {
    this.session = session;
    this.socket = socket;
    this.resolveNames = resolveNames;
    this.given = given;
    this.arguments = arguments;
  }

  /** Returns the same command for the manager at another socket. */
  public Invocation at(String otherSocket) {
    return new Invocation(session, otherSocket, resolveNames, given, arguments);
  }

  /** The manager that the command goes to, as {@code Destination} takes it. */
  public String address() {
    return socket;
  }

  /** For code that creates its own clients. */
  public Channel channel() {
    return connect();
  }

  private Channel connect() {
    return session.connect().apply(socket);
  }

  public boolean usesUnixSocket() {
    return dockerHost().map(DockerHost::isUnix).orElse(true);
  }

  /** The Docker API that the command goes to; empty for a control socket. */
  public Optional<DockerHost> dockerHost() {
    return Destination.api(socket, environment());
  }

  /** The connection to that API. */
  public Optional<GatewayChannel> gateway() {
    return session.connect().apply(socket) instanceof GatewayChannel gateway ? Optional.of(gateway) : Optional.empty();
  }

  /** Starts the ssh or TLS handshake in the background, for a command that has other work to do before its first call. */
  public void connectEarly() {
    if (dockerHost().isPresent()) {
      connect();
    }
  }

  /** Whether the manager runs on this machine. The first use makes a call. Thread-safe. */
  public boolean isOnManager() {
    return isOnManager.get();
  }

  public ManagerNodeGrpc.ManagerNodeBlockingV2Stub managerNode() {
    return ManagerNodeGrpc.newBlockingV2Stub(connect());
  }

  /** Returns the client of the Control service; connects on first use. */
  public ControlGrpc.ControlBlockingStub control() {
    if (control == null) {
      control = ControlGrpc.newBlockingStub(connect()).withMaxInboundMessageSize(Integer.MAX_VALUE);
    }
    return control;
  }

  public List<Node> listNodes() {
    return control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
  }

  public List<Task> listTasks(ListTasksRequest.Filters.Builder filters) {
    return control().listTasks(ListTasksRequest.newBuilder().setFilters(filters).build()).getTasksList();
  }

  public List<Task> tasksOf(String serviceId) {
    return listTasks(ListTasksRequest.Filters.newBuilder().addServiceIds(serviceId));
  }

  /** Explains why tasks are pending; only managers of swarmd have this service. */
  public WaitingGrpc.WaitingBlockingStub waiting() {
    return WaitingGrpc.newBlockingStub(connect());
  }

  /** Returns free resources of nodes; only managers of swarmd have this service. */
  public CapacityGrpc.CapacityBlockingStub capacity() {
    return CapacityGrpc.newBlockingStub(connect()).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  /** Returns what tasks use; only managers of swarmd have this service. */
  public UsageGrpc.UsageBlockingStub usage() {
    return UsageGrpc.newBlockingStub(connect()).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  /** The access policy; only managers of swarmd have this service. */
  public AccessGrpc.AccessBlockingStub access() {
    return AccessGrpc.newBlockingStub(connect());
  }

  /** Reads the audit log; only managers of swarmd have this service. */
  public HistoryGrpc.HistoryBlockingStub history() {
    return HistoryGrpc.newBlockingStub(connect());
  }

  public AuditGrpc.AuditBlockingStub audit() {
    return AuditGrpc.newBlockingStub(connect()).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  /** Creates backups; only managers of swarmd have this service. */
  public BackupGrpc.BackupBlockingStub backup() {
    return BackupGrpc.newBlockingStub(connect()).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  /** The backups that managers make by themselves. */
  public StackBackupsGrpc.StackBackupsBlockingStub stackBackups() {
    return StackBackupsGrpc.newBlockingStub(connect());
  }

  public SwarmBackupsGrpc.SwarmBackupsBlockingStub swarmBackups() {
    return SwarmBackupsGrpc.newBlockingStub(connect());
  }

  /** Images of all nodes; only managers of swarmd have this service. */
  public ImagesGrpc.ImagesBlockingStub images() {
    return ImagesGrpc.newBlockingStub(connect()).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  /** Lists the volumes of all nodes. */
  public LocalVolumesGrpc.LocalVolumesBlockingStub localVolumes() {
    return LocalVolumesGrpc.newBlockingStub(connect()).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  /** Changes the homes of volumes. */
  public VolumeHomesGrpc.VolumeHomesBlockingStub volumeHomes() {
    return VolumeHomesGrpc.newBlockingStub(connect());
  }

  public StacksGrpc.StacksBlockingStub stacks() {
    return StacksGrpc.newBlockingStub(connect());
  }

  public EvacuationsGrpc.EvacuationsBlockingStub evacuations() {
    return EvacuationsGrpc.newBlockingStub(connect());
  }

  public PlansGrpc.PlansBlockingStub plans() {
    return PlansGrpc.newBlockingStub(connect());
  }

  public StackMountsGrpc.StackMountsBlockingStub stackMounts() {
    return StackMountsGrpc.newBlockingStub(connect());
  }

  public VolumeBackupsGrpc.VolumeBackupsBlockingStub volumeBackups() {
    return VolumeBackupsGrpc.newBlockingStub(connect());
  }

  public BackupTargetsGrpc.BackupTargetsBlockingStub backupTargets() {
    return BackupTargetsGrpc.newBlockingStub(connect());
  }

  public RoutesGrpc.RoutesBlockingStub routes() {
    return RoutesGrpc.newBlockingStub(connect());
  }

  public StatusesGrpc.StatusesBlockingStub statuses() {
    return StatusesGrpc.newBlockingStub(connect()).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  public ProblemsGrpc.ProblemsBlockingStub problems() {
    return ProblemsGrpc.newBlockingStub(connect());
  }

  /** Opens connections to tasks; only managers of swarmd have this service. Connects on first use. Thread-safe. */
  public synchronized TaskConnectionsGrpc.TaskConnectionsBlockingV2Stub connections() {
    if (connections == null) {
      connections = TaskConnectionsGrpc.newBlockingV2Stub(connect());
    }
    return connections;
  }

  /** Streams logs of tasks; connects on first use. */
  public LogsGrpc.LogsStub logs() {
    if (logs == null) {
      logs = LogsGrpc.newStub(connect()).withMaxInboundMessageSize(Integer.MAX_VALUE);
    }
    return logs;
  }

  /** Streams changes of the cluster. */
  public WatchGrpc.WatchBlockingStub watch() {
    return WatchGrpc.newBlockingStub(connect()).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  public HealthGrpc.HealthBlockingStub health() {
    return HealthGrpc.newBlockingStub(connect());
  }

  public CAGrpc.CABlockingStub authority() {
    return CAGrpc.newBlockingStub(connect());
  }

  /** Returns standard input. */
  public InputStream input() {
    return session.in();
  }

  /** Gives null for a variable that is not set. */
  public Function<String, String> environment() {
    return session.environment();
  }

  /** Returns an environment variable. */
  public Optional<String> variable(String name) {
    return Optional.ofNullable(session.environment().apply(name));
  }

  /** Asks whether to continue. Returns the first character of the answer, or -1 if there is no input. */
  private int ask(String warning) {
    err().print(warning + " Continue? [y/N] ");
    err().flush();
    try {
      int answer = input().read();
      // The next question must not read the rest of this line.
      int rest = answer;
      while (rest != '\n' && input().available() > 0) {
        rest = input().read();
      }
      return answer;
    } catch (IOException silence) {
      return -1;
    }
  }

  /** Fails with the message unless the user confirms the warning or has set the flag. */
  public void confirm(Flag skipPrompt, String warning, String abortMessage) {
    if (on(skipPrompt.name())) {
      return;
    }
    int answer = ask(warning);
    if (answer != 'y' && answer != 'Y') {
      String hint = answer < 0 ? ": without a terminal, confirm with " + skipPrompt.name() : "";
      throw new CommandException(abortMessage + hint);
    }
  }

  public PrintStream out() {
    return session.out();
  }

  /** Prints a line with its colours. The caller has to escape control characters in texts of others. */
  public void printAsIs(String line) {
    session.out().writeBytes((line + System.lineSeparator()).getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the output of a template: unchanged for programs, with escaped control characters for a terminal. */
  public String expanded(String text) {
    return Terminal.isAt(Terminal.OUTPUT) ? VisibleText.message(text) : text;
  }

  public PrintStream err() {
    return session.err();
  }

  public void warn(List<String> warnings) {
    warnings.forEach(warning -> err().println("Warning: " + warning));
  }

  /** Whether standard input is a terminal. */
  public boolean typesOnTerminal() {
    return Terminal.isAt(Terminal.INPUT);
  }

  /** Runs an action on each change of the terminal's size, on a thread of the system. */
  public void onResize(Runnable action) {
    Terminal.onResize(action);
  }

  /** Whether standard error is a terminal that can overwrite lines. */
  public boolean drawsErrors() {
    return Terminal.shows(Terminal.ERRORS, session.environment().apply("TERM"));
  }

  /** Whether standard output is a terminal that can overwrite lines. */
  public boolean drawsOutput() {
    return Terminal.shows(Terminal.OUTPUT, session.environment().apply("TERM"));
  }

  /** Empty unless standard output is a terminal. What scripts read through a pipe never changes. */
  public OptionalInt terminalWidth() {
    return session.terminalWidth().get();
  }

  public boolean writesToTerminal() {
    return terminalWidth().isPresent();
  }

  /** Whether states are coloured: on a terminal unless NO_COLOR is set, elsewhere if CLICOLOR_FORCE is set. */
  public boolean colors() {
    return !isSet("NO_COLOR") && (isSet("CLICOLOR_FORCE") || drawsOutput());
  }

  private boolean isSet(String variable) {
    String value = session.environment().apply(variable);
    return value != null && !value.isEmpty();
  }

  public Instant now() {
    return session.now().get();
  }

  /** Returns the time of a monotonic clock. */
  public long nanos() {
    return session.nanos().getAsLong();
  }

  /** Starts a timeout with the flag's value; without the flag there is none. */
  public Deadline deadline(String flag) {
    long began = session.nanos().getAsLong();
    return () -> given(flag) && session.nanos().getAsLong() - began > span(flag).toNanos();
  }

  /** Sleeps; an interrupt ends the command. */
  public void sleep(Duration span) {
    try {
      session.pause().sleep(span);
    } catch (InterruptedException interrupted) {
      throw CommandException.interrupted();
    }
  }

  /** Whether to show names instead of ids. */
  public boolean resolveNames() {
    return resolveNames;
  }

  public List<String> arguments() {
    return arguments;
  }

  /** Returns the arguments before {@code --}; none if the line has no such word. */
  public List<String> argumentsBeforeDashes() {
    return arguments.subList(0, given("--") ? (int) number("--") : 0);
  }

  /** Returns the only argument. */
  public String argument() {
    return arguments.getFirst();
  }

  /** Runs the work for each argument, also after one fails; then the command fails at the end. */
  public void forEachArgument(Consumer<String> work) {
    Attempts.each(arguments, work, err());
  }

  public boolean given(String flag) {
    return given.containsKey(flag);
  }

  /** Returns the last value of a flag; empty when there is none. */
  public String text(String flag) {
    return given(flag) ? given.get(flag).getLast() : "";
  }

  /** Returns all values of a list. */
  public List<String> list(String flag) {
    return given.getOrDefault(flag, List.of()).stream().flatMap(text -> CommaSeparated.parse(text).stream()).toList();
  }

  /** Returns the values of a flag that can be repeated but is no list. */
  public List<String> each(String flag) {
    return given.getOrDefault(flag, List.of());
  }

  public boolean on(String flag) {
    return Boolean.parseBoolean(text(flag));
  }

  /** Returns a number; the parser has checked it. */
  public long number(String flag) {
    return text(flag).startsWith("-") ? Long.parseLong(text(flag)) : Long.parseUnsignedLong(text(flag));
  }

  /** Returns a duration; the parser has checked it. */
  public Duration span(String flag) {
    return Durations.parse(text(flag)).orElseThrow();
  }

  /** Whether the output is JSON. */
  public boolean json() {
    return text(Output.FORMAT.name()).equals("json");
  }

  /** Access to the terminal. */
  static final class Terminal {

    /** The file descriptors of standard input, output and error. */
    static final int INPUT = 0;
    static final int OUTPUT = 1;
    static final int ERRORS = 2;
    private static final Map<Integer, Boolean> KNOWN = new ConcurrentHashMap<>();

    private Terminal() {}

    /**
     * Whether a stream is a terminal that can overwrite lines. Java reports only whether all streams are terminals, so the system
     * is asked; without an answer the result is false.
     *
     * @param kind the variable {@code TERM}, null when it is not set
     */
    static boolean shows(int stream, String kind) {
      return kind != null && !kind.equals("dumb") && isAt(stream);
    }

    /** Runs an action on each change of the size. */
    static void onResize(Runnable action) {
      if (Executables.IS_WINDOWS) {
        WindowsConsole.onResize(WindowsConsole.size(), action);
      } else {
        Signal.handle(new Signal("WINCH"), signal -> action.run());
      }
    }

    /** Whether a stream is a terminal. */
    static boolean isAt(int stream) {
      return KNOWN.computeIfAbsent(stream, Executables.IS_WINDOWS ? WindowsConsole::isAt : Terminal::isAtUnix);
    }

    private static boolean isAtUnix(int stream) {
      try {
        String device = Files.readSymbolicLink(Path.of("/proc/self/fd/" + stream)).toString();
        return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty") || device.equals("/dev/console");
      } catch (IOException | UnsupportedOperationException noProc) {
        return askShell(stream);
      }
    }

    /** Slower, but also works on macOS. */
    private static boolean askShell(int stream) {
      try {
        return new ProcessBuilder("/bin/sh", "-c", "test -t " + stream).inheritIO().start().onExit().join().exitValue() == 0;
      } catch (IOException unknown) {
        return false;
      }
    }
  }

  /** Runs the same work for several objects, also after one fails. */
  private static final class Attempts {

    private Attempts() {}

    /** Prints each error when it happens, and throws the last one at the end. */
    static void each(List<String> arguments, Consumer<String> work, PrintStream err) {
      Optional<RuntimeException> last = Optional.empty();
      for (int next = 0; next < arguments.size() && !last.map(Attempts::isUnreachable).orElse(false); next++) {
        Optional<RuntimeException> failure = attempt(arguments.get(next), work);
        if (failure.isPresent()) {
          last.ifPresent(earlier -> err.println("Error: " + reason(earlier)));
          last = failure;
        }
      }
      last.ifPresent(failure -> {
        throw arguments.size() == 1 ? failure : new CommandException(reason(failure));
      });
    }

    private static Optional<RuntimeException> attempt(String argument, Consumer<String> work) {
      try {
        work.accept(argument);
        return Optional.empty();
      } catch (UsageException | CommandException | StatusRuntimeException failure) {
        return Optional.of(failure);
      }
    }

    /** Whether no manager answers, so that trying the other objects is pointless. */
    private static boolean isUnreachable(RuntimeException failure) {
      return failure instanceof StatusRuntimeException refused
          && refused.getStatus().getCode() == Status.Code.UNAVAILABLE;
    }

    private static String reason(RuntimeException failure) {
      return failure instanceof StatusRuntimeException refused ? FailureReason.of(refused.getStatus()) : failure.getMessage();
    }
  }

  /** Reads a flag such as {@code --since}; empty if it has no value. */
  public Optional<Instant> moment(Flag flag) {
    return Optional.of(text(flag.name())).filter(text -> !text.isEmpty()).map(text -> Moments.parse(text, now()).orElseThrow(
        () -> flag.refusal(text, "must be a time like 2026-11-21T03:12:00Z, seconds since 1970, or a duration like 42m or 7d")));
  }
}
