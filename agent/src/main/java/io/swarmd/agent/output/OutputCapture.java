package io.swarmd.agent.output;

import io.swarmd.api.LogStream;
import io.swarmd.identity.file.FileFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies what a process appended to its two output files into a journal of lines with timestamps. The process writes to plain
 * files, so that it can run without an agent. A line's timestamp is the last write to its file as seen by the agent: at most a
 * quarter of a second late, or later if no agent was running. Incomplete lines stay in the file until they are complete or the
 * process has ended. Long lines are split.
 *
 * <p>Output written in the microseconds between the last read of a full file and its truncation is lost. A full disk is logged
 * once and does not harm the task. Thread-safe; blocks.
 */
public final class OutputCapture implements AutoCloseable {

  /** Longer lines are split, as by Docker Engines. */
  static final int LINE_BYTES_MAX = 16 << 10;

  private static final Logger log = LoggerFactory.getLogger(OutputCapture.class);
  private static final int READ_BYTES = 256 << 10;

  private final List<RawOutput> outputs;
  private final Segments segments;
  private final OutputLimits limits;
  /** Files that were empty or completely copied at the last check. They are skipped until they grow. */
  private final Map<RawOutput, RawOutput.FileState> unchanged = new HashMap<>();
  private OutputJournal journal;
  private boolean failed;
  private boolean closed;

  /** @param directory of the journal; created with the first line */
  public OutputCapture(Path stdout, Path stderr, Path directory, OutputLimits limits) {
    this.outputs = List.of(new RawOutput(stdout, LogStream.LOG_STREAM_STDOUT),
        new RawOutput(stderr, LogStream.LOG_STREAM_STDERR));
    this.segments = new Segments(directory);
    this.limits = limits;
  }

  Segments segments() {
    return segments;
  }

  /**
   * Copies new output.
   *
   * @param last whether the process has ended; an incomplete last line is then copied, too
   */
  public void take(boolean last) {
    copy(last);
  }

  /** Copies new output of a running process. Returns false if another call would do nothing until the process writes. */
  public boolean takeAny() {
    return copy(false);
  }

  private synchronized boolean copy(boolean last) {
    if (closed) {
      return false;
    }
    boolean hasGrown = false;
    try {
      List<Pending> pending = new ArrayList<>();
      for (RawOutput output : outputs) {
        pending.add(new Pending(output, output.state()));
      }
      pending.sort(Comparator.comparing(grown -> grown.state.written()));
      for (Pending grown : pending) {
        hasGrown |= take(grown, last);
      }
      failed = false;
    } catch (IOException failure) {
      if (!failed) {
        log.warn("output of a task cannot be kept: {}", FileFailure.of(failure));
      }
      failed = true;
    }
    return hasGrown || failed;
  }

  private record Pending(RawOutput output, RawOutput.FileState state) {}

  private boolean take(Pending grown, boolean last) throws IOException {
    if (grown.state.size() == 0 || (!last && grown.state.equals(unchanged.get(grown.output)))) {
      return false;
    }
    if (journal == null) {
      journal = OutputJournal.open(segments, limits);
    }
    long from = journal.copiedTo(grown.output.stream());
    // The file is smaller than the part already copied: it was truncated, and the agent ended before it could record that.
    from = from > grown.state.size() ? 0 : from;
    from = takeLines(grown, from, last);
    if (grown.state.size() >= limits.rawBytes()) {
      truncateIfFull(grown, from);
    } else {
      unchanged.put(grown.output, grown.state);
    }
    return true;
  }

  private long takeLines(Pending grown, long start, boolean last) throws IOException {
    long from = start;
    while (from < grown.state.size()) {
      byte[] bytes = grown.output.read(from, grown.state.size(), READ_BYTES);
      boolean isLastPart = last && from + bytes.length >= grown.state.size();
      List<OutputRecord> lines = lines(bytes, from, grown, isLastPart);
      if (lines.isEmpty()) {
        return from;
      }
      journal.append(lines);
      from = lines.getLast().rawEnd();
    }
    return from;
  }

  private List<OutputRecord> lines(byte[] bytes, long offset, Pending grown, boolean isLastPart) {
    List<OutputRecord> lines = new ArrayList<>();
    int start = 0;
    for (int end = 0; end < bytes.length; end++) {
      if (bytes[end] == '\n' || end - start + 1 == LINE_BYTES_MAX || (isLastPart && end == bytes.length - 1)) {
        lines.add(line(grown, Arrays.copyOfRange(bytes, start, end + 1), offset + end + 1));
        start = end + 1;
      }
    }
    return lines;
  }

  private OutputRecord line(Pending grown, byte[] data, long rawEnd) {
    return new OutputRecord(journal.nextTimestamp(grown.state.written()), grown.output.stream(), rawEnd, data);
  }

