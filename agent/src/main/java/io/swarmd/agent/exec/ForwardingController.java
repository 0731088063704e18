package io.swarmd.agent.exec;

import io.swarmd.agent.access.TaskAccess;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ReportProxyChecksRequest;
import io.swarmd.api.v1.ReportProxyChecksResponse;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.model.reason.ReasonCode;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** A controller that decorates another one's steps and delegates all queries about the task. */
public abstract class ForwardingController implements TaskController {

  protected final TaskController controller;

  protected ForwardingController(TaskController controller) {
    this.controller = controller;
  }

  @Override
  public void update(Task task) {
    controller.update(task);
  }

  @Override
  public void onProgress(BiConsumer<ReasonCode, String> listener) {
    controller.onProgress(listener);
  }

  @Override
  public void onServing(Consumer<Boolean> listener) {
    controller.onServing(listener);
  }

  @Override
  public Optional<ContainerStatus> containerStatus() {
    return controller.containerStatus();
  }

  @Override
  public boolean detectsShutdown() {
    return controller.detectsShutdown();
  }

  @Override
  public boolean canCheckRunning() {
    return controller.canCheckRunning();
  }

  @Override
  public CompletableFuture<Boolean> checkRunning() {
    return controller.checkRunning();
  }

  @Override
  public Optional<PortStatus> portStatus() {
    return controller.portStatus();
  }

  @Override
  public Optional<TaskLogs> logs() {
    return controller.logs();
  }

  @Override
  public Optional<TaskDisk> disk() {
    return controller.disk();
  }

  @Override
  public Optional<TaskAccess> access() {
    return controller.access();
  }

  @Override
  public void reportChecksTo(Function<ReportProxyChecksRequest, CompletableFuture<ReportProxyChecksResponse>> leader) {
    controller.reportChecksTo(leader);
  }

  @Override
  public boolean isMeasured() {
    return controller.isMeasured();
  }

  @Override
  public Optional<TaskCounters> counters() {
    return controller.counters();
  }

  @Override
  public Optional<Instant> startedAt() {
    return controller.startedAt();
  }

  @Override
  public void close() {
    controller.close();
  }
}
