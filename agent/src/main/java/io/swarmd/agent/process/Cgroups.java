package io.swarmd.agent.process;

import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.Resources;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Limits and counts the resources of tasks with control groups, if this machine and user have them: one group
 * {@code swarmd/<task>} in the unified hierarchy (v2), or one for each controller (v1). Without them, limits are not enforced; a
 * log line says so when a task starts.
 */
sealed interface Cgroups {

  /** The period over which processor time is limited. */
  long PERIOD_MICROS = 100_000;

  String PARENT = "swarmd";
  List<String> LIMITING = List.of("cpu", "memory", "pids");

  /** How long to wait for the remaining processes of a group to end. */
  Duration ENDING_LIMIT = Duration.ofSeconds(2);

  /**
   * Creates the groups of a task.
   *
   * @return the files to which a process writes its pid to join the groups; empty without limits
   */
  List<Path> create(String taskId, Resources limits, long processesMax) throws IOException;

  /**
   * Creates the groups that count what a task uses, with or without limits.
   *
   * @return the files by which a process with one thread joins them; empty if the kernel refuses the groups
   */
  default List<Path> createForCounters(String taskId) {
    return List.of();
  }

  /**
   * Limits the swap of a task whose groups exist, where the kernel counts swap. As for containers, it is as large as the memory
   * limit unless the task says otherwise.
   */
  default void limitSwap(String taskId, ResourceRequirements resources) throws IOException {
    long memory = resources.getLimits().getMemoryBytes();
    long swap = resources.hasSwapBytes() ? resources.getSwapBytes().getValue() : memory;
    if (memory <= 0 || swap < 0) {
      return;
    }
    for (Path entrance : procsFiles(taskId)) {
      for (var limit : Map.of("memory.swap.max", swap, "memory.memsw.limit_in_bytes", memory + swap).entrySet()) {
        if (Files.exists(entrance.resolveSibling(limit.getKey()))) {
          Files.writeString(entrance.resolveSibling(limit.getKey()), limit.getValue().toString());
        }
      }
    }
  }

  /** The directories that hold the groups of all tasks. */
  default List<Path> parents() {
    return List.of();
  }

  /**
   * Deletes old groups without processes. They remain when tasks are ended without their agent. Young ones may be those of
   * another agent on this machine, whose task is about to start.
   */
  default void deleteAbandoned(Set<String> knownTaskIds, Instant madeBefore) {
    parents().stream().flatMap(parent -> Stream.ofNullable(parent.toFile().listFiles(File::isDirectory))).flatMap(Stream::of)
        .filter(group -> !knownTaskIds.contains(group.getName()) && group.lastModified() < madeBefore.toEpochMilli())
        .forEach(group -> deleteQuietly(group.toPath()));
  }

  /** The files for processes that join the task later. */
  List<Path> procsFiles(String taskId);

  /** Kills the remaining processes of a task and deletes its groups. Waits for a short time. */
  default void delete(String taskId) {
    for (Path entrance : procsFiles(taskId)) {
      killMembers(entrance);
      deleteQuietly(entrance.getParent());
    }
  }

  /** Those of the controllers cpu, memory and pids that can enforce limits here. Some kernels boot without one of them. */
  List<String> controllers();

  /** Whether the kernel killed a process of the task because it reached its memory limit. */
  boolean ranOutOfMemory(String taskId);

  /** Uses the hierarchies below a mount point such as /sys/fs/cgroup, if this user may change them. */
  static Cgroups at(Path root) {
    if (Files.exists(root.resolve("cgroup.controllers"))) {
      return Files.isWritable(root.resolve("cgroup.subtree_control")) ? new Unified(root) : new None();
    }
    boolean older = Files.isWritable(root.resolve("memory")) && Files.isWritable(root.resolve("cpu"));
    return older ? new PerController(root) : new None();
  }

  private static List<Path> existing(Stream<Path> groups) {
    return groups.filter(Files::isDirectory).map(group -> group.resolve("cgroup.procs")).toList();
  }

  private static long quotaMicros(long nanoCpus) {
    return nanoCpus * PERIOD_MICROS / 1_000_000_000L;
  }

