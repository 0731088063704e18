package io.swarmd.agent.system;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds OOM kills. Only the kernel knows whose limit was reached, and containerd's event can arrive after the exit, or never
 * (containerd#8893).
 */
public final class KernelLog {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final long KIB = 1024;

  /**
   * @param atOwnLimit false if the machine, or a cgroup above the task, was out of memory
   * @param bytes what the process used; 0 if unknown
   */
  public record OomKill(boolean atOwnLimit, long bytes) {}

  private KernelLog() {}

  /**
   * Empty also if this process may not read the log. Blocks.
   *
   * @param id in the name of the cgroup: of a container, or of a task without one
   */
  public static Optional<OomKill> lastOomKill(String id) {
    return ProgramOutput.of(List.of("dmesg"), TIMEOUT).flatMap(log -> lastOomKill(log, id));
  }

  /** The line also names the cgroup that needed the memory, which may be another container's. */
  static Optional<OomKill> lastOomKill(String log, String id) {
    return Pattern.compile("oom-kill:.*,([^,\\n]*),task_memcg=[^,]*" + Pattern.quote(id) + ".*(?:\\n.* anon-rss:(\\d{1,15})kB)?")
        .matcher(log).results().reduce((_, later) -> later)
        .map(kill -> new OomKill(kill.group(1).contains(id), kill.group(2) == null ? 0 : Long.parseLong(kill.group(2)) * KIB));
  }

  /** The limit that a killed task has reached; 0 if its node ran out of memory first. Blocks. */
  public static long reachedLimit(String id, long limitBytes) {
    return limitBytes > 0 && lastOomKill(id).map(OomKill::atOwnLimit).orElse(true) ? limitBytes : 0;
  }
}
