package io.swarmd.agent.docker.data;

import io.swarmd.agent.system.WatchdogCgroup;
import io.swarmd.http.Closeables;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The daemon's end of a {@link PauseGuard}, which runs in another session and cgroup. Calls block. */
record PauseGuardProcess(Process process) {

  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  /** Returns once the guard is ready. */
  static PauseGuardProcess start(PauseGuard guard) throws IOException {
    ProcessBuilder command = new ProcessBuilder("setsid", "sh", "-c", WatchdogCgroup.ENTER + "exec \"$@\"", "pause-guard",
        Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx32m", "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-cp", classPath(), PauseGuard.class.getName());
    command.command().addAll(guard.arguments());
    // Others may hold options for the daemon's JVM.
    command.environment().keySet().removeIf(name -> !name.matches("PATH|LANG|LC_.*"));
    Process process = command.directory(new File("/")).redirectErrorStream(true).start();
    Optional<String> problem = CompletableFuture.supplyAsync(() -> awaitReady(process), Thread::startVirtualThread)
        .completeOnTimeout(Optional.of("timeout"), START_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    if (problem.isPresent()) {
      process.destroyForcibly();
      throw new IOException("nothing was paused, as the process that limits the pause did not start: " + problem.get());
    }
    return new PauseGuardProcess(process);
  }

  private static String classPath() throws IOException {
    try {
      return Path.of(PauseGuard.class.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    } catch (URISyntaxException malformed) {
      throw new IOException(malformed);
    }
  }

  /** Returns why it has exited, if it has. */
  private static Optional<String> awaitReady(Process process) {
    Optional<String> firstLine = Optional.empty();
    try (BufferedReader output = process.inputReader()) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.equals(PauseGuard.READY)) {
          return Optional.empty();
        }
        if (firstLine.isEmpty()) {
          firstLine = Optional.of(line);
        }
      }
      return Optional.of(firstLine.orElse("it was killed"));
    } catch (IOException unreadable) {
      return Optional.of(unreadable.toString());
    }
  }

  void startLimit() throws IOException {
    process.getOutputStream().write(0);
    process.getOutputStream().flush();
  }

  /** Has it unpause the containers now, and exit afterwards. */
  void handOver() {
    Closeables.closeQuietly(process.getOutputStream());
  }

  /** For a pause that has ended. */
  void dismiss() {
    process.destroyForcibly().onExit().join();
  }
}
