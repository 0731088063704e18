package io.swarmd.agent.docker.capture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.swarmd.agent.system.OpenFile;
import io.swarmd.http.Closeables;
import io.swarmd.identity.file.Directories;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.roaringbitmap.RoaringBitmap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the kernel's events about the writes to one disk, and hands them to the files that lie there. Thread-safe. */
final class WriteTrace implements Closeable {

  private static final Logger log = LoggerFactory.getLogger(WriteTrace.class);

  /** The first is certain to come before the data. The others mark again what a pass has read too early. */
  static final List<String> WRITES = List.of("block/block_bio_queue", "block/block_rq_complete", "block/block_bio_complete");

  /** These move blocks within a file without writing them, and could be undone between two passes. */
  static final List<String> SHIFTS = List.of("ext4/ext4_collapse_range", "ext4/ext4_insert_range");

  private static final Pattern WRITE = Pattern.compile("block_\\w+: \\d+,\\d+ \\S+ (?:\\(.*?\\) )?(\\d{1,18}) \\+ (\\d{1,10}) ");
  private static final Pattern SHIFT = Pattern.compile("ext4_\\w+: dev \\S+ ino (\\d{1,18}) ");
  private static final Set<String> LOSSES = Set.of("overrun", "commit overrun", "dropped events");
  private static final Duration DRAIN_INTERVAL = Duration.ofMillis(250);
  private static final int BUFFER_BYTES = 64 << 10;

  /** Tests leave out events and lose others. */
  record Settings(List<String> events, int bufferKib) {
    static final Settings STANDARD = new Settings(Stream.concat(WRITES.stream(), SHIFTS.stream()).toList(), 4 << 10);
  }

  /** What has happened to a file since its layout was taken. Only its trace changes it. */
  static final class Watch {

    private final long inode;
    private final FileLayout layout;
    private final RoaringBitmap onDisk;
    private final RoaringBitmap written = new RoaringBitmap();
    private boolean isUnknown;

    private Watch(long inode, FileLayout layout) {
      this.inode = inode;
      this.layout = layout;
      this.onDisk = layout.onDisk();
    }

    FileLayout layout() {
      return layout;
    }

    /** Empty if an event may be missing. */
    Optional<RoaringBitmap> changesUntil(Watch later) {
      return isUnknown ? Optional.empty() : Optional.of(later.layout.changedSince(layout, written));
    }
  }

  private final Path instance;
  private final TracedDisk disk;
  private final Settings settings;
  private final OpenFile pipe;
  private final MemorySegment buffer = Arena.ofAuto().allocate(BUFFER_BYTES);
  private final StringBuilder text = new StringBuilder();
  private final Set<Watch> watches = new HashSet<>();
  private final RoaringBitmap written = new RoaringBitmap();
  private final Set<Long> shifted = new HashSet<>();
  private Optional<FileChannel> lifeline = Optional.empty();
  private long eventsRead;
  /** The events that were lost, and those that something else has read. */
  private List<Long> missed = List.of(0L, 0L);
  private boolean isClosed;

  /** @param instance a new directory among the instances of tracefs */
  WriteTrace(Path instance, TracedDisk disk, Settings settings) throws IOException {
    this.instance = Files.createDirectory(instance);
    this.disk = disk;
    this.settings = settings;
    // The kernel removes no instance while this is open.
    this.pipe = OpenFile.of(instance.resolve("trace_pipe"));
    try {
      start();
    } catch (IOException failure) {
      close();
      throw failure;
    }
    Thread.ofVirtual().name("write-trace").start(this::keepDraining);
  }

  private void start() throws IOException {
    // If this process dies, the kernel stops the trace and frees its buffers.
    Files.writeString(instance.resolve("options/disable_on_free"), "1");
    lifeline = Optional.of(FileChannel.open(instance.resolve("free_buffer"), StandardOpenOption.WRITE));
    Files.writeString(instance.resolve("buffer_size_kb"), Integer.toString(settings.bufferKib()));
    Files.writeString(instance.resolve("options/context-info"), "0");
    for (String event : settings.events()) {
      // All but reads: a request to write zeros need not have a W.
      String filter =
          WRITES.contains(event) ? disk.disk() + " && nr_sector > 0 && !(rwbs ~ \"R*\")" : Long.toString(disk.device());
      Files.writeString(instance.resolve("events/" + event + "/filter"), "dev == " + filter);
      Files.writeString(instance.resolve("events/" + event + "/enable"), "1");
    }
  }

