package io.swarmd.raftstore.state;

import io.swarmd.raftstore.sealing.Sealer;
import io.swarmd.store.Change;
import io.swarmd.store.ReplicatedLog.Stored;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the applied state to disk in the background (design notes, E2). Applied changes are queued; one thread encodes, encrypts
 * and writes them in batches, and only the last version of an object that changed more than once. It also takes the snapshots,
 * after a number of log bytes or some time, so that applying never waits for one.
 */
public final class StateKeeper implements AutoCloseable {

  /** When a snapshot is taken. */
  public record SnapshotRule(long logBytes, Duration interval) {}

  /** A damaged file was replaced from this manager's other files, at this {@link System#nanoTime}. */
  public record LocalRepair(String description, long nanos) {
    public Duration age() {
      return Duration.ofNanos(System.nanoTime() - nanos);
    }
  }

  private static final Logger log = LoggerFactory.getLogger(StateKeeper.class);

  /**
   * The pause between batches that were not full. A starting task changes five times within about a second, and is then written
   * once. Changes not yet written when the process is killed are replayed from the log.
   */
  private static final Duration GATHERING = Duration.ofSeconds(1);
  /** Only a leader can tell which entries to replay. Until there is one, a manager that crashed has just what was flushed. */
  private static final Duration FLUSH_DELAY = Duration.ofSeconds(5);
  /** Flushes cause compactions, which rewrite the state. So a large one is flushed less often. */
  private static final long BYTES_PER_SECOND = 1 << 20;

  private final Path directory;
  private final Sealer sealer;
  private final Snapshots snapshots;
  private final SnapshotSchedule schedule;
  private final Consumer<Throwable> onFailure;
  private final WriteQueue queue;
  private boolean writing;
  private boolean closed;
  private StateDatabase database;
  private volatile Position applied;
  private volatile RecentPositions recent;
  private Position written;
  private Thread thread;
  /** Used by the writing thread only, except for the flag that starts it. */
  private final Reencryption reencryption = new Reencryption();
  private boolean reencryptAll;
  /** When written changes are flushed, in {@link System#nanoTime}; empty if there are none. For the writing thread only. */
  private OptionalLong flushAt = OptionalLong.empty();
  /** Requests to check the files, for the writing thread. */
  private final Queue<CompletableFuture<Void>> checks = new ConcurrentLinkedQueue<>();
  private volatile Optional<LocalRepair> lastRepair = Optional.empty();
  private volatile Runnable beforeWriting = () -> {};

  /**
   * Opens the state on disk, or the newest snapshot when that is ahead (a snapshot was installed, and the process ended before it
   * was taken over).
   *
   * @param onFailure called once when the state can no longer be written
   * @throws IOException with one clear line when it cannot be read
   */
  public StateKeeper(Path directory, Sealer sealer, Snapshots snapshots, SnapshotRule rule,
      Consumer<Throwable> onFailure) throws IOException {
    this.directory = directory;
    this.sealer = sealer;
    this.snapshots = snapshots;
    this.queue = new WriteQueue(rule.logBytes());
    this.schedule = new SnapshotSchedule(snapshots, rule.logBytes(), rule.interval());
    this.onFailure = onFailure;
    try {
      open();
    } catch (IOException | RuntimeException failure) {
      close();
      throw failure;
    }
  }

  private void open() throws IOException {
    use(StateDatabase.openOrSetAside(directory, sealer, this::repaired));
    Optional<Path> newer = snapshots.newerThan(applied.index(), sealer);
    if (newer.isPresent()) {
      database.close();
      database = null;
      // Raft continues after its newest snapshot; a state that is behind it would lack the entries in between.
      StateDatabase.restore(newer.get(), directory);
      use(StateDatabase.open(directory, sealer));
    }
    written = applied;
    recent = new RecentPositions();
    recent.add(applied);
  }

  private void repaired(String description) {
    lastRepair = Optional.of(new LocalRepair(description, System.nanoTime()));
  }

  public Optional<LocalRepair> lastRepair() {
    return lastRepair;
  }

  /** Reads the snapshots and the database in the background, and replaces damaged snapshots. */
  public synchronized CompletableFuture<Void> verify() {
    CompletableFuture<Void> check = new CompletableFuture<>();
    checks.add(check);
    LockSupport.unpark(thread);
    notifyAll();
    return check;
  }

  private void verifyIfRequested() throws IOException {
    for (CompletableFuture<Void> check = checks.poll(); check != null; check = checks.poll()) {
      database.verify();
      Optional<Path> damaged = snapshots.findDamaged(sealer);
      if (damaged.isPresent() && written.index() >= 0) {
        snapshots.take(database, written);
        log.warn("the snapshot {} was damaged, and is written again: check the disk", damaged.get());
        repaired("the snapshot " + damaged.get() + " was damaged, and written again");
      }
      check.complete(null);
    }
  }

