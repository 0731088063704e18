import io.swarmd.embed.Swarm;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Measures the start and the footprint of embedded swarms. It is compiled alone, against the libraries that users get. */
public final class EmbeddedSwarms {

  private static final int SWARMS = 5;
  private static final Duration GOAL = Duration.ofSeconds(2);

  private EmbeddedSwarms() {}

  public static void main(String[] arguments) {
    boolean firstMeetsGoal = startsInTime("the first swarm");
    boolean secondMeetsGoal = startsInTime("the second swarm");
    long heap = heapBytes();
    int threads = threadCount();
    List<Swarm> swarms = Stream.generate(EmbeddedSwarms::start).limit(SWARMS).toList();
    System.out.println(SWARMS + " swarms take " + (heapBytes() - heap) / 1024 + " KiB of heap and "
        + (threadCount() - threads) + " threads");
    swarms.forEach(Swarm::close);
    System.exit(firstMeetsGoal && secondMeetsGoal ? 0 : 1);
  }

  private static Swarm start() {
    return Swarm.builder().workers(1).start();
  }

  private static boolean startsInTime(String name) {
    long began = System.nanoTime();
    Swarm swarm = start();
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    swarm.close();
    boolean meetsGoal = took.compareTo(GOAL) < 0;
    System.out.println(name + " is ready after " + took.toMillis() + " ms, and " + (meetsGoal ? "meets" : "MISSES")
        + " the goal of " + GOAL.toMillis() + " ms");
    return meetsGoal;
  }

  private static long heapBytes() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  /** Unlike {@link Thread#activeCount}, this includes the platform threads that virtual threads have started. */
  private static int threadCount() {
    return ManagementFactory.getThreadMXBean().getThreadCount();
  }
}
