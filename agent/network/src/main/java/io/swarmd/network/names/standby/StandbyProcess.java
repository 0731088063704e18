package io.swarmd.network.names.standby;

import io.swarmd.agent.system.Descriptors;
import io.swarmd.agent.system.NativeProcesses;
import io.swarmd.agent.system.SystemCalls;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daemon's side of the standby process. While it is a shell (wait.sh), copies of the DNS sockets wait unread in a Unix
 * socket, the mailbox. So they outlive the daemon, together with their queries. No method waits for the process.
 */
public final class StandbyProcess {

  private static final Logger log = LoggerFactory.getLogger(StandbyProcess.class);

  /** The descriptor of the mailbox in the process. */
  public static final int MAILBOX = 3;

  private static final int MAX_LINE_BYTES = 4_096;

  private final ProcessHandle process;
  private final int control;
  private final Descriptors.Pair mailbox;
  private final int poll;
  private final CompletableFuture<Void> serving = new CompletableFuture<>();
  private final CompletableFuture<Void> exited = new CompletableFuture<>();
  private volatile boolean responded = true;
  private int messages;
  private boolean closed;

  private StandbyProcess(ProcessHandle process, int control, Descriptors.Pair mailbox, int poll) {
    this.process = process;
    this.control = control;
    this.mailbox = mailbox;
    this.poll = poll;
  }

  /** Returns why this machine cannot run the standby, or empty if it can. */
  public static Optional<String> probe() {
    try {
      var _ = StandbyCommand.arguments();
      return Optional.empty();
    } catch (IOException unsupported) {
      return Optional.of(unsupported.getMessage());
    }
  }

  /** @param awaitReading returns as soon as the daemon reads queries */
  static StandbyProcess start(Runnable awaitReading) throws IOException {
    List<Integer> unused = new ArrayList<>();
    try {
      Descriptors.Pair control = Descriptors.socketPair();
      unused.addAll(List.of(control.near(), control.far()));
      Descriptors.Pair mailbox = Descriptors.socketPair();
      unused.addAll(List.of(mailbox.near(), mailbox.far()));
      int poll = Descriptors.newPoll();
      unused.add(poll);
      ProcessHandle process = NativeProcesses.spawn(StandbyCommand.arguments(), StandbyCommand.environment(),
          List.of(control.far(), control.far(), control.far(), mailbox.far(), poll));
      unused.retainAll(List.of(control.far()));
      StandbyProcess started = new StandbyProcess(process, control.near(), mailbox, poll);
      Thread.ofPlatform().name("names-standby-output").daemon().start(() -> started.readOutput(awaitReading));
      return started;
    } finally {
      unused.forEach(SystemCalls::close);
    }
  }

  /** The shell writes each line at once. */
  private void readOutput(Runnable awaitReading) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(MAX_LINE_BYTES);
      for (int read = SystemCalls.receive(control, buffer); read > 0; read = SystemCalls.receive(control, buffer)) {
        new String(buffer.asSlice(0, read).toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8).lines()
            .forEach(line -> handle(line, awaitReading));
      }
    }
    close();
    SystemCalls.close(control);
    NativeProcesses.reap(process);
    exited.complete(null);
  }

  private void handle(String line, Runnable awaitReading) {
    switch (line) {
      case "ping" -> {
        awaitReading.run();
        tell("!");
      }
      case "waiting" -> responded = true;
      case "serving" -> serving.complete(null);
      default -> log.warn("the standby DNS server reports: {}", line);
    }
  }

  private synchronized void tell(String command) {
    try {
      if (!closed) {
        Descriptors.send(control, command.getBytes(StandardCharsets.UTF_8), List.of());
      }
    } catch (IOException broken) {
      log.debug("cannot reach the standby DNS server: {}", broken.getMessage());
      kill();
    }
  }

  /** Replaces the content of the mailbox. The old one is removed last, so a crash at any point leaves a complete one. */
  synchronized void deposit(Handover handover, List<Integer> sockets) throws IOException {
    if (closed) {
      return;
    }
    for (int socket : sockets) {
      Descriptors.addToPoll(poll, socket);
    }
    int outdated = messages;
    int file = Descriptors.inMemory(handover.toBytes());
    try {
      List<Integer> all = Stream.concat(sockets.stream(), Stream.of(file)).toList();
      for (int first = 0; first < all.size(); first += Descriptors.MAX_PER_MESSAGE) {
        int end = Math.min(all.size(), first + Descriptors.MAX_PER_MESSAGE);
        Descriptors.send(mailbox.near(), new byte[1], all.subList(first, end));
        messages++;
      }
    } finally {
      SystemCalls.close(file);
    }
    for (int i = 0; i < outdated; i++) {
      Descriptors.receive(mailbox.far()).forEach(SystemCalls::close);
      messages--;
    }
  }

  /** Asks the shell for a sign of life; see {@link #hasResponded}. */
  void ping() {
    responded = false;
    tell("?");
  }

  /** For a minute, the shell waits longer for the daemon. On an overloaded machine, each needless JVM would slow it further. */
  void extendTimeout() {
    tell("+");
  }

  boolean hasResponded() {
    return responded;
  }

  void onServing(Runnable action) {
    var _ = serving.thenRun(action);
  }

  void onExit(Runnable action) {
    var _ = exited.thenRun(action);
  }

  /** Leaves the queries in these namespaces to the process. It exits when its last task has ended or has a new daemon. */
  void disconnect(List<Path> namespaces) {
    tell(namespaces.stream().map(Path::toString).collect(Collectors.joining("\t", ".", "\n")));
    close();
  }

  /** The server first answers the queries that it has read. */
  void stop() {
    process.destroy();
    close();
  }

  void kill() {
    process.destroyForcibly();
  }

  private synchronized void close() {
    if (!closed) {
      closed = true;
      IntStream.of(mailbox.near(), mailbox.far(), poll).forEach(SystemCalls::close);
    }
  }
}