  private void use(StateDatabase opened) throws IOException {
    database = opened;
    try {
      applied = database.position();
    } catch (IOException unreadable) {
      database.close();
      database = null;
      throw unreadable;
    }
  }

  /**
   * Ensures that a log that starts at this entry is usable: takes a lost snapshot again.
   *
   * @throws IOException when neither state nor snapshot include everything before that entry
   */
  public void coverUpTo(long firstInLog) throws IOException {
    if (firstInLog <= snapshots.latestIndex() + 1) {
      return;
    }
    if (firstInLog > applied.index() + 1) {
      throw new DamagedState(directory, "the Raft log begins at entry " + firstInLog
          + ", and neither this state nor a snapshot holds what comes before");
    }
    log.warn("the snapshot the Raft log relies on is missing, and taken again from the state in {}", directory);
    snapshots.take(database, applied);
  }

  /** The index of the newest snapshot; -1 when there is none. */
  public long snapshotIndex() {
    return snapshots.latestIndex();
  }

  /** The task runs on the writing thread before each batch. What is not written is applied again at the next start. */
  public void beforeWriting(Runnable task) {
    beforeWriting = task;
  }

  /** Starts the writing thread. */
  public synchronized void start() {
    thread = Thread.ofPlatform().daemon().name("raft-state").start(this::run);
  }

  /** The position of the applied state, written or not. */
  public Position applied() {
    return applied;
  }

  /** The position after an entry that was applied recently. */
  public Optional<Position> recentPosition(long index) {
    return recent.at(index);
  }

  /** Passes the objects on disk to the reader. Call it only before the first entry is applied, or just after a restore. */
  public void read(Consumer<Iterable<Stored>> reader) throws IOException {
    database.read(reader);
    if (database.hasOldKeys()) {
      sealAgain();
    }
  }

  /** Another key is current: encrypts everything on disk with it in the background, and then takes a snapshot. */
  public synchronized void sealAgain() {
    reencryptAll = true;
    notifyAll();
  }

  /** Queues the changes of an entry. Blocks while too much is queued. */
  public synchronized void apply(Position position, List<Change<?>> changes, int bytes) {
    recent.add(position);
    applied = position;
    while (queue.isFull() && !closed && database != null) {
      pauseQuietly(Long.MAX_VALUE);
    }
    if (database == null || closed) {
      return;
    }
    queue.add(new AppliedEntry(position, changes, bytes));
    if (queue.fillsBatch()) {
      LockSupport.unpark(thread);
    }
    notifyAll();
  }

  /** Records the position of an entry that changed nothing. */
  public synchronized void skip(long term, long index) {
    apply(applied.at(term, index), List.of(), 0);
  }

  /** No thread that waits here is meant to be interrupted; if one is, it checks its condition and waits again. */
  private void pauseQuietly(long nanos) {
    try {
      TimeUnit.NANOSECONDS.timedWait(this, nanos);
    } catch (InterruptedException ignored) {
      log.debug("a wait for the state to be written was interrupted");
    }
  }

  private void run() {
    try {
      for (Optional<List<AppliedEntry>> steps = next(); steps.isPresent(); steps = next()) {
        if (!steps.get().isEmpty()) {
          write(steps.get());
          schedule.takeIfDue(database, written);
        }
        flushIfDue();
        reencryptSome();
        verifyIfRequested();
        if (done() && !steps.get().isEmpty()) {
          LockSupport.parkNanos(GATHERING.toNanos());
        }
      }
    } catch (IOException | RuntimeException | Error failure) {
      synchronized (this) {
        closed = true;
        writing = false;
        notifyAll();
      }
      onFailure.accept(failure);
    }
  }

  /** The next batch to write; empty once closed. Changes queued before closing are still returned. */
  private synchronized Optional<List<AppliedEntry>> next() {
    while (queue.isEmpty() && (closed || database == null || !reencryptAll && !reencryption.underWay() && checks.isEmpty())) {
      if (closed) {
        return Optional.empty();
      }
      long left = database == null ? Long.MAX_VALUE : nanosUntilFlush();
      if (left <= 0) {
        break;
      }
      pauseQuietly(left);
    }
    writing = true;
    if (reencryptAll) {
      reencryptAll = false;
      reencryption.begin();
    }
    return Optional.of(queue.take());
  }

  private void write(List<AppliedEntry> steps) throws IOException {
    Position position = steps.getLast().position();
    beforeWriting.run();
    database.write(AppliedEntry.lastChanges(steps), position);
    if (flushAt.isEmpty()) {
      flushAt = OptionalLong.of(System.nanoTime() + FLUSH_DELAY.plusSeconds(database.size() / BYTES_PER_SECOND).toNanos());
    }
    long bytes = AppliedEntry.bytes(steps);
    synchronized (this) {
      written = position;
      queue.written(bytes);
      schedule.written(bytes);
      notifyAll();
    }
  }

