package io.swarmd.stacks.verify;

import io.swarmd.api.Task;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.task.TaskTime;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.store.rules.Requests;
import io.swarmd.store.rules.ServiceTraits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Probes one running task behind the readiness gate. */
final class GateCheck {

  /** After faults for this long, a ready task is probed too. */
  private static final Duration COMPARE_AFTER = Duration.ofSeconds(10);

  enum Result {
    PENDING,
    READY,
    /** Its time is up, and another task does what it does not. */
    LATE
  }

  private final CheckContext context;
  private final Expectation expected;
  private final List<RouteRequest> requests;
  private final Duration timeout;
  private final TaskCheck own;
  private final TaskCheck ofPeer;

  /** @param steady how long the task must work */
  GateCheck(CheckContext context, Expectation expected, ServiceTraits version, Duration steady, Instant now) {
    this.context = context;
    this.expected = expected;
    this.requests = Requests.of(expected.responses(), version);
    this.timeout = DeployLabels.timeout(version.spec());
    this.own = context.newCheck(steady, now);
    this.ofPeer = context.newCheck(Duration.ZERO, now);
  }

  Result run(Task task, ServiceTasks tasks, Instant now) {
    if (expected.isEmpty() || own.works()) {
      return Result.READY;
    }
    probe(own, task, now);
    boolean isLate = own.isLate(timeout, now);
    if ((!isLate && !own.hasFailedFor(COMPARE_AFTER)) || GateBaselines.isBeingDeployed(tasks)) {
      return Result.PENDING;
    }
    Optional<Task> peer = tasks.ready().stream().min(TaskTime.FIRST_MADE_FIRST);
    if (peer.isEmpty()) {
      // It has the traffic anyway.
      return isLate ? Result.READY : Result.PENDING;
    }
    probe(ofPeer, peer.get(), now);
    if (ofPeer.hasFailedFor(Duration.ZERO) && ofPeer.problem().equals(own.problem())) {
      // The page has changed since, or something that both need is down.
      return Result.READY;
    }
    return isLate ? Result.LATE : Result.PENDING;
  }

  private void probe(TaskCheck check, Task task, Instant now) {
    check.probe(() -> context.probes().probe(task, requests), expected, now).ifPresent(context.wakeAt());
  }

  /** Such as "does not listen on port 80". */
  String problem() {
    return own.problem();
  }
}
