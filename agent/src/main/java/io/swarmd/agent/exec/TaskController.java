package io.swarmd.agent.exec;

import io.swarmd.agent.access.MetricsPage;
import io.swarmd.agent.access.TaskAccess;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.ReportProxyChecksRequest;
import io.swarmd.api.v1.ReportProxyChecksResponse;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.rollout.ErrorCounters;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Controls one task (dispatch sheet, 4.1). Every call is idempotent: if its work is done already, it completes at once. The
 * agent's worker loop makes one call at a time. It may make the next call after it has cancelled the future of the last one; the
 * controller must then run the two in order. No call blocks.
 *
 * <p>The type of a failure decides what follows. {@link ExitFailure}: the task ended with an error. {@link TemporaryFailure}, a
 * cancellation or a timeout: the call is repeated. Anything else: the task fails for good.
 */
public interface TaskController {

  /** Sets the latest version of the task; called before the next operation. */
  default void update(Task task) {}

  /** Sets what to call from any thread with the progress of the preparation or the start, in a few words for users. */
  default void onProgress(BiConsumer<ReasonCode, String> listener) {}

  /**
   * Sets what to call from any thread while {@link #awaitEnd} waits: with false as soon as the task is known to be dead or
   * unhealthy, and with true if it runs again after all.
   */
  default void onServing(Consumer<Boolean> listener) {}

  /** Prepares everything that the start needs, such as images. */
  CompletableFuture<Void> prepare();

  /** Starts the task. Completes once it runs, also if it was started before. */
  CompletableFuture<Void> start();

  /** Completes when the task has ended with exit code 0; fails when it ended otherwise. */
  CompletableFuture<Void> awaitEnd();

  /** Whether {@link #checkRunning} is supported. */
  default boolean canCheckRunning() {
    return false;
  }

  /** False if a shutdown of the machine can stop the task before the agent, and look like a successful exit. */
  default boolean detectsShutdown() {
    return true;
  }

  /** Looks whether the task runs now. It is called while {@link #awaitEnd} waits, which may learn of an exit much later. */
  default CompletableFuture<Boolean> checkRunning() {
    return CompletableFuture.completedFuture(true);
  }

  /** Whether {@link #restart} is supported. */
  default boolean canRestart() {
    return false;
  }

  /**
   * Starts a task again that has exited, or that an earlier agent has stopped, with the same addresses and volumes. Completes
   * like {@link #start}.
   */
  default CompletableFuture<Void> restart() {
    return CompletableFuture.failedFuture(new UnsupportedOperationException("restart"));
  }

  /** Stops the task with its stop signal and grace period. Completes when none of its processes run. */
  CompletableFuture<Void> shutdown();

  /** Stops the task and deletes its data. */
  CompletableFuture<Void> remove();

  /** The status of the container or process, if it exists. */
  default Optional<ContainerStatus> containerStatus() {
    return Optional.empty();
  }

  /** The ports that are actually published on this node. */
  default Optional<PortStatus> portStatus() {
    return Optional.empty();
  }

  /** The task's output; empty if tasks of this kind have no logs. */
  default Optional<TaskLogs> logs() {
    return Optional.empty();
  }

  /** Empty if tasks of this kind cannot tell their files from others. */
  default Optional<TaskDisk> disk() {
    return Optional.empty();
  }

  /** Access to the running task; empty if tasks of this kind do not support it. */
  default Optional<TaskAccess> access() {
    return Optional.empty();
  }

  /** Gives the controller of a proxy the call that sends its checks. Any thread may use it. */
  default void reportChecksTo(Function<ReportProxyChecksRequest, CompletableFuture<ReportProxyChecksResponse>> leader) {}

  /** Whether {@link #counters} can have a result while the task runs. */
  default boolean isMeasured() {
    return false;
  }

  /**
   * What the task has used so far, without its id; empty unless it runs. Unlike the other calls it comes from another thread, as
   * does {@link #containerStatus} after it. It may read the kernel's files, but asks no Engine.
   */
  default Optional<TaskCounters> counters() {
    return Optional.empty();
  }

  /** When the task's container or process started. It is called after {@link #counters}, on the same thread. */
  default Optional<Instant> startedAt() {
    return Optional.empty();
  }

  /** Reads counters of requests from the task's own page. It is called after {@link #counters}, and never fails. */
  default CompletableFuture<CountedRequests> requests(ErrorCounters asked) {
    return access().map(access -> MetricsPage.read(access, asked)).orElseGet(() -> CompletableFuture.completedFuture(
        CountedRequests.newBuilder().setProblem("its node cannot connect to tasks").build()));
  }

  /** Releases the controller's resources; the task keeps running. */
  default void close() {}
}
