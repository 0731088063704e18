package io.swarmd.network;

import io.swarmd.agent.access.ListeningSockets;
import io.swarmd.agent.access.TaskAccess;
import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.exec.CallOrder;
import io.swarmd.agent.exec.ForwardingController;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.api.v1.EngineCall;
import io.swarmd.api.v1.NetworkProbe;
import io.swarmd.api.v1.NetworkProbeResult;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.api.v1.TaskWork;
import io.swarmd.loop.FailureCause;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Controls a task that is in networks. Before the task is stopped, new connections go elsewhere. Its end is reported only after
 * its addresses are released, because managers may then assign them to other tasks.
 */
final class NetworkedController extends ForwardingController {

  private final String taskId;
  private final TaskNetworks networks;
  private final Executor blocking;
  private volatile boolean released;

  NetworkedController(String taskId, TaskController controller, TaskNetworks networks, Executor blocking) {
    super(controller);
    this.taskId = taskId;
    this.networks = networks;
    this.blocking = blocking;
  }

  @Override
  public void onServing(Consumer<Boolean> listener) {
    controller.onServing(serving -> {
      networks.setDown(taskId, !serving);
      listener.accept(serving);
    });
  }

  @Override
  public CompletableFuture<Void> prepare() {
    return releaseAfter(controller.prepare(), false);
  }

  @Override
  public CompletableFuture<Void> start() {
    return releaseAfter(controller.start(), false);
  }

  @Override
  public boolean canRestart() {
    return controller.canRestart();
  }

  /** The addresses are still the task's own, because its end was not reported. */
  @Override
  public CompletableFuture<Void> restart() {
    released = false;
    networks.setDown(taskId, true);
    return CallOrder.then(releaseAfter(controller.restart(), false), () -> {
      networks.setDown(taskId, false);
      return CompletableFuture.completedFuture(null);
    });
  }

  @Override
  public CompletableFuture<Void> awaitEnd() {
    if (!released) {
      networks.expect(taskId);
    }
    return releaseAfter(controller.awaitEnd(), true);
  }

  @Override
  public CompletableFuture<Void> shutdown() {
    return releaseAfter(afterWithdrawal(controller::shutdown), true);
  }

  @Override
  public CompletableFuture<Void> remove() {
    return releaseAfter(afterWithdrawal(controller::remove), true);
  }

  private CompletableFuture<Void> afterWithdrawal(Supplier<CompletableFuture<Void>> work) {
    return released ? work.get() : networks.withdraw(taskId).thenCompose(done -> work.get());
  }

  /**
   * Returns the outcome of a call, after releasing the network if the task has ended by then. A cancelled call ends on its own,
   * and its outcome is ignored.
   *
   * @param ends whether the task has ended when the call succeeds
   */
  private CompletableFuture<Void> releaseAfter(CompletableFuture<Void> call, boolean ends) {
    CompletableFuture<Void> outcome = new CompletableFuture<>();
    call.whenComplete((done, failure) -> {
      if (!outcome.isDone() && (failure == null ? ends : isFinal(failure))) {
        release().whenComplete((given, refused) -> complete(outcome, failure));
      } else {
        complete(outcome, failure);
      }
    });
    outcome.whenComplete((done, failure) -> {
      if (outcome.isCancelled()) {
        call.cancel(false);
      }
    });
    return outcome;
  }

  private static void complete(CompletableFuture<Void> outcome, Throwable failure) {
    if (failure == null) {
      outcome.complete(null);
    } else {
      outcome.completeExceptionally(failure);
    }
  }

  /** Returns whether the agent gives up the task instead of trying again. */
  private static boolean isFinal(Throwable failure) {
    return FailureCause.chain(failure).noneMatch(link ->
        link instanceof TemporaryFailure || link instanceof CancellationException || link instanceof TimeoutException);
  }

  private CompletableFuture<Void> release() {
    return CompletableFuture.runAsync(() -> BestEffort.of("release the network of task " + taskId, () -> {
      if (!released) {
        networks.setDown(taskId, true);
        networks.release(taskId);
        released = true;
      }
    }), blocking);
  }

  @Override
  public Optional<TaskAccess> access() {
    return controller.access().map(access -> new NetworkedAccess(access, taskId, networks));
  }

  /** Adds network probes to the executor's task access. */
  private record NetworkedAccess(TaskAccess access, String taskId, TaskNetworks networks) implements TaskAccess {

    @Override
    public TaskConnection run(TaskCommand command) throws IOException {
      return access.run(command);
    }

    @Override
    public TaskConnection attach(TaskCommand command, Runnable start) throws IOException {
      return access.attach(command, start);
    }

    @Override
    public TaskConnection connect(int port) throws IOException {
      return access.connect(port);
    }

    @Override
    public Optional<ListeningSockets> listeningSockets() {
      return access.listeningSockets();
    }

    @Override
    public TaskWork networkWork() {
      return networks.work(taskId);
    }

    @Override
    public String engineApi() {
      return access.engineApi();
    }

    @Override
    public TaskConnection call(EngineCall call) throws IOException {
      return access.call(call);
    }

    @Override
    public NetworkProbeResult probe(NetworkProbe probe) throws IOException {
      return networks.probe(taskId, probe);
    }
  }
}
