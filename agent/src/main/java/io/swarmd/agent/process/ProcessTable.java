package io.swarmd.agent.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads information about processes from /proc. */
final class ProcessTable {

  private static final Path PROC = Path.of("/proc");
  /** Index of the start time, counted from the field after the command's closing bracket. */
  private static final int START_FIELD = 19;
  private static final int SESSION_FIELD = 3;

  private ProcessTable() {}

  /**
   * Identifies a process even if its pid is used again later.
   *
   * @param startTicks when it started, in clock ticks since the machine's start
   */
  record Identity(long pid, long startTicks) {

    /** Whether this process exists and has not ended. */
    boolean isAlive() {
      return stat(pid)
          .filter(fields -> !fields[0].equals("Z") && !fields[0].equals("X"))
          .filter(fields -> Long.parseLong(fields[START_FIELD]) == startTicks)
          .isPresent();
    }
  }

  /** The process that currently has this pid. */
  static Optional<Identity> find(long pid) {
    return stat(pid).map(fields -> new Identity(pid, Long.parseLong(fields[START_FIELD])));
  }

  /** The leader of a session, its members and its descendants. */
  static Set<Long> family(long leader) {
    Stream<ProcessHandle> session = ProcessHandle.allProcesses()
        .filter(process -> stat(process.pid()).filter(fields -> Long.parseLong(fields[SESSION_FIELD]) == leader).isPresent());
    return Stream.concat(session, ProcessHandle.of(leader).stream().flatMap(ProcessHandle::descendants))
        .map(ProcessHandle::pid).collect(Collectors.toSet());
  }

  /** The kernel's boot id, which is new after each start of the machine. */
  static String bootId() {
    try {
      return Files.readString(PROC.resolve("sys/kernel/random/boot_id")).strip();
    } catch (IOException unreadable) {
      throw new IllegalStateException("the kernel's boot id cannot be read: " + unreadable.getMessage(), unreadable);
    }
  }

  /** The machine's total memory, in bytes. */
  static long memoryBytes() throws IOException {
    return Files.readAllLines(PROC.resolve("meminfo")).stream()
        .filter(line -> line.startsWith("MemTotal:"))
        .map(line -> line.replaceAll("\\D", ""))
        .mapToLong(kibibytes -> Long.parseLong(kibibytes) * 1024)
        .findFirst()
        .orElseThrow(() -> new IOException("/proc/meminfo names no MemTotal"));
  }

  /** The fields that follow the command name, which may contain any character. */
  private static Optional<String[]> stat(long pid) {
    try {
      String line = Files.readString(PROC.resolve(pid + "/stat"));
      return Optional.of(line.substring(line.lastIndexOf(')') + 2).split(" "));
    } catch (IOException gone) {
      return Optional.empty();
    }
  }
}
