package io.swarmd.raftstore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a disk that hangs. Entries can stall for many reasons, so after a second without progress this writes a file, and only
 * blames the disk if that takes too long as well. It counts ticks, which a paused process does not get. Used on one loop.
 */
final class DiskWatch {
  static final int TICKS_UNTIL_PROBE = 10;
  static final int MAX_PROBE_TICKS = 30;

  private static final Logger log = LoggerFactory.getLogger(DiskWatch.class);

  private final Path directory;
  private final Function<Path, CompletableFuture<Void>> prober;
  private CompletableFuture<Void> probe = CompletableFuture.completedFuture(null);
  private long lastApplied;
  private int ticks;
  private volatile boolean hangs;

  DiskWatch(Path directory, Function<Path, CompletableFuture<Void>> prober) {
    this.directory = directory;
    this.prober = prober;
  }

  /** An error is a response too: the log reports its own. */
  static CompletableFuture<Void> writeFile(Path directory) {
    return CompletableFuture.runAsync(() -> {
      try {
        Files.write(directory.resolve("probe"), new byte[1], StandardOpenOption.CREATE, StandardOpenOption.WRITE,
            StandardOpenOption.SYNC);
      } catch (IOException failure) {
        log.debug("the disk probe failed", failure);
      }
    }, Thread.ofPlatform().daemon().name("disk-probe")::start);
  }

  void tick(long applied, long logged) {
    ticks++;
    if (!probe.isDone()) {
      if (ticks == MAX_PROBE_TICKS) {
        hangs = true;
        log.error("the disk of {} does not complete writes", directory);
      }
    } else if (hangs) {
      hangs = false;
      ticks = 0;
      log.info("the disk of {} completes writes again", directory);
    } else if (applied != lastApplied || applied >= logged) {
      lastApplied = applied;
      ticks = 0;
    } else if (ticks >= TICKS_UNTIL_PROBE) {
      ticks = 0;
      probe = prober.apply(directory);
    }
  }

  /** Any thread may call. */
  boolean hangs() {
    return hangs;
  }
}
