package io.swarmd.history.segment;

import io.swarmd.loop.Environment;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A manager's segments: its own, and copies of the others'. Only their sizes are in memory. Thread-safe. */
public final class Segments implements AutoCloseable {

  /** Only a damaged file is larger. */
  static final int MAX_FILE_BYTES = 8 << 20;

  private static final Logger log = LoggerFactory.getLogger(Segments.class);

  /** Queries load one file at a time. */
  private static final int FULL_BYTES = 400 << 10;
  private static final int MAX_CHUNK_BYTES = 1 << 20;

  private final Environment environment;
  private final SegmentFiles files;
  private final NavigableMap<Segment, Long> sizes = new TreeMap<>(Segment.NEWEST_FIRST);
  private final Map<Category, Segment> open = new EnumMap<>(Category.class);
  private boolean failing;
  private boolean closed;

  public Segments(Environment environment, SegmentFiles files) {
    this.environment = environment;
    this.files = files;
    rescan();
  }

  /** Returns the segment for this manager's next record. */
  public synchronized Segment writable(Category category, Instant time) {
    long hour = Segment.hourOf(time);
    Segment last = open.get(category);
    if (last == null || last.hour() != hour || size(last) >= FULL_BYTES) {
      long sequence = Math.max(environment.now().getEpochSecond(), sizes.isEmpty() ? 0 : sizes.firstKey().sequence() + 1);
      open.put(category, new Segment(category, hour, sequence, environment.random().nextInt()));
    }
    return open.get(category);
  }

  /** Returns whether the record was written. */
  public synchronized boolean append(Segment segment, byte[] record) {
    return append(segment, List.of(record));
  }

  /** Returns whether all records were written. */
  public synchronized boolean append(Segment segment, List<byte[]> records) {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    records.forEach(record -> frames.writeBytes(Frames.encode(record)));
    return extend(segment, size(segment), frames.toByteArray());
  }

  /** Returns false if the data could not be written. Ignores data for another offset than the segment's end. */
  synchronized boolean extend(Segment segment, long offset, byte[] data) {
    if (closed || offset != size(segment)) {
      return !closed;
    }
    try {
      files.append(segment.name(), offset, data);
      sizes.put(segment, offset + data.length);
      if (offset == 0) {
        deleteExpired();
      }
      failing = false;
      return true;
    } catch (IOException failure) {
      warn(failure);
      rescan();
      return false;
    }
  }

  private void deleteExpired() {
    for (Segment segment : Retention.expired(sizes)) {
      try {
        files.delete(segment.name());
        sizes.remove(segment);
        open.remove(segment.category(), segment);
      } catch (IOException failure) {
        warn(failure);
      }
    }
  }

  /** Also starts new segments: continuing a shortened one would contradict its copies. */
  private void rescan() {
    open.clear();
    try {
      NavigableMap<Segment, Long> found = parse(files.sizes());
      sizes.clear();
      sizes.putAll(found);
    } catch (IOException failure) {
      warn(failure);
    }
  }

  private static NavigableMap<Segment, Long> parse(Map<String, Long> byName) {
    NavigableMap<Segment, Long> parsed = new TreeMap<>(Segment.NEWEST_FIRST);
    byName.forEach((name, size) -> Segment.parse(name).ifPresent(segment -> parsed.put(segment, size)));
    return parsed;
  }

  private void warn(IOException failure) {
    if (!failing) {
      log.warn("cannot access the history: {}", failure.toString());
    }
    failing = true;
  }

  synchronized long size(Segment segment) {
    return sizes.getOrDefault(segment, 0L);
  }

  /** The segments that may have records of this period, latest hour first. */
  public synchronized List<Segment> between(Instant since, Instant until) {
    return sizes.keySet().stream()
        .filter(segment -> segment.hour() >= Segment.hourOf(since) && segment.hour() <= Segment.hourOf(until))
        .sorted(Comparator.comparingLong(Segment::hour).reversed()).toList();
  }

  /** The intact records, in the order of writing. */
  public List<ByteBuffer> records(Segment segment) {
    return Frames.decode(read(segment, 0, MAX_FILE_BYTES));
  }

  /** For another manager. Empty if there is no such segment. */
  public byte[] chunk(String name, long offset) {
    return Segment.parse(name).filter(segment -> offset >= 0 && offset < size(segment))
        .map(segment -> read(segment, offset, MAX_CHUNK_BYTES)).orElse(new byte[0]);
  }

  private byte[] read(Segment segment, long offset, int maxBytes) {
    try {
      return files.read(segment.name(), offset, maxBytes);
    } catch (IOException failure) {
      forgetIfDeleted(segment, failure);
      return new byte[0];
    }
  }

  /** A segment that was deleted by hand is copied again. */
  private synchronized void forgetIfDeleted(Segment segment, IOException failure) {
    if (sizes.containsKey(segment)) {
      warn(failure);
      if (isDeleted(segment)) {
        sizes.remove(segment);
        open.remove(segment.category(), segment);
      }
    }
  }

  private boolean isDeleted(Segment segment) {
    try {
      return !files.sizes().containsKey(segment.name());
    } catch (IOException unknown) {
      return false;
    }
  }

  public synchronized Map<String, Long> sizesByName() {
    return sizes.entrySet().stream().collect(Collectors.toMap(file -> file.getKey().name(), Map.Entry::getValue));
  }

  /** Equal on managers that have nothing to copy from each other. */
  public synchronized long digest() {
    return sizes.entrySet().stream().mapToLong(file -> Fingerprint.of(file.getValue(), file.getKey().writer())).sum();
  }

  /** The segments of which another manager has more, with their sizes, unless they would be deleted here at once. */
  synchronized NavigableMap<Segment, Long> missing(Map<String, Long> offered) {
    NavigableMap<Segment, Long> wanted = parse(offered);
    wanted.replaceAll((_, size) -> Math.min(size, MAX_FILE_BYTES));
    sizes.forEach((segment, size) -> wanted.merge(segment, size, Math::max));
    Retention.expired(wanted).forEach(wanted::remove);
    wanted.entrySet().removeIf(file -> file.getValue() <= size(file.getKey()));
    return wanted;
  }

  /** Nothing is written after this returns, so the directory can be deleted. */
  @Override
  public synchronized void close() {
    closed = true;
  }
}
