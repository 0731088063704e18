package io.swarmd.agent.docker.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.github.dockerjava.api.command.InspectContainerResponse;
import io.swarmd.agent.access.CommandNotFound;
import io.swarmd.agent.access.SocketConnection;
import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The input and output of a container's own command, from its start to its exit code. */
final class AttachedContainer implements TaskConnection {

  private static final JsonMapper JSON = new JsonMapper();
  private static final Pattern NO_PROGRAM = Pattern.compile("executable file.*not found|exec: .*no such file or directory");
  private static final Pattern NOT_EXECUTABLE = Pattern.compile("exec: .*(permission denied|is a directory)");
  /** Bytes buffered for the client before the command blocks. */
  private static final int READ_AHEAD_BYTES = 256 << 10;
  /** Far more than an Engine and its pipes hold. */
  private static final int READ_AHEAD_AFTER_EXIT_BYTES = 16 << 20;
  private static final int POLL_MILLIS = 100;

  private record Chunk(byte[] bytes, boolean isError) {}

  private final Engine engine;
  private final InspectContainerResponse container;
  private final SocketConnection connection;
  /** An empty element marks the end of output. */
  private final BlockingQueue<Optional<Chunk>> chunks = new LinkedBlockingQueue<>();
  private final Semaphore capacity = new Semaphore(READ_AHEAD_BYTES);
  private volatile boolean closed;
  private volatile boolean broken;

  /** @param container after its start */
  AttachedContainer(Engine engine, InspectContainerResponse container, SocketConnection connection) {
    this.engine = engine;
    this.container = container;
    this.connection = connection;
  }

  /** Starts the container. Engines report an unrunnable command only in the error text. */
  static void start(Runnable start) {
    try {
      start.run();
    } catch (IllegalStateException refused) {
      if (NO_PROGRAM.matcher(refused.getMessage()).find()) {
        throw new CommandNotFound(refused.getMessage());
      }
      throw NOT_EXECUTABLE.matcher(refused.getMessage()).find() ? new IllegalArgumentException(refused.getMessage()) : refused;
    }
  }

  private boolean hasTerminal() {
    return Boolean.TRUE.equals(container.getConfig().getTty());
  }

  @Override
  public void write(byte[] bytes) throws IOException {
    connection.write(bytes);
  }

  /** With a TTY, the Engine would close the output too. */
  @Override
  public void endInput() throws IOException {
    if (!hasTerminal()) {
      connection.endInput();
    }
  }

  @Override
  public void resize(int rows, int columns) {
    try {
      engine.ask(client -> client.resizeContainerCmd(container.getId()).withSize(rows, columns).exec());
    } catch (EngineRefusal ended) {
      // Its output is still to be read.
    }
  }

  @Override
  public OptionalInt listen(Listener listener) throws IOException, InterruptedException {
    Thread.ofPlatform().name("from-container").daemon().start(new ReadAhead()::run);
    for (Optional<Chunk> next = chunks.take(); next.isPresent(); next = chunks.take()) {
      byte[] bytes = next.get().bytes();
      if (next.get().isError()) {
        listener.errorOutput(bytes, bytes.length);
      } else {
        listener.output(bytes, bytes.length);
      }
      capacity.release(bytes.length);
    }
    if (broken) {
      throw new IOException("the container's output was interrupted");
    }
    try (InputStream end = engine.post("/containers/" + container.getId() + "/wait", Map.of())) {
      JsonNode code = JSON.readTree(end).path("StatusCode");
      return code.isInt() ? OptionalInt.of(code.asInt()) : OptionalInt.empty();
    }
  }

  @Override
  public void close() {
    closed = true;
    connection.close();
  }

  /** The Engine drops unread output two seconds after the command exits, so it is drained at once, however slow the client. */
  private final class ReadAhead implements Listener {
    private boolean hasEnded;

    void run() {
      try {
        if (hasTerminal()) {
          connection.listen(this);
        } else {
          ContainerAccess.demultiplex(connection, this);
        }
      } catch (IOException failure) {
        // An Engine resets the connection if the command has left input unread. All output comes before that.
        broken = closed || !String.valueOf(failure.getMessage()).contains("reset");
      } finally {
        chunks.add(Optional.empty());
      }
    }

    @Override
    public void output(byte[] bytes, int length) throws IOException {
      add(new Chunk(Arrays.copyOf(bytes, length), false));
    }

    @Override
    public void errorOutput(byte[] bytes, int length) throws IOException {
      add(new Chunk(Arrays.copyOf(bytes, length), true));
    }

    private void add(Chunk part) throws IOException {
      try {
        while (!capacity.tryAcquire(part.bytes().length, POLL_MILLIS, TimeUnit.MILLISECONDS)) {
          if (closed) {
            throw new IOException("the client disconnected");
          }
          if (!hasEnded && !isRunning()) {
            hasEnded = true;
            capacity.release(READ_AHEAD_AFTER_EXIT_BYTES);
          }
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
      chunks.add(Optional.of(part));
    }

    /** The Engine itself would respond only after those two seconds. */
    private boolean isRunning() {
      Long pid = container.getState().getPidLong();
      return !engine.isOnThisMachine() || (pid != null && pid > 0 && ProcessHandle.of(pid).isPresent());
    }
  }
}
