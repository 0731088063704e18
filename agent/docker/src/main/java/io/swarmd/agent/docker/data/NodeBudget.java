package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.capture.KeptCopies;
import io.swarmd.agent.docker.capture.TooLargeException;
import io.swarmd.model.resource.Amounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * Admits the steps of backups and restores on a node, so that together they leave its memory and its disk to the tasks. Calls
 * block and are thread-safe.
 */
final class NodeBudget {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** What restic needs for a small repository. */
  private static final long PROCESS_BYTES = 128L << 20;

  /** Each lane runs one restic at a time. */
  enum Lane {
    BACKGROUND,
    /** Somebody waits for the data. */
    URGENT
  }

  /** Ends when it is closed. */
  interface Admission extends AutoCloseable {

    Admission UNCOUNTED = () -> { };

    @Override
    void close();
  }

  private final Set<Lane> busy = EnumSet.noneOf(Lane.class);
  private long reservedBytes;

  Admission admit(Lane lane, StepContext step) throws IOException {
    while (!tryAdmit(lane)) {
      step.report("it waits for another transfer of its node, such as that of an image");
      step.cancellation().checkAfter(POLL_INTERVAL);
    }
    step.report("");
    return () -> release(lane);
  }

  /** The first process always runs, as nothing would free memory for it. */
  private synchronized boolean tryAdmit(Lane lane) throws IOException {
    return (busy.isEmpty() || availableMemory() >= 2 * PROCESS_BYTES) && busy.add(lane);
  }

  private synchronized void release(Lane lane) {
    busy.remove(lane);
  }

  /** In bytes. */
  static long availableMemory() throws IOException {
    return Files.readAllLines(Path.of("/proc/meminfo")).stream().filter(line -> line.startsWith("MemAvailable:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10).findFirst().orElse(Long.MAX_VALUE);
  }

  /**
   * Sets disk space aside for a download, so that two do not count on the same.
   *
   * @throws TooLargeException if it is not free
   */
  Admission reserve(long bytes, Path directory, KeptCopies copies) throws IOException {
    long all = add(bytes);
    Admission reservation = () -> add(-bytes);
    try {
      long missing = copies.makeRoom(all, directory);
      if (missing > 0) {
        throw new TooLargeException("lacks " + Amounts.bytes(missing) + " of disk space");
      }
      return reservation;
    } catch (IOException failure) {
      reservation.close();
      throw failure;
    }
  }

  private synchronized long add(long bytes) {
    reservedBytes += bytes;
    return reservedBytes;
  }
}
