package io.swarmd.agent.process;

import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.system.PseudoTerminal;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * An additional command in a task, in its own session. When its connection closes, it receives SIGHUP, as when a terminal hangs
 * up.
 */
final class ProcessCommand implements TaskConnection {

  private static final int CHUNK_BYTES = 32 << 10;
  private static final long POLL_MILLIS = 5;
  private static final int GRACE_SECONDS = 10;
  private static final File DEV_NULL = new File("/dev/null");

  private final Process process;
  private final Optional<PseudoTerminal> terminal;
  private final List<Path> scripts;
  private final boolean isEndedWithTask;

  private ProcessCommand(Process process, Optional<PseudoTerminal> terminal, List<Path> scripts, boolean isEndedWithTask) {
    this.process = process;
    this.terminal = terminal;
    this.scripts = scripts;
    this.isEndedWithTask = isEndedWithTask;
  }

  /**
   * Starts the command.
   *
   * @param scripts the first one starts the command; all are deleted when the connection closes
   * @param isEndedWithTask whether processes that the command leaves behind end with the task, and so may keep running
   */
  static ProcessCommand start(List<Path> scripts, Optional<PseudoTerminal> terminal, boolean reads, boolean isEndedWithTask)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder("setsid", "sh", scripts.getFirst().toString()).directory(new File("/"));
    builder.environment().clear();
    builder.environment().put("PATH", Programs.DEFAULT_PATH);
    if (terminal.isPresent()) {
      builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(ProcessBuilder.Redirect.DISCARD);
    }
    if (terminal.isPresent() || !reads) {
      builder.redirectInput(DEV_NULL);
    }
    return new ProcessCommand(builder.start(), terminal, scripts, isEndedWithTask);
  }

  @Override
  public void write(byte[] bytes) throws IOException {
    if (terminal.isPresent()) {
      terminal.get().write(bytes);
    } else {
      process.getOutputStream().write(bytes);
      process.getOutputStream().flush();
    }
  }

  /** Does nothing on a terminal, whose input does not end. */
  @Override
  public void endInput() throws IOException {
    if (terminal.isEmpty()) {
      process.getOutputStream().close();
    }
  }

  @Override
  public void resize(int rows, int columns) throws IOException {
    if (terminal.isPresent()) {
      terminal.get().resize(rows, columns);
    }
  }

  @Override
  public OptionalInt listen(Listener listener) throws IOException, InterruptedException {
    if (terminal.isPresent()) {
      copyScreen(terminal.get(), listener);
    } else {
      OutputPump output = OutputPump.start(process.getInputStream(), listener::output);
      OutputPump errors = OutputPump.start(process.getErrorStream(), listener::errorOutput);
      process.waitFor();
      ProcessStopper.waitUntil(() -> output.isDrained() && errors.isDrained(), POLL_MILLIS);
    }
    return OptionalInt.of(process.waitFor());
  }

  private void copyScreen(PseudoTerminal screen, Listener listener) throws IOException {
    byte[] part = new byte[CHUNK_BYTES];
    boolean more = true;
    while (more) {
      // Checked before the read: after the command's end, all its output can be read.
      boolean isAlive = process.isAlive();
      int length = screen.read(part);
      if (length > 0) {
        listener.output(part, length);
      }
      more = isAlive || length > 0;
    }
  }

  @Override
  public void close() {
    terminal.ifPresent(PseudoTerminal::close);
    if (process.isAlive()) {
      Signals.sendToGroup(process.pid(), Signals.HANGUP);
      CompletableFuture.delayedExecutor(GRACE_SECONDS, TimeUnit.SECONDS).execute(this::kill);
    } else if (!isEndedWithTask) {
      Signals.sendToGroup(process.pid(), Signals.KILL);
    }
    for (Path script : scripts) {
      try {
        Files.deleteIfExists(script);
      } catch (IOException left) {
        // The script is deleted with the task's directory.
      }
    }
  }

  @Override
  public void kill() {
    if (process.isAlive()) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      Signals.sendToGroup(process.pid(), Signals.KILL);
    }
  }

  /**
   * Copies one output stream of a command, on its own thread. A process that the command left behind may keep the stream open, so
   * after the command has ended, one second without output counts as the end.
   */
  private static final class OutputPump {

    private static final int CHUNK_BYTES = 32 << 10;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Receives the output; blocks until it can take more. */
    interface Sink {
      void take(byte[] bytes, int length) throws IOException;
    }

    private final InputStream stream;
    private final Sink sink;
    private volatile boolean ended;
    private volatile boolean isReading;
    private volatile long sinceNanos = System.nanoTime();

    private OutputPump(InputStream stream, Sink sink) {
      this.stream = stream;
      this.sink = sink;
    }

    static OutputPump start(InputStream stream, Sink sink) {
      OutputPump pump = new OutputPump(stream, sink);
      Thread.ofPlatform().name("task-output").daemon().start(pump::run);
      return pump;
    }

    private void run() {
      byte[] part = new byte[CHUNK_BYTES];
      try (stream) {
        for (int length = read(part); length >= 0; length = read(part)) {
          sink.take(part, length);
        }
      } catch (IOException broken) {
        // The receiver is gone or the stream is broken.
      }
      ended = true;
    }

    private int read(byte[] part) throws IOException {
      sinceNanos = System.nanoTime();
      isReading = true;
      try {
        return stream.read(part);
      } finally {
        isReading = false;
      }
    }

    /** Whether all output was copied. Call this only after the command has ended. */
    boolean isDrained() {
      return ended || isReading && System.nanoTime() - sinceNanos > IDLE_NANOS;
    }
  }
}
