package io.swarmd.stacks.verify;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.service.Stack;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.task.TaskTime;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.verify.Expectation.Tolerance;
import io.swarmd.store.Table;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.stack.StoredStacks;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds what the gated tasks of one service must serve: by a deploy, by its last good version, or by a ready task. */
final class GateBaselines {

  private final Baselines nodes;
  private final Supplier<AsyncCall<Optional<Baseline>>> newCall;
  /** By the ready task that is asked, so that many new tasks cost one probe. */
  private final Map<String, AsyncCall<Optional<Baseline>>> calls = new HashMap<>();

  GateBaselines(Baselines nodes, Supplier<AsyncCall<Optional<Baseline>>> newCall) {
    this.nodes = nodes;
    this.newCall = newCall;
  }

  /** Empty while a node is being asked. */
  Optional<Expectation> expectation(Task task, ServiceTasks tasks, Instant now) {
    ServiceTraits version = tasks.traits(task);
    TaskDrift drift = new TaskDrift(version.service(), id -> tasks.view().get(Table.NODE, id));
    Optional<Expectation> known = drift.dirty(task) ? Optional.empty() : known(version);
    if (known.isPresent()) {
      return known;
    }
    Optional<Task> peer = tasks.ready().stream()
        .filter(other -> other.getSpec().equals(task.getSpec()) || (!drift.dirty(other) && !drift.dirty(task)))
        .min(TaskTime.FIRST_MADE_FIRST);
    Optional<Baseline> baseline = peer.isEmpty() ? Optional.of(Baseline.getDefaultInstance()) : ask(peer.get(), version, now);
    return baseline.map(found -> Expectation.of(found, version, Tolerance.NONE));
  }

  private static Optional<Expectation> known(ServiceTraits version) {
    StackHistory history = StoredStacks.history(version.view(), Stack.of(version.spec().getAnnotations()))
        .orElseGet(StackHistory::getDefaultInstance);
    return GoodBaselines.find(history, version.spec()).filter(good -> good.getPortsCount() > 0)
        .map(good -> Expectation.of(good, version, Tolerance.NONE))
        .or(() -> StackRecord.active(history).flatMap(revision -> ofDeploy(revision, version)));
  }

  private static Optional<Expectation> ofDeploy(StackRevision revision, ServiceTraits version) {
    return StackRecord.step(revision, Specs.name(version.spec())).filter(step -> verifies(step, version.service()))
        .map(step -> Expectation.of(step.getBaseline(), version, Tolerance.of(revision)));
  }

  /** Whether a deploy in progress checks the service's current tasks, and so decides what their errors mean. */
  static boolean isBeingDeployed(ServiceTasks tasks) {
    return StoredStacks.step(tasks.view(), tasks.service()).filter(step -> verifies(step, tasks.service())).isPresent();
  }

  private static boolean verifies(DeployStep step, Service version) {
    return step.getVerified() && step.hasBaseline() && step.getTaskDigest().equals(Specs.taskDigest(version.getSpec()));
  }

  private Optional<Baseline> ask(Task peer, ServiceTraits version, Instant now) {
    return nodes.poll(calls.computeIfAbsent(peer.getId(), _ -> newCall.get()), peer, version, now);
  }
}
