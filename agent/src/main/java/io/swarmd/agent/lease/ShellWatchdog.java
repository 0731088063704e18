package io.swarmd.agent.lease;

import io.swarmd.agent.system.WatchdogCgroup;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Runs a shell beside each task, which outlives this process. It finds the task's processes by their cgroup, so it needs no
 * Engine. The deadline is in a file, in seconds since the boot.
 */
public final class ShellWatchdog implements Watchdog {

  private static final String READY = "ready";
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Sleeps briefly, because sleep does not count the time in which the machine is suspended. Tries everything that it needs
   * before it reports that it is ready.
   */
  private static final String SCRIPT = WatchdogCgroup.ENTER + """
      sleep 0 && grep -qE . /proc/$$/cgroup && read -r now _ < /proc/uptime && read -r owner _ < "$1" || exit
      echo ready
      exec > /dev/null 2>&1
      while read -r owner deadline < "$1"; do
        [ "$owner" = "$2" ] || exit
        IFS=. read -r now _ < /proc/uptime
        if [ "$now" -ge "$deadline" ]; then
          for file in $(grep -lsE "(/|docker-|libpod-)$3" /proc/[0-9]*/cgroup); do
            true > "$1.killed"
            pid=${file#/proc/}
            kill -KILL "${pid%/cgroup}"
          done
          rm -f "$1"
          exit
        fi
        sleep 1
      done
      """;

  private static final Pattern CONTAINER_ID = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern TASK_ID = Pattern.compile("[0-9a-z]{25}");

  private record Shell(Process process, String cgroup, String owner, CompletableFuture<Void> ready) {}

  private final Path directory;
  private final Map<String, String> variables;
  private final Map<String, Shell> shells = new HashMap<>();

  public ShellWatchdog(Path directory) {
    this(directory, Map.of());
  }

  /** @param variables are added to the shell's environment */
  ShellWatchdog(Path directory, Map<String, String> variables) {
    this.directory = directory;
    this.variables = variables;
  }

  @Override
  public CompletableFuture<Void> killAfter(String taskId, String containerId, Duration delay) {
    // A shorter name would match the cgroups of other programs.
    if (!TASK_ID.matcher(taskId).matches()) {
      return CompletableFuture.failedFuture(new IOException("invalid task id"));
    }
    String cgroup = CONTAINER_ID.matcher(containerId).matches() ? containerId : taskId;
    shells.values().removeIf(shell -> !shell.process().isAlive());
    try {
      String uptime = Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0];
      Optional<Shell> running = Optional.ofNullable(shells.get(taskId)).filter(shell -> shell.cgroup().equals(cgroup));
      String owner = running.map(Shell::owner).orElse(cgroup + "@" + uptime);
      long deadline = (long) Math.ceil(Double.parseDouble(uptime)) + delay.toSeconds();
      // Overwrites in place: the shell never sees an empty file, and a full disk does not matter.
      Path file = Files.writeString(Files.createDirectories(directory).resolve(taskId), owner + " " + deadline + "\n",
          StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (running.isEmpty()) {
        shells.put(taskId, start(file, owner, cgroup));
      }
      return shells.get(taskId).ready();
    } catch (IOException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  @Override
  public boolean hasKilled(String taskId) {
    return killRecord(taskId).filter(File::exists).isPresent();
  }

  @Override
  public void forgetKill(String taskId) {
    killRecord(taskId).ifPresent(File::delete);
  }

  private Optional<File> killRecord(String taskId) {
    return Optional.of(taskId).filter(TASK_ID.asMatchPredicate()).map(id -> directory.resolve(id + ".killed").toFile());
  }

  private Shell start(Path file, String owner, String cgroup) throws IOException {
    ProcessBuilder command =
        new ProcessBuilder("setsid", "sh", "-c", SCRIPT, "watchdog", file.toAbsolutePath().toString(), owner, cgroup);
    command.environment().putAll(variables);
    Process process = command.directory(new File("/")).redirectInput(new File("/dev/null")).redirectErrorStream(true).start();
    CompletableFuture<Void> ready = CompletableFuture.supplyAsync(() -> lastLine(process), Thread::startVirtualThread)
        .completeOnTimeout("timeout", START_TIMEOUT.toSeconds(), TimeUnit.SECONDS).thenAccept(line -> {
          if (!line.equals(READY)) {
            process.destroyForcibly();
            throw new IllegalStateException(line);
          }
        });
    return new Shell(process, cgroup, owner, ready);
  }

  private static String lastLine(Process shell) {
    try (BufferedReader output = shell.inputReader()) {
      return output.lines().reduce("the shell has exited", (_, later) -> later);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
