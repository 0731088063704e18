package io.swarmd.swarmd.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The audit log files, one per UTC day (docs/reference/teams/audit.md, 8.4). Not thread-safe, except {@link #since}. */
final class AuditFiles {

  static final int RETENTION_DAYS = 400;
  static final long MAX_TOTAL_BYTES = 1L << 30;

  /** Keeps a flood of changes, which any member can cause, from evicting all earlier days unnoticed. */
  static final long MAX_DAILY_BYTES = MAX_TOTAL_BYTES / 8;
  /** Longer than any line. */
  private static final int TAIL_BYTES = 2 << 20;
  private static final String SUFFIX = ".jsonl";

  private final Path directory;
  private final long maxTotalBytes;
  private final long maxDailyBytes;
  /** The tails of files written by an earlier process; empty once a file has been appended to. */
  private final Map<Path, Optional<End>> ends = new HashMap<>();
  private final Set<Path> unsynced = new HashSet<>();
  private Path lastWritten;
  private long bytes;

  /** The last transaction in a file, the number of its lines not yet replayed, and the latest timestamp. */
  private record End(long version, Instant at, long lines, Instant latest) {}

  AuditFiles(Path directory, long maxTotalBytes, long maxDailyBytes) {
    this.directory = directory;
    this.maxTotalBytes = maxTotalBytes;
    this.maxDailyBytes = maxDailyBytes;
  }

  Path fileOf(Instant at) {
    return directory.resolve(LocalDate.ofInstant(at, ZoneOffset.UTC) + SUFFIX);
  }

  /**
   * Whether an earlier process wrote this line, since a starting manager replays the tail of its log. Call once per line, in
   * order. The time is compared too, because versions restart in a restored or different swarm.
   */
  boolean isAlreadyWritten(Line line) throws IOException {
    Path file = fileOf(line.at());
    if (!ends.containsKey(file)) {
      ends.put(file, endOf(file));
    }
    End end = ends.get(file).orElse(null);
    if (end == null || line.isGap()) {
      return false;
    }
    if (line.version() == end.version() && line.at().equals(end.at()) && end.lines() > 0) {
      ends.put(file, Optional.of(new End(end.version(), end.at(), end.lines() - 1, end.latest())));
      return true;
    }
    if (line.version() < end.version() && !line.at().isAfter(end.latest())) {
      return true;
    }
    ends.put(file, Optional.empty());
    return false;
  }

  /** Also truncates a partial line left by a crash. */
  private static Optional<End> endOf(Path file) throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try (FileChannel channel = FileChannel.open(file, READ, WRITE)) {
      long from = Math.max(0, channel.size() - TAIL_BYTES);
      byte[] tail = Channels.newInputStream(channel.position(from)).readNBytes(TAIL_BYTES);
      int whole = tail.length;
      while (whole > 0 && tail[whole - 1] != '\n') {
        whole--;
      }
      channel.truncate(from + whole);
      List<Line> lines = new String(tail, 0, whole, UTF_8).lines().flatMap(json -> Line.parse(json).stream())
          .filter(line -> !line.isGap()).toList();
      return lines.stream().map(Line::at).max(Instant::compareTo).map(latest -> {
        Line last = lines.getLast();
        return new End(last.version(), last.at(),
            lines.stream().filter(line -> line.version() == last.version() && line.at().equals(last.at())).count(), latest);
      });
    }
  }

  /** Appends lines of one day: all or none. */
  void append(List<Line> lines) throws IOException {
    Instant at = lines.getFirst().at();
    Path file = fileOf(at);
    ByteBuffer text = UTF_8.encode(lines.stream().map(Line::json).collect(Collectors.joining("\n", "", "\n")));
    if (!Files.isDirectory(directory)) {
      Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    if ((Files.isRegularFile(file) ? Files.size(file) : 0) + text.remaining() > maxDailyBytes) {
      throw new IOException(file.getFileName() + " has reached the limit of " + maxDailyBytes + " bytes for one day");
    }
    if (!file.equals(lastWritten) || bytes + text.remaining() > maxTotalBytes) {
      prune(file, at, text.remaining());
      lastWritten = file;
    }
    try (FileChannel channel = FileChannel.open(file, Set.of(CREATE, WRITE),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
      long size = channel.size();
      try {
        channel.position(size);
        while (text.hasRemaining()) {
          channel.write(text);
        }
      } catch (IOException failed) {
        channel.truncate(size);
        throw failed;
      }
    }
    bytes += text.limit();
    unsynced.add(file);
  }

  /** Removes the oldest days, but never the current one. */
  private void prune(Path current, Instant at, long needed) throws IOException {
    Path oldestKept = directory.resolve(LocalDate.ofInstant(at, ZoneOffset.UTC).minusDays(RETENTION_DAYS) + SUFFIX);
    List<Path> files = since(Instant.EPOCH);
    bytes = 0;
    for (Path file : files) {
      bytes += Files.size(file);
    }
    for (Path file : files) {
      if (!file.equals(current) && (file.compareTo(oldestKept) < 0 || bytes + needed > maxTotalBytes)) {
        bytes -= Files.size(file);
        Files.delete(file);
        ends.remove(file);
      }
    }
  }

  void sync() throws IOException {
    List<Path> files = unsynced.stream().filter(Files::exists).toList();
    unsynced.clear();
    for (Path file : files) {
      try (FileChannel channel = FileChannel.open(file, WRITE)) {
        channel.force(false);
      }
    }
  }

  /** The files that may have lines of this time or later, the oldest first. */
  List<Path> since(Instant at) throws IOException {
    Path first = fileOf(at);
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.getFileName().toString().matches("\\d{4}-\\d\\d-\\d\\d\\.jsonl"))
          .filter(file -> file.compareTo(first) >= 0).sorted().toList();
    } catch (NoSuchFileException neverAudited) {
      return List.of();
    }
  }

  /** An empty file, which can usually be created on a full disk. It exists while lost lines have no gap entry. */
  Path incompleteMarker() {
    return directory.resolve("incomplete");
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
