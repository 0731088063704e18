package io.swarmd.stacks.verify;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.api.v1.TaskMove.Step;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.rollout.RequestCounts.Counts;
import io.swarmd.model.task.TaskStates;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.move.TaskMoves;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Checks the new task of a move as a deploy would, and writes the result into it. The keys are task ids. */
public final class MoveVerifier extends Reconciler<String> {

  public static final String NAME = "move-verifier";

  private static final Duration TICK = Duration.ofMillis(500);
  private static final CallPolicy POLICY = CallPolicy.NO_TIMEOUT.retryAfter(TICK, TICK);

  private final Baselines baselines;
  private final Map<String, AsyncCall<Optional<Baseline>>> oldTasks = new HashMap<>();
  private final Map<String, TaskCheck> checks = new HashMap<>();

  public MoveVerifier(Baselines baselines) {
    this.baselines = baselines;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.TASK).lookingUp(Table.SERVICE, Table.NODE, Table.SECRET, Table.NETWORK, Table.RESOURCE);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return change.wasOrIs(Task.class, TaskMoves::isUnverified);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (isWokenBy(change, after)) {
      enqueue(change.id());
    }
  }

  @Override
  protected void reconcile(String id, StoreView view, Instant now) {
    Optional<Task> found = view.get(Table.TASK, id).filter(task -> TaskMoves.isUnverified(task) && !TaskStates.terminal(task))
        .filter(TaskStates::wanted);
    Optional<Service> service = found.flatMap(task -> view.get(Table.SERVICE, task.getServiceId()));
    if (service.isEmpty()) {
      Optional.ofNullable(oldTasks.remove(id)).ifPresent(AsyncCall::cancel);
      checks.remove(id);
      return;
    }
    Task task = found.orElseThrow();
    Step next = view.get(Table.TASK, task.getMove().getOldTaskId()).filter(TaskMoves::isRunning)
        .map(old -> nextStep(task, old, new ServiceTasks(SlotVersions.of(service.get(), task), view), now))
        .orElse(Step.START_FIRST);
    if (next == task.getMove().getStep()) {
      // The end of the old task does not wake this loop.
      enqueueAt(id, now.plus(TICK));
    } else {
      Task decided = task.toBuilder().setMove(task.getMove().toBuilder().setStep(next)).build();
      write(id, Unit.of(id, new Unit.Update<>(Table.TASK, decided)));
    }
  }

  private Step nextStep(Task task, Task old, ServiceTasks tasks, Instant now) {
    Step step = task.getMove().getStep();
    AsyncCall<Optional<Baseline>> call = oldTasks.computeIfAbsent(task.getId(), id -> newCall(id, POLICY));
    if (call.result().orElse(null) instanceof CallResult.Succeeded(Optional<Baseline> found)) {
      Baseline baseline = found.orElseGet(Baseline::getDefaultInstance);
      if (step == Step.UNDECIDED) {
        return baseline.getPortsCount() > 0 ? Step.VERIFYING : Step.STOP_FIRST;
      }
      return step == Step.VERIFYING && TaskMoves.isRunning(task) ? verify(task, baseline, tasks, now) : step;
    }
    if (call.isReady()) {
      call.start(now, () -> baselines.of(old, tasks, new Counts(0, 0)));
    }
    return step;
  }

  private Step verify(Task task, Baseline baseline, ServiceTasks tasks, Instant now) {
    ServiceSpec spec = tasks.service().getSpec();
    Expectation expected = Expectation.of(baseline, spec, tasks.routes(), false);
    TaskCheck check = checks.computeIfAbsent(task.getId(), id -> new TaskCheck(newCall(id, TaskCheck.POLICY), false, now));
    if (expected.equals(Expectation.NOTHING) || check.works()) {
      return Step.START_FIRST;
    }
    if (check.hasFailed(DeployLabels.timeout(spec), now)) {
      return Step.FAILED;
    }
    check.probe(() -> baselines.probes().probe(task, spec.getAnnotations()), expected, now)
        .ifPresent(at -> enqueueAt(task.getId(), at));
    return Step.VERIFYING;
  }
}