  /** Overwrites a block of a file without a name, and requires its events. */
  void test(Path directory) throws IOException {
    try (OpenFile file = OpenFile.temporaryIn(directory);
        FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(2 * Blocks.BYTES), 0);
      channel.force(false);
      Watch before = watch(file, 0, Optional.empty());
      channel.write(ByteBuffer.allocate(Blocks.BYTES), Blocks.BYTES);
      Watch after = watch(file, 0, Optional.of(before));
      forget(after);
      if (!before.layout.equals(after.layout) || before.changesUntil(after).filter(changed -> changed.contains(1)).isEmpty()) {
        throw new IOException("its events do not name a block that was written as a test");
      }
    }
  }

  /**
   * Takes the file's layout, and completes the previous watch. The order matters: flush, take the events, map, and only then
   * read.
   *
   * @throws IOException also if the trace has ended
   */
  Watch watch(OpenFile file, long inode, Optional<Watch> previous) throws IOException {
    file.flush();
    synchronized (this) {
      distribute();
      previous.ifPresent(watches::remove);
      Watch watch = new Watch(inode, FileLayout.of(file));
      watches.add(watch);
      return watch;
    }
  }

  synchronized void forget(Watch watch) {
    watches.remove(watch);
  }

  synchronized boolean isInUse() {
    return !watches.isEmpty();
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  private void distribute() throws IOException {
    drain();
    boolean isRunning = TracedDisk.read(instance.resolve("tracing_on")).equals("1");
    if (!isRunning || TracedDisk.read(instance.resolve("set_event")).lines().count() != settings.events().size()) {
      close();
      throw new IOException("another program has changed the trace");
    }
    List<Long> missedBefore = missed;
    missed = countMissed();
    for (Watch watch : watches) {
      watch.isUnknown |= !missed.equals(missedBefore) || shifted.contains(watch.inode);
      if (!written.isEmpty()) {
        watch.written.or(RoaringBitmap.and(written, watch.onDisk));
      }
    }
    written.clear();
    shifted.clear();
  }

  private List<Long> countMissed() throws IOException {
    long lost = 0;
    long read = 0;
    for (Path cpu : Directories.children(instance.resolve("per_cpu"))) {
      for (String line : Files.readAllLines(cpu.resolve("stats"))) {
        String[] field = line.split(": +", 2);
        lost += LOSSES.contains(field[0]) ? Long.parseLong(field[1]) : 0;
        read += field[0].equals("read events") ? Long.parseLong(field[1]) : 0;
      }
    }
    return List.of(lost, read - eventsRead);
  }

  private void keepDraining() {
    try {
      while (!isClosed()) {
        drain();
        LockSupport.parkNanos(DRAIN_INTERVAL.toNanos());
      }
    } catch (IOException failure) {
      log.debug("the trace of writes has ended", failure);
      close();
    }
  }

  private synchronized void drain() throws IOException {
    if (isClosed) {
      throw new IOException("the trace has ended");
    }
    for (int length = pipe.read(buffer); length > 0; length = pipe.read(buffer)) {
      text.append(new String(buffer.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE), ISO_8859_1));
      Matcher write = WRITE.matcher(text);
      int start = 0;
      for (int end = text.indexOf("\n"); end >= 0; end = text.indexOf("\n", start)) {
        if (write.region(start, end).lookingAt()) {
          disk.mark(Long.parseLong(write.group(1)), Long.parseLong(write.group(2)), written);
          eventsRead++;
        } else {
          readShift(text.substring(start, end));
        }
        start = end + 1;
      }
      text.delete(0, start);
    }
  }

  private void readShift(String line) {
    Matcher shift = SHIFT.matcher(line);
    if (shift.lookingAt()) {
      shifted.add(Long.valueOf(shift.group(1)));
      eventsRead++;
    }
  }

  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    pipe.close();
    lifeline.ifPresent(Closeables::closeQuietly);
    try {
      Files.delete(instance);
    } catch (IOException busy) {
      log.debug("the next trace removes {}", instance, busy);
    }
  }
}
