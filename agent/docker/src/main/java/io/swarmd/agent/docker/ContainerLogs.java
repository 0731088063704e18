package io.swarmd.agent.docker;

import com.github.dockerjava.transport.DockerHttpClient;
import com.google.protobuf.ByteString;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.engine.LeakedLogFiles;
import io.swarmd.agent.exec.LogLine;
import io.swarmd.agent.exec.LogOptions;
import io.swarmd.agent.exec.LogReading;
import io.swarmd.agent.exec.LogSink;
import io.swarmd.agent.exec.TaskLogs;
import io.swarmd.api.LogAttr;
import io.swarmd.api.LogStream;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads the output of a container from its Engine (dispatch sheet, 5.7). While the sink is not ready, nothing is read, so the
 * Engine waits, too.
 *
 * @param container its name
 */
record ContainerLogs(String container, String taskId, DockerExecutorContext context) implements TaskLogs {

  @Override
  public LogReading read(LogOptions options, LogSink sink) {
    Reading reading = new Reading(options, sink);
    CompletableFuture<Void> started = options.follow() ? awaitStart() : CompletableFuture.completedFuture(null);
    reading.end.whenComplete((nothing, cancelled) -> started.cancel(false));
    started.whenCompleteAsync((nothing, failure) -> reading.run(failure), context.threads());
    return () -> reading.end.cancel(false);
  }

  /** Completes when the container has started. Before that, the Engine has no log to follow. */
  private CompletableFuture<Void> awaitStart() {
    return context.events().until(taskId, () -> Container.find(context.engine(), container)
        .filter(found -> !found.isNew()).isPresent());
  }

  /** One reading, on one thread. */
  private final class Reading {

    private final LogOptions options;
    private final LogSink sink;
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private final Map<LogStream, LogLine> lastLines = new EnumMap<>(LogStream.class);
    private final Instant begin = Instant.now();

    Reading(LogOptions options, LogSink sink) {
      this.options = options;
      this.sink = sink;
    }

    void run(Throwable failure) {
      if (end.isDone()) {
        return;
      }
      Optional<Container> found = Optional.empty();
      try {
        if (failure != null) {
          throw new IllegalStateException(failure.getMessage(), failure);
        }
        found = Container.find(context.engine(), container);
        found.ifPresent(this::forward);
        if (end.complete(null)) {
          sink.ended();
        }
      } catch (RuntimeException wrong) {
        if (end.completeExceptionally(wrong)) {
          sink.failed(wrong);
        }
      }
      if (found.filter(Reading::isRotated).isPresent()) {
        LeakedLogFiles.close(context.engine());
      }
    }

    private void forward(Container found) {
      forward(found, options);
      // When a container exits, Engine 20.10 ends a follower with the file that it is reading, even if there are newer ones.
      if (options.follow() && !end.isDone() && !lastLines.isEmpty() && isRotated(found)) {
        Optional<Instant> since = lastLines.values().stream().map(LogLine::at).max(Comparator.naturalOrder());
        try {
          forward(found, new LogOptions(options.streams(), false, OptionalLong.empty(), since.map(at -> at.plusNanos(1))));
        } catch (EngineRefusal refused) {
          if (!refused.isNotFound() && !refused.isConflict()) {
            throw refused;
          }
        }
      }
    }

    private static boolean isRotated(Container found) {
      return new File(found.inspected().getLogPath() + ".1").exists();
    }

    /** Engine 20.10 may send a follower the start of a new file twice. Lines after a clock was set back are no repeats. */
    private boolean isRepeat(LogLine line, Container found) {
      LogLine last = lastLines.get(line.stream());
      return options.follow() && last != null
          && (line.at().isBefore(last.at()) || (line.equals(last) && line.data().endsWith(LogFrames.END)))
          && last.at().isAfter(begin) && last.at().isBefore(Instant.now()) && isRotated(found);
    }

    private void forward(Container found, LogOptions range) {
      try (DockerHttpClient.Response answer = context.engine().open(path(found, range))) {
        end.whenComplete((nothing, cancelled) -> answer.close());
        new LogFrames(answer.getBody(), found.hasTerminal(), hasDetails()).forEach(line -> {
          if (range.since().filter(line.at()::isBefore).isEmpty() && !isRepeat(line, found)) {
            lastLines.put(line.stream(), line);
            awaitReady();
            sink.line(line);
          }
          return !end.isDone();
        });
      } catch (IOException broken) {
        throw new IllegalStateException("the logs of container " + container + " ended early: " + broken.getMessage(),
            broken);
      }
    }

    private void awaitReady() {
      if (sink.ready()) {
        return;
      }
      Semaphore room = new Semaphore(0);
      end.whenComplete((nothing, cancelled) -> room.release());
      sink.whenReady(room::release);
      room.acquireUninterruptibly();
    }

    private String path(Container found, LogOptions range) {
      // The Engine filters by whole seconds; older lines of the same second are skipped here.
      String since = range.since().map(instant -> "&since=" + instant.getEpochSecond()).orElse("");
      String tail = range.last().isPresent() ? "&tail=" + range.last().getAsLong() : "";
      return "/containers/" + found.id() + "/logs?timestamps=1&follow=" + (range.follow() ? 1 : 0)
          + "&stdout=" + wanted(LogStream.LOG_STREAM_STDOUT) + "&stderr=" + wanted(LogStream.LOG_STREAM_STDERR)
          + since + tail + (hasDetails() ? "&details=1" : "");
    }

