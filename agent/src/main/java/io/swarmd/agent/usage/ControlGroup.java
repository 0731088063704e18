package io.swarmd.agent.usage;

import io.swarmd.api.v1.TaskCounters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The cgroup directories of one task: a single one in cgroup v2, one per controller in v1.
 *
 * @param unified whether this is cgroup v2
 */
record ControlGroup(KernelFiles files, boolean unified, Path cpu, Optional<Path> memory, Optional<Path> disk) {

  private static final long NANOS_PER_MICRO = 1000;

  /**
   * Finds the directories; empty if none accounts for CPU time.
   *
   * @param finder gets the root of a hierarchy and its controller, which is empty in v2, and returns the task's group there
   */
  static Optional<ControlGroup> find(KernelFiles files, BiFunction<Path, String, Optional<Path>> finder) {
    Path root = files.cgroups();
    if (Files.exists(root.resolve("cgroup.controllers"))) {
      return finder.apply(root, "").map(group -> new ControlGroup(files, true, group, Optional.of(group), Optional.of(group)));
    }
    return finder.apply(root.resolve("cpuacct"), "cpuacct").map(cpu -> new ControlGroup(files, false, cpu,
        finder.apply(root.resolve("memory"), "memory"), finder.apply(root.resolve("blkio"), "blkio")));
  }

  /** The processes in a group that can be seen from this pid namespace. */
  static List<Long> members(KernelFiles files, Path group) {
    return KernelFiles.numbers(files.read(group.resolve("cgroup.procs")).lines()).stream().filter(pid -> pid > 0).toList();
  }

  /** Empty once the group is gone. */
  Optional<TaskCounters.Builder> read() {
    OptionalLong time = unified ? KernelFiles.value(files.read(cpu.resolve("cpu.stat")), "usage_usec")
        : KernelFiles.number(files.read(cpu.resolve("cpuacct.usage")));
    if (time.isEmpty()) {
      return Optional.empty();
    }
    TaskCounters.Builder counters = TaskCounters.newBuilder().setCpuNanos(time.getAsLong() * (unified ? NANOS_PER_MICRO : 1));
    memory.ifPresent(group -> addMemory(group, counters));
    disk.ifPresent(group -> addDisk(group, counters));
    return Optional.of(counters);
  }

  private void addMemory(Path group, TaskCounters.Builder counters) {
    KernelFiles.value(files.read(group.resolve(unified ? "memory.events" : "memory.oom_control")), "oom_kill")
        .ifPresent(counters::setOomKills);
    KernelFiles.number(files.read(group.resolve(unified ? "memory.current" : "memory.usage_in_bytes"))).ifPresent(all -> {
      counters.setMemoryWithCacheBytes(all);
      KernelFiles.value(files.read(group.resolve("memory.stat")), unified ? "inactive_file" : "total_inactive_file")
          .ifPresent(droppable -> counters.setMemoryBytes(Math.max(0, all - droppable)));
    });
  }

  /** Many kernels list no device at all, whatever a task writes. The value is then unknown, not 0. */
  private void addDisk(Path group, TaskCounters.Builder counters) {
    String devices = files.read(group.resolve(unified ? "io.stat" : "blkio.throttle.io_service_bytes_recursive"));
    sumAfter(devices, unified ? " rbytes=" : " Read ").ifPresent(counters::setDiskReadBytes);
    sumAfter(devices, unified ? " wbytes=" : " Write ").ifPresent(counters::setDiskWrittenBytes);
  }

  private static Optional<Long> sumAfter(String text, String mark) {
    Stream<String> words = text.lines().filter(line -> line.contains(mark))
        .map(line -> line.substring(line.indexOf(mark) + mark.length()).split(" ", 2)[0]);
    return KernelFiles.numbers(words).stream().reduce(Long::sum);
  }
}
