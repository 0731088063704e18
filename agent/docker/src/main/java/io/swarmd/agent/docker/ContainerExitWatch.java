package io.swarmd.agent.docker;

import io.swarmd.agent.system.ProcessExits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Notices that a container's first process has exited, also while its Engine is stopping or frozen. Thread-safe. */
final class ContainerExitWatch {

  private static final int UNHEALTHY = -1;

  private final Consumer<Boolean> serving;
  private Optional<CompletableFuture<Void>> exit = Optional.empty();
  private int watchedPid;

  /** @param serving called with false at the exit, and with true if the container then has a new process */
  ContainerExitWatch(Consumer<Boolean> serving) {
    this.serving = serving;
  }

  synchronized void watch(Container running) {
    int pid = running.status().getPid();
    if (pid == watchedPid) {
      return;
    }
    if (watchedPid != 0) {
      // Someone ran "docker restart", or it recovered before it could be stopped.
      cancel();
      serving.accept(true);
    }
    watchedPid = pid;
    exit = exitOf(running);
    exit.ifPresent(watched -> {
      var _ = watched.thenRun(() -> exited(pid));
    });
  }

  /** Empty if the exit of the first process cannot be observed. Cancelling the future stops the watch. */
  static Optional<CompletableFuture<Void>> exitOf(Container running) {
    int pid = running.status().getPid();
    return belongsTo(running, pid) ? ProcessExits.watch(pid) : Optional.empty();
  }

  /** Withdraws a container that is about to be stopped. */
  synchronized void unhealthy() {
    watchedPid = UNHEALTHY;
    serving.accept(false);
  }

  private synchronized void exited(int pid) {
    if (pid == watchedPid) {
      serving.accept(false);
    }
  }

  /** The Engine may be on another machine or in another PID namespace. */
  private static boolean belongsTo(Container container, int pid) {
    try {
      return Files.readString(Path.of("/proc", Integer.toString(pid), "cgroup")).contains(container.id());
    } catch (IOException gone) {
      return false;
    }
  }

  synchronized void cancel() {
    watchedPid = 0;
    exit.ifPresent(watched -> watched.cancel(false));
  }
}
