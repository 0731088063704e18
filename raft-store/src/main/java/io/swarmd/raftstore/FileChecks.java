package io.swarmd.raftstore;

import io.swarmd.raftstore.inspection.LogEntries;
import io.swarmd.raftstore.state.DamagedState;
import io.swarmd.raftstore.state.StalledStoreException;
import io.swarmd.raftstore.state.StateDirectory;
import io.swarmd.raftstore.state.StateKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the disk and the files of a running manager. {@link #tick} is for one loop; any thread may call the rest. */
final class FileChecks {
  private static final Logger log = LoggerFactory.getLogger(FileChecks.class);
  private static final int TICKS_PER_FILE_CHECK = 20;

  private final StateDirectory directory;
  private final Path current;
  private final StateKeeper keeper;
  private final Supplier<Optional<RunningNode>> running;
  private final Consumer<Throwable> onFailure;
  private final DiskWatch disk;
  private final LogWriterWatch writer = new LogWriterWatch();
  private long ticks;
  private volatile boolean suspended;
  private volatile Optional<String> unrepairedDamage = Optional.empty();

  /** @param current the group's {@code current} directory */
  FileChecks(StateDirectory directory, Path current, StateKeeper keeper, Supplier<Optional<RunningNode>> running,
      Consumer<Throwable> onFailure) {
    this.directory = directory;
    this.current = current;
    this.keeper = keeper;
    this.running = running;
    this.onFailure = onFailure;
    this.disk = new DiskWatch(directory.root(), DiskWatch::writeFile);
  }

  /** Reads all files that a restart or another manager would need. The log's newest segment is in memory. */
  CompletableFuture<Void> verify() {
    return keeper.verify().thenRunAsync(() -> {
      try {
        LogEntries.verify(current, keeper.applied().index());
      } catch (IOException damaged) {
        // The only manager rebuilds its log from its state.
        reportDeletionOr(() -> damagedWhileRunning(damaged, members() != 2));
      }
    }, Thread::startVirtualThread);
  }

  /**
   * A leader whose disk hangs could not even record a handover, so it stops sending. For a follower, or a leader that the others
   * cannot replace, that would only turn slow writes into failed ones.
   *
   * @param elapsedTicks more than one only if no write was pending at the last call
   */
  void tick(int elapsedTicks) {
    running.get().filter(now -> now.info().isAlive()).ifPresent(now -> {
      disk.tick(keeper.applied().index(), now.lastLoggedIndex());
      suspended = disk.hangs() && (suspended || (now.info().isLeader() && members() > 2));
      now.outgoing().suspend(suspended);
      if (writer.hasStopped(now.division().getRaftLog().getFlushIndex(), now.lastLoggedIndex(), disk.hangs())) {
        onFailure.accept(new StalledStoreException("the Raft log has written no entry for a minute"));
      }
      ticks += elapsedTicks;
      if (ticks >= TICKS_PER_FILE_CHECK) {
        ticks = 0;
        // Writes to open files succeed after these are deleted, so nothing else would notice before the next election.
        reportDeletionOr(() -> {});
      }
    });
  }

  /** If the files were deleted, that is the cause of any other failure, and it decides whether this manager stops. */
  void reportDeletionOr(Runnable otherwise) {
    Stream.of(directory.memberFile(), current).filter(_ -> running.get().isPresent()).filter(Files::notExists).findFirst()
        .ifPresentOrElse(file -> damagedWhileRunning(new DamagedState(file, "it was deleted"), members() > 2), otherwise);
  }

  /** A manager that could not be repaired keeps running: its memory may hold the only copy, or the quorum needs it. */
  private void damagedWhileRunning(IOException cause, boolean repairable) {
    if (repairable) {
      onFailure.accept(cause);
    } else if (unrepairedDamage.isEmpty()) {
      unrepairedDamage = Optional.of(cause.getMessage());
      log.error("this manager may not restart, so create a backup now: {}", cause.getMessage());
    }
  }

  private int members() {
    return running.get().map(now -> now.division().getRaftConf().getCurrentPeers().size()).orElse(0);
  }

  Optional<String> unrepairedDamage() {
    return unrepairedDamage;
  }

  boolean isSuspended() {
    return suspended;
  }

  boolean diskHangs() {
    return disk.hangs();
  }
}
