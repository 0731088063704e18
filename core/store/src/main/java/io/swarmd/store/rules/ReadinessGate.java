package io.swarmd.store.rules;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.TaskMove.Step;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.stack.StoredStacks;
import java.util.Collection;
import java.util.List;

/** Which tasks get no traffic until they are ready (docs/reference/orchestration/readiness.md). Pure. */
public final class ReadinessGate {

  private ReadinessGate() {}

  public static boolean appliesTo(Service service, StoreView view) {
    return hasSeveralTasks(service) && !Schedule.isJobOrScheduled(service.getSpec())
        && new ServiceTraits(service, view).isVerified();
  }

  /** @param version as {@code SlotVersions} has it for the new tasks */
  public static boolean appliesToNewTasks(Service version, StoreView view) {
    if (!appliesTo(version, view)) {
      return false;
    }
    boolean isFirstVersion = StoredStacks.step(view, version).filter(step -> step.getAction() == DeployStep.Action.CREATE)
        .isPresent();
    // A deploy gives the traffic to all tasks of its next set at once.
    boolean isInNextSet = view.get(Table.SERVICE, version.getId())
        .filter(stored -> TaskRole.ofSet(stored.getRollout(), version.getRollout().getServingSet()) == TaskRole.NEXT).isPresent();
    return !isFirstVersion && !isInNextSet;
  }

  /** The only task of a service gets the traffic in any case. */
  private static boolean hasSeveralTasks(Service version) {
    return version.getSpec().hasGlobal() || version.getSpec().getReplicated().getReplicas() > 1
        || UpdateRule.of(version).order() == UpdateOrder.START_FIRST;
  }

  /** Whether the task has yet to show that it is ready. */
  public static boolean isClosed(Task task) {
    return task.hasGate() || isClosedForMove(task);
  }

  /** Whether it runs next to the task that it is to replace. It then gets no traffic at all. */
  public static boolean isClosedForMove(Task task) {
    Step step = task.getMove().getStep();
    return step == Step.UNDECIDED || step == Step.VERIFYING || step == Step.FAILED;
  }

  /** Whether it is worth waiting for: it runs, and has time left to become ready. */
  public static boolean isPending(Task task) {
    return task.hasGate() && task.getGate().getProblem().isEmpty() && TaskVerdict.asReported(task).runs();
  }

  /** Whether the task takes its share of the service's traffic, as one that has passed the gate or never had one. */
  public static boolean isReady(Task task, Service service, StoreView view) {
    return !isClosed(task) && couldServe(task, service, view);
  }

  private static boolean couldServe(Task task, Service service, StoreView view) {
    return TaskVerdict.of(task, view).serves() && TaskRole.of(service, task).getsTraffic()
        && RunningMessage.of(task.getStatus()).phase() == RunningMessage.Phase.SERVING;
  }

  /** The tasks that get the service's traffic, of any version. */
  public static List<Task> withTraffic(Collection<Task> tasks, Service service, StoreView view) {
    List<Task> ready = tasks.stream().filter(task -> isReady(task, service, view)).toList();
    return ready.isEmpty() ? tasks.stream().filter(task -> !isClosedForMove(task) && couldServe(task, service, view)).toList()
        : ready;
  }

  /** Without one, those behind the gate get the traffic: a service is never unreachable because of it. */
  public static boolean hasReadyTask(Service service, StoreView view) {
    return view.find(Index.TASK_BY_SERVICE, service.getId()).stream().anyMatch(task -> isReady(task, service, view));
  }
}
