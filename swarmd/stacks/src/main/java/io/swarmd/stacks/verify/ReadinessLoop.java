package io.swarmd.stacks.verify;

import io.swarmd.api.Task;
import io.swarmd.api.v1.TaskMove.Step;
import io.swarmd.model.task.TaskStates;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.rules.ReadinessGate;
import io.swarmd.store.rules.TaskVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Opens the readiness gate of each task that serves what it should. The keys are service ids. */
public final class ReadinessLoop extends Reconciler<String> {

  public static final String NAME = "readiness-gate";

  /** Changes of ready tasks and of nodes do not wake this loop. */
  private static final Duration TICK = Duration.ofMillis(500);
  private static final CallPolicy POLICY = CallPolicy.NO_TIMEOUT.retryAfter(TICK, TICK);

  /** @param checks by task id */
  private record Gates(CheckContext context, GateBaselines baselines, Map<String, GateCheck> checks) {}

  private final Baselines nodes;
  private final Map<String, Gates> services = new HashMap<>();

  public ReadinessLoop(Baselines nodes) {
    this.nodes = nodes;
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
    return change.wasOrIs(Task.class, ReadinessLoop::needsCheck);
  }

  /** A move is decided before its new task starts. */
  private static boolean needsCheck(Task task) {
    if (ReadinessGate.isClosedForMove(task)) {
      return task.getMove().getStep() != Step.FAILED && TaskStates.wanted(task) && !TaskStates.terminal(task);
    }
    return task.hasGate() && TaskVerdict.asReported(task).runs();
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (isWokenBy(change, after) && change.object() instanceof Task task) {
      enqueueBatched(task.getServiceId(), now);
    }
  }

  @Override
  protected void reconcile(String id, StoreView view, Instant now) {
    Optional<ServiceTasks> tasks = view.get(Table.SERVICE, id).map(service -> new ServiceTasks(service, view));
    List<Task> gated = tasks.stream().flatMap(found -> found.all().stream()).filter(ReadinessLoop::needsCheck).toList();
    if (gated.isEmpty()) {
      services.remove(id);
      return;
    }
    Gates gates = services.computeIfAbsent(id, this::newGates);
    gates.checks().keySet().retainAll(gated.stream().map(Task::getId).collect(Collectors.toSet()));
    for (Task task : gated) {
      Task next = next(task, gates, tasks.orElseThrow(), now);
      if (!next.equals(task)) {
        write(id, Unit.of(task.getId(), new Unit.Update<>(Table.TASK, next)));
      }
    }
    enqueueAt(id, now.plus(TICK));
  }

  private Gates newGates(String id) {
    CheckContext context =
        new CheckContext(nodes.probes(), nodes.counts(), policy -> newBatchedCall(id, policy), at -> enqueueAt(id, at));
    return new Gates(context, new GateBaselines(nodes, () -> newBatchedCall(id, POLICY)), new HashMap<>());
  }

  private static Task next(Task task, Gates gates, ServiceTasks tasks, Instant now) {
    boolean isMoving = ReadinessGate.isClosedForMove(task);
    if (isMoving && !oldTaskRuns(task, tasks.view())) {
      return withStep(task, Step.START_FIRST);
    }
    if (task.getMove().getStep() == Step.UNDECIDED) {
      return gates.baselines().expectation(task, tasks, now)
          .map(expected -> withStep(task, expected.isEmpty() ? Step.STOP_FIRST : Step.VERIFYING)).orElse(task);
    }
    Optional<GateCheck> check = TaskVerdict.asReported(task).serves() ? checkOf(task, gates, tasks, now) : Optional.empty();
    return switch (check.map(found -> found.run(task, tasks, now)).orElse(GateCheck.Result.PENDING)) {
      case PENDING -> task;
      case READY -> (isMoving ? withStep(task, Step.START_FIRST) : task).toBuilder().clearGate().build();
      case LATE -> isMoving ? withStep(task, Step.FAILED) : withProblem(task, check.orElseThrow().problem());
    };
  }

  private static boolean oldTaskRuns(Task task, StoreView view) {
    return view.get(Table.TASK, task.getMove().getOldTaskId()).filter(old -> TaskVerdict.asReported(old).runs()).isPresent();
  }

  private static Optional<GateCheck> checkOf(Task task, Gates gates, ServiceTasks tasks, Instant now) {
    if (!gates.checks().containsKey(task.getId())) {
      // A move stops a task that works, so its replacement must work as long as that of a deploy.
      Duration steady = ReadinessGate.isClosedForMove(task) ? TaskCheck.STEADY : Duration.ZERO;
      gates.baselines().expectation(task, tasks, now).ifPresent(expected ->
          gates.checks().put(task.getId(), new GateCheck(gates.context(), expected, tasks.traits(task), steady, now)));
    }
    return Optional.ofNullable(gates.checks().get(task.getId()));
  }

  private static Task withStep(Task task, Step step) {
    return task.toBuilder().setMove(task.getMove().toBuilder().setStep(step)).build();
  }

  /** The first one stays, as a task whose errors vary would otherwise be written each second. */
  private static Task withProblem(Task task, String problem) {
    if (!ReadinessGate.isPending(task)) {
      return task;
    }
    return task.toBuilder().setGate(task.getGate().toBuilder().setProblem(problem)).build();
  }
}
