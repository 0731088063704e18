package io.swarmd.stacks.verify;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.api.v1.TaskMove.Step;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.task.TaskStates;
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
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.rules.TaskVerdict;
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
    Step next = view.get(Table.TASK, task.getMove().getOldTaskId()).filter(old -> TaskVerdict.asReported(old).runs())
        .map(old -> nextStep(task, old, new ServiceTraits(SlotVersions.of(service.get(), task), view), now))
        .orElse(Step.START_FIRST);
    if (next == task.getMove().getStep()) {
      // The end of the old task does not wake this loop.
      enqueueAt(id, now.plus(TICK));
    } else {
      Task decided = task.toBuilder().setMove(task.getMove().toBuilder().setStep(next)).build();
      write(id, Unit.of(id, new Unit.Update<>(Table.TASK, decided)));
    }
  }

  private Step nextStep(Task task, Task old, ServiceTraits version, Instant now) {
    Step step = task.getMove().getStep();
    AsyncCall<Optional<Baseline>> call = oldTasks.computeIfAbsent(task.getId(), id -> newCall(id, POLICY));
    if (call.result().orElse(null) instanceof CallResult.Succeeded(Optional<Baseline> found)) {
      Baseline baseline = found.orElseGet(Baseline::getDefaultInstance);
      if (step == Step.UNDECIDED) {
        return baseline.getPortsCount() > 0 ? Step.VERIFYING : Step.STOP_FIRST;
      }
      return step == Step.VERIFYING && TaskVerdict.asReported(task).serves() ? verify(task, baseline, version, now) : step;
    }
    if (call.isReady()) {
      call.start(now, () -> baselines.of(old, version, version.spec()));
    }
    return step;
  }

  private Step verify(Task task, Baseline baseline, ServiceTraits version, Instant now) {
    Expectation expected = Expectation.of(baseline, version, Expectation.Tolerance.NONE);
    TaskCheck check =
        checks.computeIfAbsent(task.getId(), id -> new TaskCheck(newCall(id, TaskCheck.POLICY), TaskCheck.STEADY, now));
    if (expected.isEmpty() || check.works()) {
      return Step.START_FIRST;
    }
    if (check.isLate(DeployLabels.timeout(version.spec()), now)) {
      return Step.FAILED;
    }
    check.probe(() -> baselines.probes().probe(task, Requests.of(expected.responses(), version)), expected, now)
        .ifPresent(at -> enqueueAt(task.getId(), at));
    return Step.VERIFYING;
  }
}
