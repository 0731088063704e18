package io.swarmd.agent.worker;

import io.swarmd.agent.exec.ForwardingController;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import java.util.concurrent.CompletableFuture;

/**
 * Stops a task that an earlier agent started and that the executor now refuses. The task fails only once it has stopped, because
 * managers then reuse its addresses and start its replacement.
 */
final class RefusedController extends ForwardingController {

  private final RuntimeException refusal;

  /** @param controller of the task {@link #withoutOptions} */
  RefusedController(TaskController controller, RuntimeException refusal) {
    super(controller);
    this.refusal = refusal;
  }

  /** The task with only what an executor needs to find and stop it. */
  static Task withoutOptions(Task task) {
    if (!task.getSpec().hasContainer()) {
      return task;
    }
    ContainerSpec full = task.getSpec().getContainer();
    ContainerSpec.Builder minimal = ContainerSpec.newBuilder().setImage(full.getImage()).addAllCommand(full.getCommandList())
        .addAllArgs(full.getArgsList()).setStopSignal(full.getStopSignal());
    if (full.hasStopGracePeriod()) {
      minimal.setStopGracePeriod(full.getStopGracePeriod());
    }
    return task.toBuilder().setSpec(TaskSpec.newBuilder().setContainer(minimal)).clearNetworks().clearEndpoint().clearVolumes()
        .clearLogDriver().clearAssignedGenericResources().build();
  }

  @Override
  public void update(Task task) {
    controller.update(withoutOptions(task));
  }

  @Override
  public CompletableFuture<Void> prepare() {
    return stopAndFail();
  }

  @Override
  public CompletableFuture<Void> start() {
    return stopAndFail();
  }

  @Override
  public CompletableFuture<Void> awaitEnd() {
    return stopAndFail();
  }

  @Override
  public CompletableFuture<Void> shutdown() {
    return controller.shutdown();
  }

  @Override
  public CompletableFuture<Void> remove() {
    return controller.remove();
  }

  private CompletableFuture<Void> stopAndFail() {
    return controller.shutdown().thenCompose(_ -> CompletableFuture.failedFuture(refusal));
  }
}
