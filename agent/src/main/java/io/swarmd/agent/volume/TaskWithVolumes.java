package io.swarmd.agent.volume;

import io.swarmd.agent.access.TaskAccess;
import io.swarmd.agent.exec.CallOrder;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskLogs;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.TaskCounters;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Makes a task wait for its cluster volumes before it is prepared, and again before it starts: the CSI plugin may have restarted
 * in between, and left an empty directory in place of the volume.
 *
 * @param mounted completes when all volumes of the task are mounted
 */
record TaskWithVolumes(TaskController task, Supplier<CompletableFuture<Void>> mounted) implements TaskController {

  @Override
  public void update(Task changed) {
    task.update(changed);
  }

  @Override
  public void onProgress(Consumer<String> listener) {
    task.onProgress(listener);
  }

  @Override
  public CompletableFuture<Void> prepare() {
    return CallOrder.then(mounted.get(), task::prepare);
  }

  @Override
  public CompletableFuture<Void> start() {
    return CallOrder.then(mounted.get(), task::start);
  }

  @Override
  public CompletableFuture<Void> awaitEnd() {
    return task.awaitEnd();
  }

  @Override
  public CompletableFuture<Void> shutdown() {
    return task.shutdown();
  }

  @Override
  public CompletableFuture<Void> remove() {
    return task.remove();
  }

  @Override
  public Optional<ContainerStatus> containerStatus() {
    return task.containerStatus();
  }

  @Override
  public Optional<PortStatus> portStatus() {
    return task.portStatus();
  }

  @Override
  public Optional<TaskLogs> logs() {
    return task.logs();
  }

  @Override
  public Optional<TaskAccess> access() {
    return task.access();
  }

  @Override
  public boolean isMeasured() {
    return task.isMeasured();
  }

  @Override
  public Optional<TaskCounters> counters() {
    return task.counters();
  }

  @Override
  public Optional<Instant> startedAt() {
    return task.startedAt();
  }

  @Override
  public void close() {
    task.close();
  }
}
