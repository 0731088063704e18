package io.swarmd.swarmd.machine;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns memory to the system once a burst of work is over: free heap, and what {@link StartUpMemory} releases. A busy process
 * is left alone.
 */
public final class IdleMemory {

  private static final Logger log = LoggerFactory.getLogger(IdleMemory.class);
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final String MIN_FREE = "MinHeapFreeRatio";
  private static final String MAX_FREE = "MaxHeapFreeRatio";
  private static final Duration INTERVAL = Duration.ofSeconds(15);

  /** A twentieth of a core. */
  private static final Duration MAX_IDLE_CPU_TIME = INTERVAL.dividedBy(20);
  private static final long MIN_GROWTH_BYTES = 8L << 20;

  /** For a minute after a burst, threads end and the compilers free memory. The first and the last interval release it. */
  private static final int SETTLING_INTERVALS = 4;

  /** A full collection pauses the process for a millisecond or two for each MiB that is in use. */
  private static final long MAX_COLLECTED_BYTES = 128L << 20;

  /** What the process has used so far, and holds now. */
  record Usage(Duration cpuTime, long privateBytes, long heapBytes, long usedHeapBytes) {}

  enum Action { NONE, RELEASE, COLLECT_AND_RELEASE }

  private Usage last;

  /** The usage after the last release. */
  private Usage settled;
  private int idleIntervals;

  IdleMemory(Usage first) {
    last = first;
    settled = new Usage(Duration.ZERO, 0, first.heapBytes(), 0);
  }

  /** Applies to the whole process, so it is not for programs that embed swarmd. */
  public static void watch() {
    long initialHeap = Runtime.getRuntime().totalMemory();
    new IdleMemory(new Usage(Duration.ZERO, 0, initialHeap, 0)).checkLater();
  }

  private void checkLater() {
    CompletableFuture.delayedExecutor(INTERVAL.toSeconds(), TimeUnit.SECONDS).execute(this::check);
  }

  private void check() {
    try {
      Action action = next(measure());
      if (action == Action.COLLECT_AND_RELEASE) {
        shrinkHeap();
      }
      if (action != Action.NONE) {
        StartUpMemory.release();
        // On a slow machine, this work would otherwise count as the next burst.
        last = measure();
      }
    } catch (IOException | RuntimeException unable) {
      log.debug("cannot release idle memory", unable);
    }
    checkLater();
  }

  /** With its usual settings, Java would keep up to 70% of the heap free, which suits a busy process. */
  static void shrinkHeap() {
    HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    String min = options.getVMOption(MIN_FREE).getValue();
    String max = options.getVMOption(MAX_FREE).getValue();
    try {
      options.setVMOption(MIN_FREE, "0");
      options.setVMOption(MAX_FREE, "10");
      System.gc();
    } finally {
      options.setVMOption(MAX_FREE, max);
      options.setVMOption(MIN_FREE, min);
    }
  }

  /** Call this once for each interval. */
  Action next(Usage now) {
    boolean isIdle = now.cpuTime().minus(last.cpuTime()).compareTo(MAX_IDLE_CPU_TIME) <= 0;
    last = now;
    if (!isIdle) {
      idleIntervals = 0;
      return Action.NONE;
    }
    if (idleIntervals == SETTLING_INTERVALS) {
      idleIntervals = 0;
      settled = now;
    }
    if (idleIntervals == 0 && now.privateBytes() < settled.privateBytes() + MIN_GROWTH_BYTES) {
      return Action.NONE;
    }
    idleIntervals++;
    if (idleIntervals > 1) {
      return idleIntervals == SETTLING_INTERVALS ? Action.RELEASE : Action.NONE;
    }
    boolean shrinks = now.heapBytes() >= settled.heapBytes() + MIN_GROWTH_BYTES && now.usedHeapBytes() <= MAX_COLLECTED_BYTES;
    return shrinks ? Action.COLLECT_AND_RELEASE : Action.RELEASE;
  }

  static Usage measure() throws IOException {
    long privateKib = Files.readAllLines(STATUS).stream().filter(line -> line.startsWith("RssAnon:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).sum();
    Runtime heap = Runtime.getRuntime();
    return new Usage(ProcessHandle.current().info().totalCpuDuration().orElseThrow(), privateKib << 10, heap.totalMemory(),
        heap.totalMemory() - heap.freeMemory());
  }
}