  private static void killMembers(Path entrance) {
    try {
      ProcessStopper.waitUntil(() -> {
        List<Long> left = members(entrance);
        left.forEach(process -> Signals.send(process, Signals.KILL));
        return left.isEmpty();
      }, ENDING_LIMIT);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private static List<Long> members(Path entrance) {
    try {
      return Files.readAllLines(entrance).stream().map(Long::valueOf).filter(process -> process > 0).toList();
    } catch (IOException gone) {
      return List.of();
    }
  }

  private static boolean countsKills(Path events) {
    try {
      return Files.readAllLines(events).stream().anyMatch(line -> line.matches("oom_kill [1-9]\\d*"));
    } catch (IOException unlimited) {
      return false;
    }
  }

  private static void deleteQuietly(Path group) {
    try {
      Files.deleteIfExists(group);
    } catch (IOException busy) {
      // A process that cannot be killed keeps its group until the machine restarts; that costs nothing.
    }
  }

  record None() implements Cgroups {

    @Override
    public List<Path> create(String taskId, Resources limits, long processesMax) {
      return List.of();
    }

    @Override
    public List<Path> procsFiles(String taskId) {
      return List.of();
    }

    @Override
    public List<String> controllers() {
      return List.of();
    }

    @Override
    public boolean ranOutOfMemory(String taskId) {
      return false;
    }
  }

  /** The unified hierarchy (cgroup v2). */
  record Unified(Path root) implements Cgroups {

    @Override
    public List<Path> create(String taskId, Resources limits, long processesMax) throws IOException {
      Path parent = root.resolve(PARENT);
      Path group = parent.resolve(taskId);
      List<String> controllers = controllers();
      if (controllers.isEmpty()) {
        return List.of();
      }
      Files.createDirectories(parent);
      for (Path above : List.of(root, parent)) {
        Files.writeString(above.resolve("cgroup.subtree_control"), "+" + String.join(" +", controllers));
      }
      Files.createDirectories(group);
      if (limits.getMemoryBytes() > 0 && controllers.contains("memory")) {
        Files.writeString(group.resolve("memory.max"), Long.toString(limits.getMemoryBytes()));
      }
      if (limits.getNanoCpus() > 0 && controllers.contains("cpu")) {
        Files.writeString(group.resolve("cpu.max"), quotaMicros(limits.getNanoCpus()) + " " + PERIOD_MICROS);
      }
      if (processesMax > 0 && controllers.contains("pids")) {
        Files.writeString(group.resolve("pids.max"), Long.toString(processesMax));
      }
      return List.of(group.resolve("cgroup.procs"));
    }

    /** Processor time is counted without its controller, which would change how tasks share the processors. */
    @Override
    public List<Path> createForCounters(String taskId) {
      if (!enable("memory")) {
        return List.of();
      }
      enable("io");
      try {
        return List.of(Files.createDirectories(root.resolve(PARENT).resolve(taskId)).resolve("cgroup.procs"));
      } catch (IOException refused) {
        return List.of();
      }
    }

    /** The kernel refuses this in a container whose own processes are in the root group. */
    private boolean enable(String controller) {
      try {
        Files.writeString(root.resolve("cgroup.subtree_control"), "+" + controller);
        Files.writeString(Files.createDirectories(root.resolve(PARENT)).resolve("cgroup.subtree_control"), "+" + controller);
        return true;
      } catch (IOException refused) {
        return false;
      }
    }

    @Override
    public List<Path> parents() {
      return List.of(root.resolve(PARENT));
    }

    @Override
    public List<Path> procsFiles(String taskId) {
      return existing(Stream.of(root.resolve(PARENT).resolve(taskId)));
    }

    @Override
    public List<String> controllers() {
      try {
        return LIMITING.stream().filter(List.of(Files.readString(root.resolve("cgroup.controllers")).split("\\s+"))::contains)
            .toList();
      } catch (IOException unread) {
        return List.of();
      }
    }

    @Override
    public boolean ranOutOfMemory(String taskId) {
      return countsKills(root.resolve(PARENT).resolve(taskId).resolve("memory.events"));
    }
  }

  /** A hierarchy for each controller (cgroup v1). */
  record PerController(Path root) implements Cgroups {

    @Override
    public List<Path> create(String taskId, Resources limits, long processesMax) throws IOException {
      List<Path> entrances = new ArrayList<>();
      if (limits.getMemoryBytes() > 0) {
        entrances.add(group("memory", taskId, "memory.limit_in_bytes", limits.getMemoryBytes()));
      }
      if (limits.getNanoCpus() > 0) {
        Path entrance = group("cpu", taskId, "cpu.cfs_period_us", PERIOD_MICROS);
        Files.writeString(
            entrance.resolveSibling("cpu.cfs_quota_us"), Long.toString(quotaMicros(limits.getNanoCpus())));
        entrances.add(entrance);
      }
      if (processesMax > 0 && controllers().contains("pids")) {
        entrances.add(group("pids", taskId, "pids.max", processesMax));
      }
      return entrances;
    }

    private Path group(String controller, String taskId, String file, long value) throws IOException {
      Path group = root.resolve(controller).resolve(PARENT).resolve(taskId);
      Files.createDirectories(group);
      Files.writeString(group.resolve(file), Long.toString(value));
      return group.resolve("cgroup.procs");
    }

    /** A thread that moves only itself, by {@code tasks}, does not wait for the kernel's lock on all processes. */
    @Override
    public List<Path> createForCounters(String taskId) {
      List<Path> entrances = new ArrayList<>();
      try {
        for (String controller : List.of("cpuacct", "blkio", "memory")) {
          if (Files.isDirectory(root.resolve(controller))) {
            entrances.add(Files.createDirectories(root.resolve(controller).resolve(PARENT).resolve(taskId)).resolve("tasks"));
          }
        }
        return entrances;
      } catch (IOException refused) {
        return List.of();
      }
    }

    @Override
    public List<Path> parents() {
      return Stream.of("memory", "cpu", "pids", "cpuacct", "blkio").map(name -> root.resolve(name).resolve(PARENT)).toList();
    }

    @Override
    public List<Path> procsFiles(String taskId) {
      return existing(parents().stream().map(parent -> parent.resolve(taskId)));
    }

    @Override
    public List<String> controllers() {
      return LIMITING.stream().filter(name -> Files.isDirectory(root.resolve(name))).toList();
    }

    @Override
    public boolean ranOutOfMemory(String taskId) {
      return countsKills(root.resolve("memory").resolve(PARENT).resolve(taskId).resolve("memory.oom_control"));
    }
  }
}