    /** Podman ignores the option, so the first word of each line would be taken for the attributes. */
    private boolean hasDetails() {
      return !context.probing();
    }

    private int wanted(LogStream stream) {
      return options.streams().contains(stream) ? 1 : 0;
    }
  }

  /**
   * Splits an Engine's log stream into lines (dispatch sheet, 5.7). Without a terminal, each line comes in a frame that names
   * its stream. With a terminal, there is a single stream without frames. In both cases a line begins with its time.
   */
  static final class LogFrames {

    private static final int STDERR = 2;
    /** The Engine reports its own errors on this stream; they are not output of the program. */
    private static final int FAILURE = 3;
    /** Engines split lines at 16 KiB, so a much longer frame means that this is not a log stream. */
    private static final int FRAME_MAX = 1 << 20;
    private static final int RESERVED = 3;
    /** Longer lines are passed on in parts. */
    private static final int JOINED_MAX = 64 << 10;
    private static final ByteString END = ByteString.copyFromUtf8("\n");

    private final DataInputStream input;
    private final boolean terminal;
    private final boolean details;
    /** The last line of each stream, while its end is missing. */
    private final Map<LogStream, LogLine> begun = new LinkedHashMap<>();

    /** @param details whether the log driver's attributes and a space follow the time */
    LogFrames(InputStream input, boolean terminal, boolean details) {
      this.details = details;
      this.input = new DataInputStream(new BufferedInputStream(input));
      this.terminal = terminal;
    }

    /** Passes on each line until the stream ends or the receiver returns false. */
    void forEach(Predicate<LogLine> taker) throws IOException {
      boolean more = true;
      int first = input.read();
      while (more && first >= 0) {
        try {
          more = terminal ? taker.test(terminalLine(first)) : joined(frame(first)).map(taker::test).orElse(true);
          first = more ? input.read() : first;
        } catch (EOFException cutShort) {
          first = -1;
        }
      }
      for (Iterator<LogLine> rest = begun.values().iterator(); more && rest.hasNext(); ) {
        more = taker.test(rest.next());
      }
    }

    /** Joins pieces to a line: Podman sends what a program writes at once, also if the line goes on later. */
    private Optional<LogLine> joined(LogLine piece) {
      LogLine before = begun.remove(piece.stream());
      LogLine line = before == null ? piece
          : new LogLine(before.at(), piece.stream(), before.data().concat(piece.data()), before.attributes());
      if (line.data().size() >= JOINED_MAX || line.data().endsWith(END)) {
        return Optional.of(line);
      }
      begun.put(piece.stream(), line);
      return Optional.empty();
    }

    private LogLine frame(int stream) throws IOException {
      input.skipNBytes(RESERVED);
      int length = input.readInt();
      if (length < 0 || length > FRAME_MAX) {
        throw new IOException("a frame of " + Integer.toUnsignedString(length) + " bytes");
      }
      byte[] content = new byte[length];
      input.readFully(content);
      if (stream == FAILURE) {
        throw new IOException(new String(content, StandardCharsets.UTF_8).strip());
      }
      return line(content, stream == STDERR ? LogStream.LOG_STREAM_STDERR : LogStream.LOG_STREAM_STDOUT);
    }

    private LogLine terminalLine(int first) throws IOException {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      int next = first;
      while (next >= 0) {
        line.write(next);
        if (next == '\n' || line.size() >= FRAME_MAX) {
          break;
        }
        next = input.read();
      }
      return line(line.toByteArray(), LogStream.LOG_STREAM_STDOUT);
    }

    private static int nextSpace(byte[] content, int from) {
      int space = from;
      while (space < content.length && content[space] != ' ') {
        space++;
      }
      return space;
    }

    /** Parses {@code a=b,c=d}, whose keys and values are URL-encoded. */
    private static List<LogAttr> attributes(String text) {
      return Stream.of(text.split(",")).map(pair -> pair.split("=", 2)).filter(pair -> pair.length == 2)
          .map(pair -> LogAttr.newBuilder().setKey(URLDecoder.decode(pair[0], StandardCharsets.UTF_8))
              .setValue(URLDecoder.decode(pair[1], StandardCharsets.UTF_8)).build()).toList();
    }

    private LogLine line(byte[] content, LogStream stream) {
      int timeEnd = nextSpace(content, 0);
      try {
        Instant at = Instant.parse(new String(content, 0, timeEnd, StandardCharsets.US_ASCII));
        int prefixEnd = details && timeEnd < content.length ? nextSpace(content, timeEnd + 1) : timeEnd;
        String pairs = new String(content, timeEnd, prefixEnd - timeEnd, StandardCharsets.US_ASCII).strip();
        int begin = Math.min(prefixEnd + 1, content.length);
        return new LogLine(at, stream, ByteString.copyFrom(content, begin, content.length - begin),
            pairs.isEmpty() ? List.of() : attributes(pairs));
      } catch (DateTimeParseException untimed) {
        return new LogLine(Instant.EPOCH, stream, ByteString.copyFrom(content), List.of());
      }
    }
  }
}