  /** Truncates a full file if all of it was copied or if it grows faster than it can be copied. */
  private void truncateIfFull(Pending full, long from) throws IOException {
    long lost = full.output.state().size() - from;
    if (lost > 0 && full.state.size() < 2 * limits.rawBytes()) {
      return;
    }
    full.output.empty();
    byte[] notice = lost <= 0 ? new byte[0]
        : ("swarmd: " + lost + " bytes were dropped here, as they came faster than they could be kept\n")
            .getBytes(StandardCharsets.UTF_8);
    Instant at = journal.nextTimestamp(full.state.written());
    journal.append(List.of(new OutputRecord(at, full.output.stream(), 0, notice)));
  }

  /** Stops copying and closes the files. */
  @Override
  public synchronized void close() {
    closed = true;
    if (journal != null) {
      try {
        journal.close();
      } catch (IOException failure) {
        log.debug("cannot close a journal: {}", failure.toString());
      }
    }
  }

  synchronized boolean isClosed() {
    return closed;
  }

  /** A file to which a process appends its output. */
  private record RawOutput(Path file, LogStream stream) {

    /** The state of a file at one moment; size 0 and an old time if it does not exist. */
    record FileState(long size, Instant written) {}

    FileState state() throws IOException {
      try {
        BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
        return new FileState(now.size(), now.lastModifiedTime().toInstant());
      } catch (NoSuchFileException absent) {
        return new FileState(0, Instant.EPOCH);
      }
    }

    /** Reads the bytes between two positions, up to a maximum. */
    byte[] read(long from, long to, int most) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(to - from, most));
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
        int read = 0;
        while (bytes.hasRemaining() && read >= 0) {
          read = channel.read(bytes, from + bytes.position());
        }
      }
      return Arrays.copyOf(bytes.array(), bytes.position());
    }

    /** Truncates the file. The process has opened it in append mode, so it continues at the beginning. */
    void empty() throws IOException {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.truncate(0);
      }
    }
  }

  /**
   * The lines of one task, oldest first, appended by one writer. Opening the journal removes a record that a crash left
   * incomplete. Not thread-safe; readers do not use this class.
   */
  private static final class OutputJournal implements AutoCloseable {

    private final Segments segments;
    private final OutputLimits limits;
    private final Map<LogStream, Long> copiedTo = new EnumMap<>(LogStream.class);
    private Instant last = Instant.EPOCH;
    private long number;
    private FileChannel file;
    private long size;

    private OutputJournal(Segments segments, OutputLimits limits) {
      this.segments = segments;
      this.limits = limits;
    }

    static OutputJournal open(Segments segments, OutputLimits limits) throws IOException {
      OutputJournal journal = new OutputJournal(segments, limits);
      Files.createDirectories(segments.directory());
      TreeSet<Long> numbers = segments.numbers();
      for (long segment : numbers) {
        journal.recover(segment);
      }
      journal.begin(numbers.isEmpty() ? 1 : numbers.last());
      return journal;
    }

    /** Finds how much of the output files was copied, and where the last complete record ends. */
    private void recover(long segment) throws IOException {
      ByteBuffer all = ByteBuffer.wrap(Files.readAllBytes(segments.file(segment)));
      for (var next = OutputRecord.decode(all); next.isPresent(); next = OutputRecord.decode(all)) {
        last = next.get().at();
        copiedTo.put(next.get().stream(), next.get().rawEnd());
      }
      size = all.position();
    }

    private void begin(long segment) throws IOException {
      number = segment;
      file = FileChannel.open(segments.file(segment), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      file.truncate(size);
    }

    /** The position up to which a stream's file was copied. */
    long copiedTo(LogStream stream) {
      return copiedTo.getOrDefault(stream, 0L);
    }

    /**
     * A timestamp for a line written at this moment. Always later than that of the previous line, so that timestamps are unique.
     */
    Instant nextTimestamp(Instant written) {
      last = written.isAfter(last) ? written : last.plusNanos(1);
      return last;
    }

    /** Appends records of one stream, either all or none. */
    void append(List<OutputRecord> records) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate(records.stream().mapToInt(OutputRecord::size).sum());
      records.forEach(added -> bytes.put(added.encode()));
      bytes.flip();
      try {
        for (long at = size; bytes.hasRemaining(); at = size + bytes.position()) {
          file.write(bytes, at);
        }
      } catch (IOException failure) {
        file.truncate(size);
        throw failure;
      }
      size += bytes.limit();
      copiedTo.put(records.getLast().stream(), records.getLast().rawEnd());
      if (size >= limits.segmentBytes()) {
        rotate();
      }
    }

    private void rotate() throws IOException {
      file.close();
      size = 0;
      begin(number + 1);
      // Each segment records the copied positions of all streams, because older segments are deleted.
      for (Map.Entry<LogStream, Long> stream : copiedTo.entrySet()) {
        ByteBuffer mark = new OutputRecord(last, stream.getKey(), stream.getValue(), new byte[0]).encode();
        size += file.write(mark, size);
      }
      TreeSet<Long> numbers = segments.numbers();
      while (numbers.size() > limits.segments()) {
        Files.deleteIfExists(segments.file(numbers.pollFirst()));
      }
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
