package io.swarmd.bench.measure;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The CPU time that other programs used during a step. It excludes this process, the commands it ran to their end, the
 * managers, and their child processes, even if they started or ended during the step.
 */
public final class OtherPrograms {

  private static final double NANOS_PER_SECOND = 1e9;

  private static final long SELF = ProcessHandle.current().pid();

  private final long startNanos = System.nanoTime();
  private final double machineBefore = ProcessUse.machineCpuSeconds();
  private final Map<Long, Double> before;
  private final Set<Long> children =
      ProcessHandle.current().children().map(ProcessHandle::pid).collect(Collectors.toSet());

  private OtherPrograms(List<Long> managers) {
    this.before = used(managers);
  }

  /**
   * The usage over a period.
   *
   * @param cpuSeconds the total of all other programs
   */
  public record Usage(double seconds, double cpuSeconds) {

    public static final Usage NONE = new Usage(0, 0);

    public Usage plus(Usage other) {
      return new Usage(seconds + other.seconds, cpuSeconds + other.cpuSeconds);
    }

    /** The average number of busy CPU cores. */
    public double cores() {
      return seconds == 0 ? 0 : cpuSeconds / seconds;
    }
  }

  /** Starts the measurement with the managers that run now. */
  public static OtherPrograms watch(List<Long> managers) {
    return new OtherPrograms(managers);
  }

  /** The usage until now, with the managers that run now. */
  public Usage until(List<Long> managers) {
    double all = ProcessUse.machineCpuSeconds() - machineBefore;
    double others = all - ours(before, used(managers), children);
    return new Usage((System.nanoTime() - startNanos) / NANOS_PER_SECOND, Math.max(0, others));
  }

  /**
   * The CPU time of an ended child is added to this process, so its earlier usage must be subtracted. The time of other ended
   * processes is lost.
   */
  static double ours(Map<Long, Double> before, Map<Long, Double> now, Set<Long> children) {
    double began = before.entrySet().stream()
        .filter(process -> now.containsKey(process.getKey()) || children.contains(process.getKey()))
        .mapToDouble(Map.Entry::getValue).sum();
    return now.values().stream().mapToDouble(Double::doubleValue).sum() - began;
  }

  private static Map<Long, Double> used(List<Long> managers) {
    Stream<Long> theirs = managers.stream().flatMap(manager -> ProcessHandle.of(manager).stream())
        .flatMap(manager -> Stream.concat(Stream.of(manager), manager.descendants())).map(ProcessHandle::pid);
    return Stream.concat(Stream.of(SELF), theirs).distinct()
        .collect(Collectors.toMap(pid -> pid, ProcessUse::cpuSecondsWithChildren));
  }
}
