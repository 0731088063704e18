package io.swarmd.agent.usage;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/** Finds the memory that the kernel compares OOM scores with. */
public final class MemoryCapacity {

  private static final long KIB = 1024;
  private static final String SLICE = ".slice";

  private MemoryCapacity() {}

  public static long ofMachine(KernelFiles files) {
    return KernelFiles.value(files.ofMachine("meminfo"), "MemTotal:").orElse(0) * KIB;
  }

  /**
   * The lowest limit of a cgroup and those above it.
   *
   * @param cgroup a path, or the name of a systemd slice
   */
  public static OptionalLong ofCgroup(KernelFiles files, String cgroup) {
    boolean unified = Files.exists(files.cgroups().resolve("cgroup.controllers"));
    Path group = unified ? files.cgroups() : files.cgroups().resolve("memory");
    LongStream.Builder limits = LongStream.builder();
    for (String name : ("/" + path(cgroup)).split("/", -1)) {
      group = group.resolve(name);
      KernelFiles.number(files.read(group.resolve(unified ? "memory.max" : "memory.limit_in_bytes"))).ifPresent(limits);
    }
    return limits.build().min();
  }

  /** systemd keeps a-b.slice in a.slice. */
  private static String path(String cgroup) {
    int dash = cgroup.lastIndexOf('-');
    return dash < 0 || cgroup.contains("/") || !cgroup.endsWith(SLICE) ? cgroup
        : path(cgroup.substring(0, dash) + SLICE) + "/" + cgroup;
  }
}
