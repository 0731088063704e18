package io.swarmd.agent.usage;

import io.swarmd.api.v1.TaskCounters;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Reads the counters of tasks that are processes (docs/reference/dispatch/resource-usage.md, 14.1): from their control groups, or
 * else as the sum of their processes. The kernel cannot list the processes of a session, so the tasks without groups share one
 * list of all processes.
 */
public final class ProcessMeters {

  /** Times in /proc are hundredths of a second, whatever the kernel's own tick is. */
  private static final long NANOS_PER_TICK = 10_000_000;
  private static final long KIB = 1024;

  /** Incremental listings read only new pids, and miss reused ones. */
  private static final int FULL_LISTING_EVERY = 30;

  /** A task joins its groups right after its start, or never. */
  private static final int MAX_GROUP_LOOKUPS = 3;

  private final KernelFiles files;

  /** For each process: its children, and the members of the session that it leads. */
  private Map<Long, List<Long>> dependents = Map.of();
  private Map<Long, Stat> listed = Map.of();
  private long listings;

  public ProcessMeters(KernelFiles files) {
    this.files = files;
  }

  /**
   * The meter of a task. It reads nothing yet.
   *
   * @param group the path of the task's control group in each hierarchy, if it has one
   * @param pid of its first process, which leads a session
   * @param startTicks when that started; a later process with the same pid is not the task's
   * @param ownNetwork false if it uses the machine's network
   */
  public Meter of(Path group, long pid, long startTicks, boolean ownNetwork) {
    return new Meter(group, pid, startTicks, ownNetwork);
  }

  /** @param cpuTicks with those of the children that it has waited for */
  private record Stat(long parent, long session, long cpuTicks, long startTicks, boolean ended) {}

  /** Fields are counted from the one after the command, which may contain any character. */
  private Optional<Stat> stat(long pid) {
    String line = files.ofProcess(pid, "stat");
    String[] fields = line.substring(line.lastIndexOf(')') + 1).strip().split(" ", 21);
    if (fields.length < 20) {
      return Optional.empty();
    }
    long ticks = 0;
    for (int field = 11; field <= 14; field++) {
      ticks += Long.parseLong(fields[field]);
    }
    return Optional.of(new Stat(Long.parseLong(fields[1]), Long.parseLong(fields[3]), ticks, Long.parseLong(fields[19]),
        fields[0].equals("Z") || fields[0].equals("X")));
  }

  private void listProcesses() {
    Map<Long, List<Long>> found = new HashMap<>();
    Map<Long, Stat> before = listings % FULL_LISTING_EVERY == 0 ? Map.of() : listed;
    listed = new HashMap<>();
    for (long pid : files.processes()) {
      Optional.ofNullable(before.get(pid)).or(() -> stat(pid)).ifPresent(stat -> {
        listed.put(pid, stat);
        found.computeIfAbsent(stat.parent(), none -> new ArrayList<>()).add(pid);
        found.computeIfAbsent(stat.session(), none -> new ArrayList<>()).add(pid);
      });
    }
    dependents = found;
    listings++;
  }

  /** Reads the counters of one task. */
  public final class Meter {

    private final Path groupPath;
    private final long pid;
    private final long startTicks;
    private final boolean ownNetwork;
    private Optional<ControlGroup> group = Optional.empty();
    private int lookupsLeft = MAX_GROUP_LOOKUPS;
    private boolean ended;
    private long usedListing;
    private long lastTicks;
    private long totalTicks;

    private Meter(Path groupPath, long pid, long startTicks, boolean ownNetwork) {
      this.groupPath = groupPath;
      this.pid = pid;
      this.startTicks = startTicks;
      this.ownNetwork = ownNetwork;
    }

    /** Empty once the task has ended; then it reads no more files. */
    public Optional<TaskCounters> read() {
      synchronized (ProcessMeters.this) {
        Optional<Stat> first = ended ? Optional.empty() : stat(pid);
        ended = first.filter(stat -> !stat.ended() && stat.startTicks() == startTicks).isEmpty();
        if (ended) {
          return Optional.empty();
        }
        if (group.isEmpty() && lookupsLeft > 0) {
          lookupsLeft--;
          group = joinedGroup();
        }
        TaskCounters.Builder counters = group.flatMap(ControlGroup::read).orElseGet(() -> sumOfProcesses(first));
        if (ownNetwork) {
          files.addNetwork(pid, counters);
        }
        return Optional.of(counters.build());
      }
    }

    /** A cgroup that the process has not joined would report 0. It joins the memory cgroup last. */
    private Optional<ControlGroup> joinedGroup() {
      return ControlGroup.find(files, (root, controller) -> Optional.of(root.resolve(groupPath))
          .filter(place -> ControlGroup.members(files, place).contains(pid))).filter(found -> found.memory().isPresent());
    }

    private TaskCounters.Builder sumOfProcesses(Optional<Stat> first) {
      // A second read of the same task starts the next round.
      if (usedListing == listings || !dependents.containsKey(pid)) {
        listProcesses();
      }
      usedListing = listings;
      TaskCounters.Builder counters = TaskCounters.newBuilder();
      long ticks = 0;
      for (long member : processTree()) {
        Optional<Stat> now = member == pid ? first
            : stat(member).filter(stat -> stat.startTicks() == listed.get(member).startTicks());
        if (now.isPresent()) {
          ticks += now.get().cpuTicks();
          addMemory(files.ofProcess(member, "status"), counters);
        }
      }
      // A process's CPU time is lost unless the task reaps it. A counter must not decrease.
      totalTicks += Math.max(0, ticks - lastTicks);
      lastTicks = ticks;
      return counters.setCpuNanos(totalTicks * NANOS_PER_TICK);
    }

    private Set<Long> processTree() {
      Set<Long> family = new LinkedHashSet<>();
      Deque<Long> waiting = new ArrayDeque<>(List.of(pid));
      while (!waiting.isEmpty()) {
        long next = waiting.remove();
        if (family.add(next)) {
          waiting.addAll(dependents.getOrDefault(next, List.of()));
        }
      }
      return family;
    }

    /** Mapped files, such as libraries, count as cache: each process would count them again. */
    private void addMemory(String status, TaskCounters.Builder counters) {
      OptionalLong resident = KernelFiles.value(status, "VmRSS:");
      if (resident.isPresent()) {
        long mapped = KernelFiles.value(status, "RssFile:").orElse(0);
        counters.setMemoryWithCacheBytes(counters.getMemoryWithCacheBytes() + resident.getAsLong() * KIB);
        counters.setMemoryBytes(counters.getMemoryBytes() + Math.max(0, resident.getAsLong() - mapped) * KIB);
      }
    }
  }
}
