package io.swarmd.agent.volume;

import io.swarmd.agent.exec.CallOrder;
import io.swarmd.agent.exec.ForwardingController;
import io.swarmd.agent.exec.TaskController;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Makes a task wait for its cluster volumes before it is prepared, and again before it starts: the CSI plugin may have restarted
 * in between, and left an empty directory in place of the volume.
 */
final class TaskWithVolumes extends ForwardingController {

  private final Supplier<CompletableFuture<Void>> mounted;

  /** @param mounted completes when all volumes of the task are mounted */
  TaskWithVolumes(TaskController controller, Supplier<CompletableFuture<Void>> mounted) {
    super(controller);
    this.mounted = mounted;
  }

  @Override
  public CompletableFuture<Void> prepare() {
    return CallOrder.then(mounted.get(), controller::prepare);
  }

  @Override
  public CompletableFuture<Void> start() {
    return CallOrder.then(mounted.get(), controller::start);
  }

  @Override
  public CompletableFuture<Void> awaitEnd() {
    return controller.awaitEnd();
  }

  @Override
  public CompletableFuture<Void> shutdown() {
    return controller.shutdown();
  }

  @Override
  public CompletableFuture<Void> remove() {
    return controller.remove();
  }
}
