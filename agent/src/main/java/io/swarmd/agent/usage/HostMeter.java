package io.swarmd.agent.usage;

import io.swarmd.api.v1.HostUsage;
import java.io.File;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Measures the whole machine, including programs that are no tasks. For one thread. */
public final class HostMeter implements Supplier<HostUsage> {

  /** Columns of {@code /proc/stat}. Those after the eighth count guests, which the first two include. */
  private static final int IDLE = 3;
  private static final int IO_WAIT = 4;
  private static final int COLUMNS = 8;
  private static final long KIB = 1024;

  private record CpuTicks(long busy, long all, long cpus) {}

  private final KernelFiles kernel;
  private final Supplier<List<Path>> directories;
  private CpuTicks last;

  /** @param directories on the disks to measure */
  public HostMeter(KernelFiles kernel, Supplier<List<Path>> directories) {
    this.kernel = kernel;
    this.directories = directories;
    this.last = readTicks();
  }

  @Override
  public HostUsage get() {
    HostUsage.Builder host = HostUsage.newBuilder();
    CpuTicks ticks = readTicks();
    if (ticks.all() > last.all() && ticks.cpus() == last.cpus()) {
      host.setCpus(ticks.cpus() * Math.clamp((double) (ticks.busy() - last.busy()) / (ticks.all() - last.all()), 0, 1));
    }
    last = ticks;
    String memory = kernel.ofMachine("meminfo");
    KernelFiles.value(memory, "MemTotal:").ifPresent(total -> {
      host.setMemoryTotalBytes(total * KIB);
      KernelFiles.value(memory, "MemAvailable:").ifPresent(free -> host.setMemoryBytes(Math.max(0, total - free) * KIB));
    });
    directories.get().stream().map(Path::toFile).map(HostMeter::disk).filter(disk -> disk.getDiskTotalBytes() > 0)
        .max(Comparator.comparingDouble(disk -> (double) disk.getDiskUsedBytes() / disk.getDiskTotalBytes()))
        .ifPresent(host::mergeFrom);
    return host.build();
  }

  private CpuTicks readTicks() {
    List<String> lines = kernel.ofMachine("stat").lines().takeWhile(line -> line.startsWith("cpu")).toList();
    List<Long> columns = KernelFiles.numbers(lines.stream().limit(1).flatMap(line -> Stream.of(line.split(" "))));
    if (columns.size() < COLUMNS) {
      return new CpuTicks(0, 0, 0);
    }
    long all = columns.stream().limit(COLUMNS).mapToLong(Long::longValue).sum();
    return new CpuTicks(all - columns.get(IDLE) - columns.get(IO_WAIT), all, lines.size() - 1L);
  }

  /** Counts as {@code df} does: what is reserved for root is neither used nor free. */
  private static HostUsage disk(File directory) {
    long used = directory.getTotalSpace() - directory.getFreeSpace();
    return HostUsage.newBuilder().setDiskUsedBytes(used).setDiskTotalBytes(used + directory.getUsableSpace()).build();
  }
}
