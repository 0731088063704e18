package io.swarmd.testtools.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A program that keeps running on a machine. The process that started it on the machine only waits for it; the program is its
 * child.
 */
public final class Daemon {

  private static final int STOP_SECONDS = 60;

  private final Process entry;

  Daemon(Process entry) {
    this.entry = entry;
  }

  public boolean isAlive() {
    return entry.isAlive();
  }

  private Optional<ProcessHandle> program() {
    return entry.children().findFirst();
  }

  /** Returns the resident memory of the program, without the files that it has mapped. */
  public long anonymousBytes() throws IOException {
    return Files.readAllLines(Path.of("/proc/" + program().orElseThrow().pid() + "/status")).stream()
        .filter(line -> line.startsWith("RssAnon:")).mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10).sum();
  }

  /** Asks the program to end, and waits for it. */
  public void stop() {
    program().ifPresent(ProcessHandle::destroy);
    await();
  }

  /** Kills the program. */
  public void kill() {
    program().ifPresent(ProcessHandle::destroyForcibly);
    await();
  }

  /** Stops the program where it is, until {@link #resume}. The process that waits for it then stops too. */
  public void pause() {
    program().ifPresent(program -> signal("-STOP", program));
  }

  public void resume() {
    program().ifPresent(program -> signal("-CONT", program));
    signal("-CONT", entry.toHandle());
  }

  private static void signal(String signal, ProcessHandle process) {
    Output.of(new ProcessBuilder("kill", signal, Long.toString(process.pid()))).orFail();
  }

  private void await() {
    try {
      if (!entry.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        program().ifPresent(ProcessHandle::destroyForcibly);
        entry.destroyForcibly();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
