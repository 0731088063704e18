package io.swarmd.swarmd.machine;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryNotificationInfo;
import java.lang.management.MemoryPoolMXBean;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.management.NotificationEmitter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Triggers a collection of old objects once they take three times the memory of those still in use. Java's serial collector would
 * wait until they fill the heap, a quarter of the machine's memory, and then pause the program for a second or two.
 */
public final class OldGenerationGc {

  private static final Logger log = LoggerFactory.getLogger(OldGenerationGc.class);
  /** The serial collector's name for the memory of old objects. Other collectors clean it while the program runs. */
  private static final String OLD_OBJECTS = "Tenured Gen";
  private static final long MIN_THRESHOLD_BYTES = 192L << 20;
  private static final int GROWTH_FACTOR = 3;
  private static final int START_SECONDS = 10;

  private OldGenerationGc() {}

  /** Applies to the whole process; call it at the end of the start. Before that there is no garbage, but other work. */
  public static void limit() {
    Executor later = CompletableFuture.delayedExecutor(START_SECONDS, TimeUnit.SECONDS);
    later.execute(() -> ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getName().equals(OLD_OBJECTS)).forEach(OldGenerationGc::watch));
  }

  static void watch(MemoryPoolMXBean old) {
    old.setUsageThreshold(bound(0, old.getUsage().getMax()));
    NotificationEmitter memory = (NotificationEmitter) ManagementFactory.getMemoryMXBean();
    memory.addNotificationListener((exceeded, nothing) -> collect(old),
        notification -> notification.getType().equals(MemoryNotificationInfo.MEMORY_THRESHOLD_EXCEEDED), null);
  }

  private static void collect(MemoryPoolMXBean old) {
    System.gc();
    long used = old.getUsage().getUsed();
    old.setUsageThreshold(bound(used, old.getUsage().getMax()));
    log.debug("{} MiB of old objects are in use", used >> 20);
  }

  /** How many bytes old objects may take, given the bytes in use after the last collection. */
  static long bound(long used, long max) {
    return Math.min(Math.max(MIN_THRESHOLD_BYTES, GROWTH_FACTOR * used), max);
  }
}
