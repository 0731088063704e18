package io.swarmd.swarmd.leave;

import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.api.v1.EvacuationProgress;
import io.swarmd.api.v1.EvacuationRequest;
import io.swarmd.api.v1.EvacuationsGrpc;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmd.failure.FailureMessage;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

/** Asks the managers to evacuate this node. Blocks; for one thread and one evacuation. */
final class OwnEvacuation implements AutoCloseable {

  /** Providers cut the power a minute or two after asking for a shutdown, and databases have to stop within that time too. */
  static final Duration SHORT_TIMEOUT = Duration.ofSeconds(45);

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final int MAX_ATTEMPTS = 3;
  /** The leader changes during an evacuation. */
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);
  private static final Set<Status.Code> FINAL_CODES =
      Set.of(Status.Code.UNIMPLEMENTED, Status.Code.PERMISSION_DENIED, Status.Code.NOT_FOUND);

  private final LeavingNode node;
  private final LeaveNotifier managers;
  private final EvacuationRequest request;
  private final Set<String> asked = new HashSet<>();
  private Optional<ManagedChannel> remote = Optional.empty();

  OwnEvacuation(LeavingNode node, LeaveNotifier managers, Evacuation.Cause cause) {
    this.node = node;
    this.managers = managers;
    this.request = EvacuationRequest.newBuilder().setNodeId(node.nodeId()).setCause(cause).build();
  }

  ChangePlan plan() {
    try {
      return call(MAX_ATTEMPTS, api -> api.planEvacuation(request));
    } catch (StatusRuntimeException failed) {
      return ChangePlan.newBuilder()
          .addWarnings("the managers cannot tell which data and images only this node has: " + FailureMessage.of(failed)).build();
    }
  }

  /**
   * Returns why tasks may not have moved; empty once the evacuation is done.
   *
   * @param timeout with zero, managers only stop assigning tasks to the node
   */
  Optional<String> run(Duration timeout, Consumer<String> progress) {
    try {
      call(timeout.isZero() ? 1 : MAX_ATTEMPTS,
          api -> api.startEvacuation(request.toBuilder().setTimeout(WireTime.span(timeout)).build()));
      return timeout.isZero() ? Optional.empty() : await(timeout, progress);
    } catch (StatusRuntimeException failed) {
      return Optional.of(FailureMessage.of(failed));
    }
  }

  private Optional<String> await(Duration timeout, Consumer<String> listener) {
    Deadline end = after(timeout.plus(CALL_TIMEOUT));
    Set<String> reported = new HashSet<>();
    EvacuationProgress progress = poll();
    while (progress.getState() == EvacuationProgress.State.MOVING && !end.isExpired()) {
      progress.getWaitsForList().stream().filter(reported::add).forEach(listener);
      pause();
      progress = poll();
    }
    progress.getWarningsList().forEach(listener);
    return switch (progress.getState()) {
      case DONE -> Optional.empty();
      case NONE -> Optional.of("the evacuation was cancelled");
      case MOVING, TIMED_OUT, UNRECOGNIZED ->
          Optional.of("not done within " + timeout.toSeconds() + " s: " + String.join("; ", progress.getWaitsForList()));
    };
  }

  private EvacuationProgress poll() {
    return call(Integer.MAX_VALUE, api -> api.getEvacuation(request));
  }

  /** Returns whether the node gets tasks again. */
  boolean cancel() {
    try {
      call(MAX_ATTEMPTS, api -> api.endEvacuation(request));
      return true;
    } catch (StatusRuntimeException failed) {
      return FINAL_CODES.contains(failed.getStatus().getCode());
    }
  }

  private <R> R call(int maxAttempts, Function<EvacuationsGrpc.EvacuationsBlockingStub, R> call) {
    Deadline end = after(LEADER_TIMEOUT);
    for (int attempt = 1; ; attempt++) {
      try {
        return call.apply(EvacuationsGrpc.newBlockingStub(channel()).withDeadline(after(CALL_TIMEOUT)));
      } catch (StatusRuntimeException failed) {
        close();
        if (attempt == maxAttempts || end.isExpired() || FINAL_CODES.contains(failed.getStatus().getCode())) {
          throw failed;
        }
        pause();
      }
    }
  }

  private Channel channel() {
    if (node.isManager()) {
      return node.manager().orElseThrow(() -> unavailable("this manager has no leader"));
    }
    remote = remote.or(() -> managers.connectToAnother(asked)).or(() -> {
      asked.clear();
      return managers.connectToAnother(asked);
    });
    return remote.orElseThrow(() -> unavailable("no manager is known"));
  }

  private static StatusRuntimeException unavailable(String reason) {
    return Status.UNAVAILABLE.withDescription(reason).asRuntimeException();
  }

  private static Deadline after(Duration timeout) {
    return Deadline.after(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static void pause() {
    LockSupport.parkNanos(POLL_INTERVAL.toNanos());
  }

  @Override
  public void close() {
    remote.ifPresent(ManagedChannel::shutdownNow);
    remote = Optional.empty();
  }
}
