package io.swarmd.takeover.log;

import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.api.RaftMember;
import io.swarmd.api.raftpb.Entry;
import io.swarmd.api.raftpb.HardState;
import io.swarmd.api.raftpb.LogRecord;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the log after a snapshot: one file after the other, with a checksum that continues through all of them. */
public final class LogReader {

  private static final int METADATA = 1;
  private static final int ENTRY = 2;
  private static final int STATE = 3;
  private static final int CHECKSUM = 4;
  private static final int SNAPSHOT = 5;
  /** The first records of each file, which appear nowhere else. */
  private static final List<Long> HEAD = List.of((long) CHECKSUM, (long) METADATA);

  private final long snapshot;
  private final RunningChecksum sum = new RunningChecksum();
  private final List<LoggedEntry> entries = new ArrayList<>();
  private RaftMember self = RaftMember.getDefaultInstance();
  private long committed;
  private boolean unfinished;

  private LogReader(long snapshot) {
    this.snapshot = snapshot;
  }

  /**
   * Reads the whole log.
   *
   * @param snapshot the last entry that can be skipped; 0 for none
   * @throws DamagedFile with file and position
   */
  public static LogTail read(Path directory, long snapshot) throws IOException {
    List<Segment> all = Segment.in(directory);
    if (all.isEmpty()) {
      throw new DamagedFile(directory, "it holds no log");
    }
    LogReader reader = new LogReader(snapshot);
    boolean first = true;
    for (Iterator<Segment> files = Segment.after(snapshot, all).iterator(); files.hasNext();) {
      Segment segment = files.next();
      reader.read(segment.file(), first, !files.hasNext());
      first = false;
    }
    return new LogTail(reader.self, List.copyOf(reader.entries), reader.committed, reader.unfinished);
  }

  private void read(Path file, boolean first, boolean last) throws IOException {
    try (SegmentReader in = new SegmentReader(file)) {
      int place = 0;
      for (Optional<Frame> frame = in.next(); frame.isPresent(); frame = in.next()) {
        Optional<LogRecord> record = frame.get().record().filter(read -> isIntact(read, first));
        if (record.isEmpty()) {
          if (last && place > 0 && frame.get().isUnfinished()) {
            unfinished = true;
            return;
          }
          throw new DamagedFile(file, frame.get().offset(), "a record does not match its checksum");
        }
        if (place < HEAD.size() ? record.get().getType() != HEAD.get(place) : HEAD.contains(record.get().getType())) {
          throw new DamagedFile(file, frame.get().offset(), "a record is not where it belongs");
        }
        applyRecord(record.get(), file, frame.get().offset());
        place++;
      }
      if (place < HEAD.size()) {
        throw new DamagedFile(file, "its beginning is missing");
      }
      unfinished = last && in.hasMore();
    }
  }

  /** Each file starts with the current checksum; for the first file read there is nothing to compare it with. */
  private boolean isIntact(LogRecord record, boolean first) {
    if (record.getType() == CHECKSUM && first) {
      sum.continueFrom(record.getCrc());
      return true;
    }
    if (record.getType() != CHECKSUM) {
      sum.add(record.getData());
    }
    return sum.value() == record.getCrc();
  }

  /** The checksum does not cover a record's type, so this checks that each record has exactly the fields of its type. */
  private void applyRecord(LogRecord record, Path file, long offset) {
    try {
      switch ((int) record.getType()) {
        case METADATA -> self = RaftMember.parseFrom(record.getData());
        case ENTRY -> {
          Entry entry = Entry.parseFrom(record.getData());
          require(entry.hasIndex() && entry.hasData(), file, offset);
          add(new LoggedEntry(entry, file, offset));
        }
        case STATE -> {
          HardState state = HardState.parseFrom(record.getData());
          require(state.getUnknownFields().asMap().isEmpty(), file, offset);
          committed = state.getCommit();
        }
        case CHECKSUM, SNAPSHOT -> { }
        default -> require(false, file, offset);
      }
    } catch (InvalidProtocolBufferException unreadable) {
      require(false, file, offset);
    }
  }

  private static void require(boolean known, Path file, long offset) {
    if (!known) {
      throw new DamagedFile(file, offset, "a record is of an unknown kind");
    }
  }

  /** After losing leadership, a manager overwrites entries: each replaces the old one and all entries after it. */
  private void add(LoggedEntry logged) {
    long place = logged.entry().getIndex() - snapshot - 1;
    if (place < 0) {
      return;
    }
    if (place > entries.size()) {
      throw logged.damaged("follows entry " + (snapshot + entries.size()) + ": those between are missing");
    }
    entries.subList((int) place, entries.size()).clear();
    entries.add(logged);
  }

