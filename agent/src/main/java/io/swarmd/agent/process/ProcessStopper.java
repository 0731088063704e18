package io.swarmd.agent.process;

import io.swarmd.agent.exec.Polling;
import io.swarmd.agent.exec.TemporaryFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the process of a task or waits for its end. Methods block. */
final class ProcessStopper {

  /** How long a started process may take to record its pid, and its shell to record the exit code. */
  static final Duration RECORD_TIMEOUT = Duration.ofSeconds(3);

  private static final Logger log = LoggerFactory.getLogger(ProcessStopper.class);
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);
  private static final long POLL_MILLIS = 20;
  /** Short, because a process starts within some milliseconds and its task is reported only after that. */
  private static final long START_POLL_MILLIS = 3;

  private final TaskDirectory task;
  private final String bootId;

  ProcessStopper(TaskDirectory task, String bootId) {
    this.task = task;
    this.bootId = bootId;
  }

  /** Whether no process of the task can run any more: it has ended or could not start, or the machine has restarted since. */
  boolean isFinished() {
    return task.exitCode().isPresent()
        || task.isOfEarlierBoot(bootId)
        || task.process().filter(process -> !process.isAlive()).isPresent();
  }

  /**
   * Waits until the process has started or is over.
   *
   * @throws IllegalStateException if an earlier start was interrupted; the process can then no longer start
   */
  void awaitStart() throws IOException, InterruptedException {
    awaitStart(() -> false);
  }

  /**
   * The same for a process that is being started, which may take longer on a busy machine.
   *
   * @param starting whether the process may still start
   */
  void awaitStart(BooleanSupplier starting) throws IOException, InterruptedException {
    BooleanSupplier begun = () -> task.process().isPresent() || isFinished();
    if (!Polling.waitUntil(begun, RECORD_TIMEOUT, START_POLL_MILLIS)) {
      waitUntil(() -> begun.getAsBoolean() || !starting.getAsBoolean(), POLL_MILLIS);
    }
    if (!begun.getAsBoolean() && task.preventStart()) {
      throw new IllegalStateException("the process was never started");
    }
  }

  /**
   * Sends the stop signal to the process group, and SIGKILL after the grace period.
   *
   * @throws TemporaryFailure if the process does not end even then
   */
  void stop(int stopSignal, Duration grace) throws IOException, InterruptedException {
    if (!task.isStarted()) {
      return;
    }
    if (isFinished()) {
      awaitExitCode();
      return;
    }
    if (task.process().isEmpty() && task.preventStart()) {
      return;
    }
    if (!waitUntil(() -> task.process().isPresent() || isFinished(), RECORD_TIMEOUT)) {
      throw new TemporaryFailure("the process has started and has not recorded its pid yet");
    }
    markStopping();
    Optional<ProcessTable.Identity> process = task.process().filter(ProcessTable.Identity::isAlive);
    if (process.isPresent() && !exitsAfter(process.get(), stopSignal, grace) && !kill(process.get())) {
      throw new TemporaryFailure("process " + process.get().pid() + " does not exit");
    }
    awaitExitCode();
    if (process.isPresent() && task.exitCode().isEmpty()) {
      // The shell that should have killed the rest of the group is gone as well.
      Signals.sendToGroup(process.get().pid(), Signals.KILL);
    }
  }

  /** A full disk must not prevent the stop. */
  private void markStopping() {
    try {
      Files.write(task.stopping(), new byte[0]);
    } catch (IOException failure) {
      log.debug("cannot create {}", task.stopping(), failure);
    }
  }

  /** Waits for the exit code, which the shell records shortly after the end of the process. */
  private void awaitExitCode() throws InterruptedException {
    waitUntil(() -> task.exitCode().isPresent() || task.isOfEarlierBoot(bootId) || !task.hasPid(), RECORD_TIMEOUT);
  }

  /** Kills the command first and not the shell that runs the task's namespaces, so that the shell can record the exit code. */
  private boolean kill(ProcessTable.Identity process) throws InterruptedException {
    if (task.hasNamespaces()) {
      ProcessHandle.of(process.pid()).stream().flatMap(ProcessHandle::children)
          .forEach(command -> Signals.send(command.pid(), Signals.KILL));
      if (waitUntil(() -> !process.isAlive(), RECORD_TIMEOUT)) {
        return true;
      }
    }
    return exitsAfter(process, Signals.KILL, KILL_TIMEOUT);
  }

  private boolean exitsAfter(ProcessTable.Identity process, int signal, Duration timeout) throws InterruptedException {
    Signals.sendToGroup(process.pid(), signal);
    return waitUntil(() -> !process.isAlive(), timeout);
  }

  /** Polls until the condition holds, without a timeout. */
  static void waitUntil(BooleanSupplier condition, long pollMillis) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(pollMillis);
    }
  }

  /** Polls until the condition holds. Returns false on timeout. */
  static boolean waitUntil(BooleanSupplier condition, Duration timeout) throws InterruptedException {
    return Polling.waitUntil(condition, timeout, POLL_MILLIS);
  }
}
