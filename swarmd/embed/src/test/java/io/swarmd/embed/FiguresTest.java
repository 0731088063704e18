package io.swarmd.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints the results for testing/bench/README.md; run it on an idle machine, in a fresh JVM. */
@Tag("soak")
class FiguresTest {

  private static final int SWARMS = 5;
  private static final Duration GOAL = Duration.ofSeconds(2);

  private static Swarm timed(String what) {
    long began = System.nanoTime();
    Swarm swarm = Swarm.builder().workers(1).start();
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    System.out.println(what + " is ready after " + took.toMillis() + " ms; the goal is " + GOAL.toMillis() + " ms");
    assertThat(swarm.nodes()).hasSize(2);
    return swarm;
  }

  private static long heapBytes() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  /** Unlike {@link Thread#activeCount}, this includes the platform threads that virtual threads have started. */
  private static int threadCount() {
    return ManagementFactory.getThreadMXBean().getThreadCount();
  }

  @Test
  void measuresStartupTimeAndFootprint() {
    timed("the first swarm").close();
    timed("the second swarm").close();
    long before = heapBytes();
    int threads = threadCount();
    List<Swarm> swarms = Stream.generate(() -> Swarm.builder().workers(1).start()).limit(SWARMS).toList();
    System.out.println(SWARMS + " swarms take " + (heapBytes() - before) / 1024 + " KiB of heap and "
        + (threadCount() - threads) + " threads");
    swarms.forEach(Swarm::close);
  }
}