  /**
   * One file of the log.
   *
   * @param number the number of the file
   * @param firstIndex of the first entry in it
   */
  private record Segment(Path file, long number, long firstIndex) {

    private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})\\.wal");
    private static final int HEXADECIMAL = 16;

    private static Optional<Segment> of(Path file) {
      Matcher name = NAME.matcher(file.getFileName().toString());
      return name.matches() ? Optional.of(new Segment(file, Long.parseUnsignedLong(name.group(1), HEXADECIMAL),
          Long.parseUnsignedLong(name.group(2), HEXADECIMAL))) : Optional.empty();
    }

    /** All files of a directory, in order. */
    static List<Segment> in(Path directory) throws IOException {
      try (Stream<Path> files = Files.list(directory)) {
        return files.flatMap(file -> of(file).stream()).sorted(Comparator.comparingLong(Segment::number)).toList();
      }
    }

    /**
     * The files with the entries after an index.
     *
     * @throws DamagedFile when one of them is missing
     */
    static List<Segment> after(long index, List<Segment> all) {
      int first = all.size() - 1;
      while (first >= 0 && all.get(first).firstIndex > index) {
        first--;
      }
      if (first < 0) {
        throw new DamagedFile(all.getFirst().file, "the file before it, with entry " + index + ", is missing");
      }
      for (int at = first + 1; at < all.size(); at++) {
        if (all.get(at).number != all.get(at - 1).number + 1) {
          throw new DamagedFile(all.get(at).file, "the file before it is missing");
        }
      }
      return all.subList(first, all.size());
    }
  }

  /** Reads one file of the log, record by record. */
  private static final class SegmentReader implements AutoCloseable {

    private static final int BUFFER_BYTES = 1 << 16;
    /** Records start at multiples of this. */
    private static final int WORD_BYTES = Long.BYTES;
    private static final long MAX_RECORD_BYTES = 1L << 30;
    private static final int LENGTH_BITS = 56;
    private static final int PADDING_MASK = WORD_BYTES - 1;

    private final Path file;
    private final long size;
    private final DataInputStream in;
    private long offset;

    SegmentReader(Path file) throws IOException {
      this.file = file;
      this.size = Files.size(file);
      this.in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES));
    }

    /**
     * The next record; empty when only preallocated space follows.
     *
     * @throws DamagedFile when the file ends within one
     */
    Optional<Frame> next() throws IOException {
      if (offset == size) {
        return Optional.empty();
      }
      if (size - offset < WORD_BYTES) {
        throw truncated();
      }
      long word = Long.reverseBytes(in.readLong());
      if (word == 0) {
        return Optional.empty();
      }
      long length = word & (1L << LENGTH_BITS) - 1;
      int padding = word < 0 ? (int) (word >>> LENGTH_BITS) & PADDING_MASK : 0;
      if (length + padding > Math.min(size - offset - WORD_BYTES, MAX_RECORD_BYTES)) {
        throw truncated();
      }
      byte[] content = in.readNBytes(Math.toIntExact(length + padding));
      Frame frame = new Frame(offset + WORD_BYTES, content, (int) length);
      offset += WORD_BYTES + content.length;
      return Optional.of(frame);
    }

    /** Whether there is data after the space at which {@link #next} stopped: then the record in between was not written. */
    boolean hasMore() throws IOException {
      byte[] part = new byte[BUFFER_BYTES];
      for (int length = in.read(part); length > 0; length = in.read(part)) {
        for (int at = 0; at < length; at++) {
          if (part[at] != 0) {
            return true;
          }
        }
      }
      return false;
    }

    private DamagedFile truncated() {
      return new DamagedFile(file, offset, "begins a record that goes beyond the end of the file");
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }

  /**
   * A record in a file.
   *
   * @param offset of its first byte
   * @param content including padding
   * @param length without padding
   */
  private record Frame(long offset, byte[] content, int length) {

    /** A disk writes a sector completely or not at all. */
    private static final int SECTOR_BYTES = 512;

    Optional<LogRecord> record() {
      try {
        return Optional.of(LogRecord.parser().parseFrom(content, 0, length));
      } catch (InvalidProtocolBufferException unreadable) {
        return Optional.empty();
      }
    }

    /** Whether one of its sectors was never written, as after a power failure. */
    boolean isUnfinished() {
      int from = 0;
      while (from < content.length) {
        int to = (int) Math.min(content.length, from + SECTOR_BYTES - (offset + from) % SECTOR_BYTES);
        if (isEmpty(from, to)) {
          return true;
        }
        from = to;
      }
      return false;
    }

    private boolean isEmpty(int from, int to) {
      for (int at = from; at < to; at++) {
        if (content[at] != 0) {
          return false;
        }
      }
      return true;
    }
  }
}
