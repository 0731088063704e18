package io.swarmd.agent.docker.capture;

import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.text.VisibleText;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's copies of its data (docs/reference/volume-backups.md, "The kept copy"). One round runs at a time. A copy does not
 * change while it is read, and is deleted when the disk needs its space. Calls block and are thread-safe.
 */
public final class KeptCopies implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(KeptCopies.class);

  /** Of its directory. */
  public static final Set<String> ENTRIES = Set.of("copies", "rounds", "tracing-off");

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(5);
  /** Less than a day, so that a nightly backup does not miss it by a minute. */
  private static final Duration COMPARISON_INTERVAL = Duration.ofHours(20);
  private static final Duration TRACE_RETENTION = Duration.ofHours(25);
  /** Longer than the interval of weekly backups. */
  private static final Duration RETENTION = Duration.ofDays(8);
  /** From the end of a round until its upload begins. */
  private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(30);
  private static final long MAX_RESERVED_BYTES = 1L << 30;
  /** Just below the level at which a node reports its disk as nearly full. */
  private static final int MAX_USED_PERCENT = 84;

  /** What this process knows about a copy. */
  private static final class Use {
    private final Set<Cancellation> readers = new HashSet<>();
    private Optional<Path> source = Optional.empty();
    private ChangeFinder finder = ChangeFinder.COMPARISON;
    private Instant comparedAt = Instant.MIN;
    private boolean comparesAll;
    private Instant usedAt = Instant.now();
    private boolean awaitsUpload;
    private boolean isInRound;
    private boolean isChanging;

    boolean isIdle(Instant now) {
      return !isInRound && readers.isEmpty() && (!awaitsUpload || now.isAfter(usedAt.plus(UPLOAD_TIMEOUT)));
    }
  }

  private final Path copies;
  private final Path rounds;
  private final FileStore disk;
  private final Tracing tracing;
  private final Semaphore roundPermit = new Semaphore(1, true);
  private final Map<KeptCopy, Use> uses = new HashMap<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().name("kept-copies").factory());
  private boolean isSweeping;

  /** Applies the rounds that an earlier process has committed, and discards its others. */
  public KeptCopies(Path directory) throws IOException {
    this(directory, WriteTrace.Settings.STANDARD);
  }

  KeptCopies(Path directory, WriteTrace.Settings settings) throws IOException {
    this.copies = Files.createDirectories(directory.resolve("copies")).toRealPath();
    this.rounds = Files.createDirectories(directory.resolve("rounds"));
    this.disk = Files.getFileStore(copies);
    this.tracing = new Tracing(directory.resolve("tracing-off"), settings);
    for (Path round : Directories.children(rounds)) {
      finish(round);
    }
    for (Path copy : Directories.children(copies)) {
      use(new KeptCopy(copy)).usedAt = Files.getLastModifiedTime(copy).toInstant();
    }
  }

  public KeptCopy of(String name) {
    return new KeptCopy(copies.resolve(Sha256.hex(name)));
  }

  private synchronized Use use(KeptCopy copy) {
    if (!isSweeping && !timer.isShutdown()) {
      isSweeping = true;
      var _ = timer.scheduleWithFixedDelay(this::sweep, SWEEP_INTERVAL.toSeconds(), SWEEP_INTERVAL.toSeconds(), TimeUnit.SECONDS);
    }
    return uses.computeIfAbsent(copy, _ -> new Use());
  }

  /** Empty unless tracing is turned off, because it has missed a change. */
  public String tracingProblem() throws IOException {
    return tracing.problem();
  }

  /** Waits for the round before it. */
  public Round beginRound(Cancellation cancellation) throws IOException {
    while (!roundPermit.tryAcquire()) {
      cancellation.checkAfter(POLL_INTERVAL);
    }
    return new Round(this, rounds.resolve(UUID.randomUUID().toString()));
  }

  void endRound() {
    roundPermit.release();
  }

  synchronized FileCapture capture(String name, Path source, Path round) throws IOException {
    KeptCopy copy = of(name);
    Use use = use(copy);
    if (!use.source.equals(Optional.of(source))) {
      use.finder.forgetAll();
      use.finder = new TracedChanges(tracing, source);
      use.source = Optional.of(source);
    }
    use.comparesAll = Instant.now().isAfter(use.comparedAt.plus(COMPARISON_INTERVAL));
    Path inRound = round.resolve(copy.directory().getFileName());
    FileCapture capture = new FileCapture(copy, source, inRound, use.finder, new DiskRoom(this), use.comparesAll);
    use.isInRound = true;
    return capture;
  }

  /** Makes the next round of this copy compare everything, as one does each day. */
  synchronized void requireComparison(String name) {
    use(of(name)).comparedAt = Instant.MIN;
  }

  synchronized void endRound(KeptCopy copy, boolean isApplied) {
    Use use = use(copy);
    use.isInRound = false;
    use.isChanging = false;
    use.usedAt = Instant.now();
    use.awaitsUpload = isApplied;
    if (!isApplied) {
      use.finder.forgetAll();
    } else if (use.comparesAll) {
      use.comparedAt = use.usedAt;
    }
  }

  /** Waits until nothing reads the copy. */
  void beginChange(KeptCopy copy, Cancellation cancellation) throws IOException {
    while (!tryChange(copy)) {
      cancellation.checkAfter(POLL_INTERVAL);
    }
  }

  private synchronized boolean tryChange(KeptCopy copy) {
    Use use = use(copy);
    use.isChanging = use.readers.isEmpty();
    return use.isChanging;
  }

  /** A copy that cannot be updated is deleted, so that none is ever half of two moments. */
  void apply(KeptCopy copy, Path inRound, OptionalLong allocatedBytes) throws IOException {
    try {
      new CopyUpdate(copy, inRound).apply(allocatedBytes);
    } catch (IOException | RuntimeException failure) {
      deleteFiles(copy);
      Files.deleteIfExists(inRound.resolve(CopyUpdate.PLAN));
      throw failure;
    }
  }

  /** Applies what is left of a committed round, and deletes the round. */
  void finish(Path round) throws IOException {
    if (Files.exists(round.resolve(Round.COMMITTED))) {
      for (Path part : Directories.children(round).stream().filter(Files::isDirectory).toList()) {
        try {
          apply(new KeptCopy(copies.resolve(part.getFileName())), part, OptionalLong.empty());
        } catch (IOException | RuntimeException failure) {
          log.info("the next backup copies all files again: {}", failure.getMessage());
        }
      }
      Files.delete(round.resolve(Round.COMMITTED));
      Directories.sync(round);
    }
    deleteLeftover(round);
  }

  /** One that cannot be deleted must not prevent backups and restores. The next process tries again. */
  public static void deleteLeftover(Path tree) {
    try {
      Directories.deleteTree(tree);
    } catch (IOException | UncheckedIOException failure) {
      log.warn("cannot delete the temporary files of a backup in {}: {}", tree, VisibleText.value(failure.toString()));
    }
  }

  /** Ends when it is closed. */
  public interface Reading extends AutoCloseable {

    @Override
    void close();
  }

  /**
   * Keeps the copy as it is.
   *
   * @param cancellation is cancelled if the disk is about to be full
   * @throws IOException unless the copy has this version
   */
  public synchronized Reading read(String name, String version, Cancellation cancellation) throws IOException {
    Use use = use(of(name));
    if (use.isChanging || !of(name).facts().version().equals(version)) {
      throw new IOException("the local copy of " + VolumeNames.describe(name) + " was changed or deleted before its upload");
    }
    use.readers.add(cancellation);
    return () -> {
      synchronized (this) {
        use.readers.remove(cancellation);
        use.awaitsUpload = false;
      }
    };
  }

  /** Returns the bytes that the disk lacks for this many and a reserve, once idle copies have made room. */
  long makeRoom(long bytes) throws IOException {
    return makeRoom(bytes, disk);
  }

  /** The same for the disk of this directory. */
  public long makeRoom(long bytes, Path directory) throws IOException {
    return makeRoom(bytes, Files.getFileStore(directory));
  }

  private long makeRoom(long bytes, FileStore where) throws IOException {
    long needed = bytes + reserve(where);
    boolean mayHelp = needed <= where.getTotalSpace() && where.name().equals(disk.name());
    while (where.getUsableSpace() < needed && mayHelp && deleteLargestIdle()) {
      log.debug("a step needs {} bytes of disk space", needed);
    }
    return Math.max(0, needed - where.getUsableSpace());
  }

  private static long reserve(FileStore disk) throws IOException {
    return Math.min(MAX_RESERVED_BYTES, disk.getTotalSpace() / 20);
  }

  private boolean deleteLargestIdle() throws IOException {
    Map<KeptCopy, Long> sizes = new HashMap<>();
    for (KeptCopy copy : idle(Duration.ZERO)) {
      sizes.put(copy, copy.facts().allocatedBytes());
    }
    if (sizes.isEmpty()) {
      return false;
    }
    Map.Entry<KeptCopy, Long> largest = Collections.max(sizes.entrySet(), Map.Entry.comparingByValue());
    deleteIfIdle(largest.getKey());
    log.info("deleted a local copy for backups, to free {}", Amounts.bytes(largest.getValue()));
    return true;
  }

  private synchronized List<KeptCopy> idle(Duration atLeast) {
    Instant now = Instant.now();
    return uses.keySet().stream().filter(copy -> uses.get(copy).isIdle(now) && !uses.get(copy).usedAt.plus(atLeast).isAfter(now))
        .toList();
  }

  /** For data that is being removed. A copy that is in use expires later. */
  public void delete(String name) throws IOException {
    deleteIfIdle(of(name));
  }

  private void deleteIfIdle(KeptCopy copy) throws IOException {
    Path trash;
    synchronized (this) {
      Use use = uses.get(copy);
      if (use == null || !use.isIdle(Instant.now())) {
        return;
      }
      uses.remove(copy).finder.forgetAll();
      trash = moveToTrash(copy);
    }
    Directories.deleteTree(trash);
  }

  private void deleteFiles(KeptCopy copy) throws IOException {
    Directories.deleteTree(moveToTrash(copy));
  }

  /** In one step, as a listing without its files would be believed. The next process deletes all among the rounds. */
  private Path moveToTrash(KeptCopy copy) throws IOException {
    Path trash = rounds.resolve(UUID.randomUUID().toString());
    if (Files.exists(copy.directory())) {
      DurableFile.rename(copy.directory(), trash);
    }
    return trash;
  }

  private void sweep() {
    try {
      for (KeptCopy copy : idle(RETENTION)) {
        deleteIfIdle(copy);
      }
      endUnusedTraces();
      while (isNearlyFull() && deleteLargestIdle()) {
        log.debug("the disk of {} is nearly full", copies);
      }
      if (disk.getUsableSpace() < reserve(disk) / 2) {
        cancelReaders();
      }
    } catch (IOException | RuntimeException failure) {
      log.debug("the local copies for backups were not checked", failure);
    }
  }

  private void endUnusedTraces() {
    if (roundPermit.tryAcquire()) {
      try {
        synchronized (this) {
          idle(TRACE_RETENTION).forEach(copy -> uses.get(copy).finder.forgetAll());
        }
        tracing.closeUnused();
      } finally {
        roundPermit.release();
      }
    }
  }

  private boolean isNearlyFull() throws IOException {
    long used = disk.getTotalSpace() - disk.getUnallocatedSpace();
    return used * 100 > (used + disk.getUsableSpace()) * MAX_USED_PERCENT;
  }

  private synchronized void cancelReaders() {
    uses.values().forEach(use -> use.readers.forEach(reader -> reader.cancel("its node needs the disk space of the local copy")));
  }

  @Override
  public void close() {
    timer.shutdownNow();
    tracing.close();
  }
}
