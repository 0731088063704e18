package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.agent.exec.ExitFailure;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.api.ContainerStatus;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class NetworkedControllerTest {

  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> withdrawn = new CompletableFuture<>();
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final TaskController controller =
      new NetworkedController("t", new Inner(), networks(), Runnable::run);

  /** Records the calls. Withdrawing completes when the test says so. */
  private TaskNetworks networks() {
    return (TaskNetworks) Proxy.newProxyInstance(
        getClass().getClassLoader(), new Class<?>[] {TaskNetworks.class}, (proxy, method, arguments) -> {
          calls.add(method.getName() + " " + arguments[0] + (arguments.length > 1 ? " " + arguments[1] : ""));
          return method.getName().equals("withdraw") ? withdrawn : null;
        });
  }

  /** A task that starts and ends when the test says so. */
  private final class Inner implements TaskController {

    @Override
    public CompletableFuture<Void> prepare() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> start() {
      return started;
    }

    @Override
    public CompletableFuture<Void> restart() {
      return started;
    }

    @Override
    public CompletableFuture<Void> awaitEnd() {
      return ended;
    }

    @Override
    public CompletableFuture<Void> shutdown() {
      calls.add("shutdown");
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> remove() {
      calls.add("remove");
      return CompletableFuture.completedFuture(null);
    }
  }

  @Test
  void stopsTaskAfterWithdrawal() {
    CompletableFuture<Void> shutdown = controller.shutdown();
    assertThat(calls).containsExactly("withdraw t");
    assertThat(shutdown).isNotDone();

    withdrawn.complete(null);

    assertThat(shutdown).isCompleted();
    assertThat(calls).containsExactly("withdraw t", "shutdown", "setDown t true", "release t");
  }

  @Test
  void releasesNetworkBeforeReportingExit() {
    CompletableFuture<Void> end = controller.awaitEnd();
    end.whenComplete((done, failure) -> calls.add("told"));

    ended.completeExceptionally(new ExitFailure(ContainerStatus.newBuilder().setExitCode(1).build()));

    assertThat(calls).containsExactly("expect t", "setDown t true", "release t", "told");
    assertThatThrownBy(end::join).hasRootCauseInstanceOf(ExitFailure.class);
    assertThat(controller.remove()).isCompleted();
    assertThat(calls).containsExactly("expect t", "setDown t true", "release t", "told", "remove");
  }

  @Test
  void aTaskKeepsItsNetworkWhileItsStartIsTriedAgain() {
    CompletableFuture<Void> start = controller.start();

    started.completeExceptionally(new TemporaryFailure("the Engine is away"));

    assertThat(start).isCompletedExceptionally();
    assertThat(calls).isEmpty();
  }

  @Test
  void restartedTaskGetsTrafficOnceHealthyAndIsReleasedAgain() {
    ended.complete(null);
    controller.awaitEnd().join();
    calls.clear();
    CompletableFuture<Void> restart = controller.restart();
    assertThat(calls).containsExactly("setDown t true");
    started.complete(null);
    assertThat(restart).isCompleted();
    assertThat(calls).endsWith("setDown t false");
    controller.awaitEnd().join();
    assertThat(calls).endsWith("release t");
  }

  @Test
  void cancelledCallReleasesNothing() {
    CompletableFuture<Void> start = controller.start();
    start.cancel(false);

    started.completeExceptionally(new IllegalStateException("the task is being stopped"));

    assertThat(calls).isEmpty();
  }
}