  private long nanosUntilFlush() {
    return flushAt.isEmpty() ? Long.MAX_VALUE : flushAt.getAsLong() - System.nanoTime();
  }

  private void flushIfDue() throws IOException {
    if (nanosUntilFlush() <= 0) {
      flushAt = OptionalLong.empty();
      database.flush();
    }
  }

  private void reencryptSome() throws IOException {
    if (reencryption.underWay() && reencryption.step(database)) {
      database.write(List.of(), written);
      database.compact();
      if (written.index() >= 0) {
        schedule.takeOnly(database, written);
      }
      log.info("the state in {} is sealed with the data key in use", directory);
    }
  }

  /** Ends a batch; returns whether to wait for more changes before the next. */
  private synchronized boolean done() {
    writing = false;
    notifyAll();
    return !closed && !queue.fillsBatch();
  }

  /** Closes the database because it is about to be replaced; changes applied from now on are not written. */
  public synchronized void suspend() {
    while (writing) {
      pauseQuietly(Long.MAX_VALUE);
    }
    queue.clear();
    reencryption.giveUp();
    if (database != null) {
      database.close();
      database = null;
    }
    notifyAll();
  }

  /** Opens the snapshot that was installed. */
  public synchronized void restore() throws IOException {
    snapshots.refresh();
    open();
    if (applied.index() < snapshots.highestIndex()) {
      throw new DamagedState(directory, "the received snapshot cannot be read");
    }
    schedule.restart();
    notifyAll();
  }

  /** Writes all queued changes, syncs them to disk and closes the files. */
  @Override
  public void close() {
    Thread writer;
    synchronized (this) {
      closed = true;
      writer = thread;
      LockSupport.unpark(writer);
      notifyAll();
    }
    joinQuietly(writer);
    synchronized (this) {
      if (database != null) {
        flushQuietly();
        database.close();
        database = null;
      }
    }
  }

  private void flushQuietly() {
    try {
      database.flush();
    } catch (IOException refused) {
      log.warn("{}; it is replayed at the next start", refused.getMessage());
    }
  }

  private static void joinQuietly(Thread writer) {
    if (writer != null && writer != Thread.currentThread()) {
      try {
        writer.join();
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Decides when a snapshot is due, by applied log bytes and by time, and takes it. Any thread may call. */
  private static final class SnapshotSchedule {

    private final Snapshots snapshots;
    private final long logBytes;
    private final long intervalNanos;
    private long bytesSinceLast;
    private long lastNanos = System.nanoTime();

    SnapshotSchedule(Snapshots snapshots, long logBytes, Duration interval) {
      this.snapshots = snapshots;
      this.logBytes = logBytes;
      this.intervalNanos = interval.toNanos();
    }

    synchronized void written(long bytes) {
      bytesSinceLast += bytes;
    }

    /** An installed snapshot includes everything written before. */
    synchronized void restart() {
      bytesSinceLast = 0;
    }

    synchronized void takeIfDue(StateDatabase database, Position position) throws IOException {
      long age = System.nanoTime() - lastNanos;
      if (bytesSinceLast >= logBytes || bytesSinceLast > 0 && age >= intervalNanos) {
        long began = System.nanoTime();
        snapshots.take(database, position);
        taken();
        log.debug("snapshot at {} took {} ms", position, (lastNanos - began) / 1_000_000);
      }
    }

    /** Takes a snapshot and deletes all others. */
    synchronized void takeOnly(StateDatabase database, Position position) throws IOException {
      snapshots.takeOnly(database, position);
      taken();
    }

    private void taken() {
      bytesSinceLast = 0;
      lastNanos = System.nanoTime();
    }
  }

  /**
   * Encrypts the database's objects again when their key is no longer current, a limited number at a time. For the writing thread
   * only.
   */
  private static final class Reencryption {

    /** The most objects checked before newly applied changes are written. */
    private static final int OBJECTS = 256;
    private static final byte[] BEGINNING = {};

    private Optional<byte[]> next = Optional.empty();

    /** Starts, or starts over. */
    void begin() {
      next = Optional.of(BEGINNING);
    }

    void giveUp() {
      next = Optional.empty();
    }

    boolean underWay() {
      return next.isPresent();
    }

    /** Processes some objects; returns whether that was the last step. */
    boolean step(StateDatabase database) throws IOException {
      next = database.reencrypt(next.orElse(BEGINNING), OBJECTS);
      return next.isEmpty();
    }
  }
}
