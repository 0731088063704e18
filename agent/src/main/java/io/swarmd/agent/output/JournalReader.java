package io.swarmd.agent.output;

import com.google.protobuf.ByteString;
import io.swarmd.agent.exec.LogLine;
import io.swarmd.agent.exec.LogOptions;
import io.swarmd.agent.exec.LogReading;
import io.swarmd.agent.exec.LogSink;
import io.swarmd.api.LogStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Reads a journal on its own thread. */
final class JournalReader implements LogReading {

  private static final long POLL_MILLIS = 100;
  private static final ByteString GAP =
      ByteString.copyFromUtf8("swarmd: lines are missing here, as the log was rotated before they were read\n");

  private final OutputCapture capture;
  private final BooleanSupplier finished;
  private final LogOptions options;
  private final LogSink sink;
  private volatile boolean cancelled;

  JournalReader(OutputCapture capture, BooleanSupplier finished, LogOptions options, LogSink sink) {
    this.capture = capture;
    this.finished = finished;
    this.options = options;
    this.sink = sink;
  }

  @Override
  public void cancel() {
    cancelled = true;
  }

  void run() {
    try {
      boolean ended = copyNew();
      long linesToSkip = options.last().isPresent() ? countSkipped(options.last().getAsLong()) : 0;
      try (Cursor cursor = new Cursor(capture.segments())) {
        follow(cursor, linesToSkip, ended);
      }
      if (!cancelled) {
        sink.ended();
      }
    } catch (IOException | InterruptedException | RuntimeException failure) {
      if (!cancelled) {
        sink.failed(failure);
      }
    }
  }

  /** Copies new output to the journal. Returns true if the process has ended and there will be no more. */
  private boolean copyNew() {
    boolean ended = finished.getAsBoolean() || capture.isClosed();
    capture.take(ended);
    return ended;
  }

  /** How many selected lines come before the last {@code last} ones. */
  private long countSkipped(long last) throws IOException {
    long count = 0;
    try (Cursor cursor = new Cursor(capture.segments())) {
      for (Optional<OutputRecord> next = cursor.next(); next.isPresent() && !cancelled; next = cursor.next()) {
        count += isWanted(next.get()) ? 1 : 0;
      }
    }
    return Math.max(0, count - last);
  }

  private void follow(Cursor cursor, long linesToSkip, boolean endedBefore) throws IOException, InterruptedException {
    boolean ended = endedBefore;
    long left = forward(cursor, linesToSkip);
    while (options.follow() && !ended && !cancelled) {
      Thread.sleep(POLL_MILLIS);
      ended = copyNew();
      left = forward(cursor, left);
    }
  }

  /** Passes all available lines to the sink. Returns how many lines are still to be skipped. */
  private long forward(Cursor cursor, long linesToSkip) throws IOException {
    long left = linesToSkip;
    for (Optional<OutputRecord> next = cursor.next(); next.isPresent() && !cancelled; next = cursor.next()) {
      OutputRecord line = next.get();
      if (cursor.missedLines()) {
        forward(new LogLine(line.at(), LogStream.LOG_STREAM_STDERR, GAP, List.of()));
      }
      if (isWanted(line) && left-- <= 0) {
        left = 0;
        forward(new LogLine(line.at(), line.stream(), ByteString.copyFrom(line.data()), List.of()));
      }
    }
    return left;
  }

  private void forward(LogLine line) {
    if (!sink.ready()) {
      CompletableFuture<Void> room = new CompletableFuture<>();
      sink.whenReady(() -> room.complete(null));
      room.join();
    }
    if (!cancelled) {
      sink.line(line);
    }
  }

  private boolean isWanted(OutputRecord line) {
    return line.data().length > 0 && options.streams().contains(line.stream())
        && options.since().filter(line.at()::isBefore).isEmpty();
  }

  /** A position in a journal that is still being written. Not thread-safe. */
  static final class Cursor implements AutoCloseable {

    private static final int READ_BYTES = 256 << 10;

    private final Segments segments;
    private FileChannel file;
    private long number;
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    /** The position in the file that follows the buffer. */
    private long position;
    private boolean gap;

    Cursor(Segments segments) {
      this.segments = segments;
    }

    /** The next record; empty if there is none yet. */
    Optional<OutputRecord> next() throws IOException {
      while (file != null || advance()) {
        Optional<OutputRecord> found = OutputRecord.decode(buffer);
        if (found.isEmpty() && refill()) {
          found = OutputRecord.decode(buffer);
        }
        if (found.isPresent()) {
          return found;
        }
        if (!advance()) {
          return found;
        }
      }
      return Optional.empty();
    }

    /** Reads more data, starting with the incomplete record. Returns false if the file has no more. */
    private boolean refill() throws IOException {
      int had = buffer.remaining();
      long from = position - had;
      ByteBuffer more = ByteBuffer.allocate(READ_BYTES + had);
      int read = 0;
      while (more.hasRemaining() && read >= 0) {
        read = file.read(more, from + more.position());
      }
      position = from + more.position();
      buffer = more.flip();
      return buffer.remaining() > had;
    }

    /** Moves to the next segment. Returns false if there is none. Segments deleted before they were read count as a gap. */
    private boolean advance() throws IOException {
      Long following = segments.numbers().higher(number);
      if (following == null) {
        return false;
      }
      if (file != null && refill()) {
        return true; // records were written after the last read and before the next segment began
      }
      gap |= number > 0 && following > number + 1;
      try {
        FileChannel opened = FileChannel.open(segments.file(following), StandardOpenOption.READ);
        close();
        file = opened;
      } catch (NoSuchFileException deletedMeanwhile) {
        gap = true;
      }
      number = following;
      position = 0;
      buffer = ByteBuffer.allocate(0);
      return true;
    }

    /** Whether lines were missed since the last call. */
    boolean missedLines() {
      boolean missed = gap;
      gap = false;
      return missed;
    }

    @Override
    public void close() throws IOException {
      if (file != null) {
        file.close();
      }
    }
  }
}
