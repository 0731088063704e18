package io.swarmd.bench.measure;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The resource usage of a process, as reported by the kernel.
 *
 * @param cpuSeconds user and system time
 * @param residentKib current memory
 * @param peakKib maximum memory so far
 */
public record ProcessUse(double cpuSeconds, long residentKib, long peakKib) {

  /** The clock tick of /proc, which is always 1/100 s. */
  private static final double TICKS_PER_SECOND = 100;
  /** Indexes after the process name, which is in parentheses and may contain any characters. */
  private static final int USER_TICKS = 11;
  private static final int SYSTEM_TICKS = 12;
  private static final int ENDED_CHILDREN_SYSTEM_TICKS = 14;

  /** Nothing used. */
  public static final ProcessUse NONE = new ProcessUse(0, 0, 0);

  /**
   * Reads the usage of a process.
   *
   * @throws IllegalArgumentException if the process does not exist
   */
  public static ProcessUse of(long pid) {
    Path process = Path.of("/proc", Long.toString(pid));
    try {
      return parse(Files.readString(process.resolve("stat")), Files.readAllLines(process.resolve("status")));
    } catch (IOException gone) {
      throw new IllegalArgumentException("there is no process " + pid + " to measure", gone);
    }
  }

  /** The resident memory that is in no file. */
  public static double anonymousMib(long pid) {
    try {
      return kib(Files.readAllLines(Path.of("/proc", Long.toString(pid), "status")), "RssAnon:") / 1024.0;
    } catch (IOException gone) {
      throw new UncheckedIOException(gone);
    }
  }

  /** How often the present threads of a process were given a processor. */
  public static long wakeUps(long pid) {
    long sum = 0;
    for (File thread : new File("/proc/" + pid + "/task").listFiles()) {
      try {
        sum += Long.parseLong(Files.readString(thread.toPath().resolve("schedstat")).strip().replaceFirst(".* ", ""));
      } catch (IOException ended) {
        // It no longer counts.
      }
    }
    return sum;
  }

  /** The usage of this process. */
  public static ProcessUse ofSelf() {
    return of(ProcessHandle.current().pid());
  }

  static ProcessUse parse(String stat, List<String> status) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    double ticks = Double.parseDouble(fields[USER_TICKS]) + Double.parseDouble(fields[SYSTEM_TICKS]);
    return new ProcessUse(ticks / TICKS_PER_SECOND, kib(status, "VmRSS:"), kib(status, "VmHWM:"));
  }

  private static long kib(List<String> status, String name) {
    return status.stream().filter(line -> line.startsWith(name)).findFirst()
        .map(line -> Long.parseLong(line.substring(name.length()).replace("kB", "").strip())).orElse(0L);
  }

  /** The CPU seconds of a process and its ended children; 0 if the process does not exist. */
  static double cpuSecondsWithChildren(long pid) {
    try {
      return cpuSecondsWithChildren(Files.readString(Path.of("/proc", Long.toString(pid), "stat")));
    } catch (IOException gone) {
      return 0;
    }
  }

  static double cpuSecondsWithChildren(String stat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    double ticks = 0;
    for (int place = USER_TICKS; place <= ENDED_CHILDREN_SYSTEM_TICKS; place++) {
      ticks += Double.parseDouble(fields[place]);
    }
    return ticks / TICKS_PER_SECOND;
  }

  /** The CPU seconds used or stolen since the machine started, without idle and I/O wait time. */
  public static double machineCpuSeconds() {
    try {
      return machineCpuSeconds(Files.readAllLines(Path.of("/proc/stat")).getFirst());
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Fields: user, nice, system, idle, iowait, irq, softirq, steal. Other virtual machines distort a result like any program. */
  static double machineCpuSeconds(String line) {
    String[] fields = line.strip().split(" +");
    double busy = 0;
    for (int place : new int[] {1, 2, 3, 6, 7, 8}) {
      busy += Double.parseDouble(fields[place]);
    }
    return busy / TICKS_PER_SECOND;
  }

  ProcessUse plus(ProcessUse other) {
    return new ProcessUse(
        cpuSeconds + other.cpuSeconds, residentKib + other.residentKib, peakKib + other.peakKib);
  }
}
