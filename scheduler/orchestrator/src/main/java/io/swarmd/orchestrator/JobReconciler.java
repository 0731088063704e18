package io.swarmd.orchestrator;

import io.swarmd.api.Node;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.schedule.TimeLimit;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTemplate;
import io.swarmd.orchestrator.job.Iteration;
import io.swarmd.orchestrator.job.JobSlotPlan;
import io.swarmd.orchestrator.job.JobTally;
import io.swarmd.orchestrator.job.NodeJobPlan;
import io.swarmd.orchestrator.restart.RestartPlan;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.orchestrator.work.Landing;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.TaskMaker;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.access.Teams;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Runs jobs until they are complete (docs/reference/orchestration/services.md, section 7). When a task of a replicated job ends,
 * only the slots that changed are reconciled; global jobs are reconciled slot by slot. Nodes that are drained, down or removed
 * lose tasks of jobs as they lose other tasks (7.3).
 */
final class JobReconciler {

  private final OrchestratorState state;
  private final TaskMaker maker;
  private final SlotRestart restart;

  JobReconciler(OrchestratorState state, TaskMaker maker, SlotRestart restart) {
    this.state = state;
    this.maker = maker;
    this.restart = restart;
  }

  /** Call this only when no unit of the job is in flight. */
  void reconcile(Service job, StoreView view, Instant now) {
    if (ServiceMode.of(job) == ServiceMode.REPLICATED_JOB) {
      replicated(job, view, now);
      return;
    }
    TreeSet<String> nodes = new TreeSet<>();
    view.all(Table.NODE).forEach(node -> nodes.add(node.getId()));
    view.find(Index.TASK_BY_SERVICE, job.getId()).forEach(task -> nodes.add(task.getNodeId()));
    nodes.forEach(node -> state.work().want(Slot.onNode(job.getId(), node), Reason.NODE));
  }

  private void replicated(Service job, StoreView view, Instant now) {
    JobTally tally = tally(job, view);
    for (long number : tally.takeChanged()) {
      Slot slot = Slot.numbered(job.getId(), number);
      Collection<Task> tasks = relevantTasks(job, Slots.tasks(slot, view));
      tally.count(number, tasks, task -> mayRestart(job, task));
      if (!plan(job, tasks, view).isEmpty()) {
        state.work().want(slot, Reason.CHECK);
      }
    }
    List<Long> open = tally.open(job.getSpec().getReplicatedJob());
    if (open.isEmpty() || TimeLimit.isExceeded(job)) {
      return;
    }
    TaskTemplate template = maker.template(job, view, now);
    List<Slot> slots = open.stream().map(number -> Slot.numbered(job.getId(), number)).toList();
    state.work().launchAll(job.getId(), slots, (slot, later, at) -> {
      List<Unit.Write> writes = removal(job, plan(job, relevantTasks(job, Slots.tasks(slot, later)), later).remove());
      fill(job, slot, maker.make(template, slot, TaskState.COMPLETE), writes);
      return writes;
    });
  }

  /** A new iteration counts every slot that has a task again. */
  private JobTally tally(Service job, StoreView view) {
    JobTally known = state.tallies().get(job.getId());
    if (known != null && known.iteration().equals(Iteration.of(job))) {
      return known;
    }
    JobTally tally = new JobTally(Iteration.of(job));
    view.find(Index.TASK_BY_SERVICE, job.getId()).forEach(task -> tally.change(task.getSlot()));
    state.tallies().put(job.getId(), tally);
    return tally;
  }

  private JobSlotPlan plan(Service job, Collection<Task> tasks, StoreView view) {
    JobSlotPlan plan = JobSlotPlan.of(tasks, Iteration.of(job),
        task -> Slots.lostItsNode(task, view) && view.get(Table.NODE, task.getNodeId()).filter(NodeFitness::held).isEmpty(),
        this::waiting);
    return !retriesDisabled(job) ? plan : new JobSlotPlan(plan.remove(),
        Stream.of(plan.shutDown(), plan.restart(), waitingRetries(job, tasks), overdue(job, tasks)).flatMap(List::stream)
            .distinct().toList(), List.of());
  }

  private static List<Task> overdue(Service job, Collection<Task> tasks) {
    return !TimeLimit.isExceeded(job) ? List.of() : tasks.stream().filter(Iteration.of(job)::counts)
        .filter(task -> TaskStates.wanted(task) && !TaskStates.completed(task)).toList();
  }

  /**
   * A timed-out run is not retried. A scheduled run loses its restart policy when the service is updated, while its tasks keep
   * theirs.
   */
  private static boolean retriesDisabled(Service job) {
    return TimeLimit.isExceeded(job)
        || job.getScheduledRuns().hasRun() && RestartRule.of(job.getSpec().getTask()).condition() == RestartCondition.NONE;
  }

  private static List<Task> waitingRetries(Service job, Collection<Task> tasks) {
    List<Task> attempts = tasks.stream().filter(Iteration.of(job)::counts).toList();
    return attempts.size() < 2 ? List.of() : attempts.stream().filter(task -> task.getDesiredState() == TaskState.READY).toList();
  }

  /** Checks one slot of a job and proposes at most one unit. */
  void reconcileSlot(Service job, Slot slot, Collection<Task> all, StoreView view, Instant now) {
    Collection<Task> tasks = relevantTasks(job, all);
    if (ServiceMode.of(job) == ServiceMode.GLOBAL_JOB) {
      onNode(job, slot, tasks, view, now);
      return;
    }
    JobSlotPlan plan = plan(job, tasks, view);
    List<Unit.Write> writes = removal(job, plan.remove());
    writes.addAll(Writes.desire(plan.shutDown(), TaskState.SHUTDOWN));
    launch(job, slot, writes, plan.restart(), view, now);
  }

  private void onNode(Service job, Slot slot, Collection<Task> tasks, StoreView view, Instant now) {
    Optional<Node> node = view.get(Table.NODE, slot.nodeId());
    NodeJobPlan plan = NodeJobPlan.of(node, tasks, Iteration.of(job),
        ServiceConstraints.of(job.getSpec().getTask()).and(Teams.constraints(job, view)),
        task -> mayRestart(job, task), this::waiting);
    List<Unit.Write> writes = removal(job, plan.remove());
    writes.addAll(Writes.desire(plan.shutDown(), TaskState.SHUTDOWN));
    if (retriesDisabled(job) && (!plan.create() || TimeLimit.isExceeded(job))) {
      writes.addAll(Writes.desire(plan(job, tasks, view).shutDown().stream()
          .filter(task -> !plan.shutDown().contains(task) && !plan.remove().contains(task)).toList(), TaskState.SHUTDOWN));
      launch(job, slot, writes, List.of(), view, now);
    } else if (plan.create()) {
      refill(job, slot, tasks, writes, view, now);
    } else {
      launch(job, slot, writes, plan.restart(), view, now);
    }
  }

  /**
   * A task that replaces one lost with its node counts as another attempt, as in replicated jobs. The next leader counts it in
   * the same way.
   */
  private void refill(Service job, Slot slot, Collection<Task> before, List<Unit.Write> writes, StoreView view,
      Instant now) {
    Task newTask = maker.make(maker.template(job, view, now), slot, TaskState.COMPLETE);
    if (before.stream().noneMatch(Iteration.of(job)::counts)) {
      fill(job, slot, newTask, writes);
      state.work().launch(slot, writes, EnumSet.of(Reason.CHECK), Landing.NOTHING);
      return;
    }
    fill(job, slot, state.histories().telling(newTask, slot, now), writes);
    state.work().launch(slot, writes, EnumSet.of(Reason.CHECK),
        (committed, at) -> state.histories().restarted(newTask, slot, now));
  }

  private void launch(Service job, Slot slot, List<Unit.Write> writes, List<Task> failed, StoreView view,
      Instant now) {
    if (!failed.isEmpty()) {
      RestartPlan plan = RestartPlan.of(failed, state.histories().of(slot), id -> view.get(Table.NODE, id));
      restart.launch(job, slot, writes, plan, view, now);
    } else if (!writes.isEmpty()) {
      state.work().launch(slot, writes, EnumSet.of(Reason.CHECK), Landing.NOTHING);
    }
  }

  /** The slot must be free after the earlier writes of the unit. */
  private static void fill(Service job, Slot slot, Task newTask, List<Unit.Write> writes) {
    writes.add(Writes.asksTheSame(job));
    writes.add(Writes.free(slot));
    writes.add(Writes.create(newTask));
  }

  /** Earlier scheduled runs are kept as history, like the earlier tasks of other services. */
  private static Collection<Task> relevantTasks(Service job, Collection<Task> tasks) {
    return job.hasScheduledRuns()
        ? tasks.stream().filter(task -> Iteration.of(job).counts(task) || TaskStates.wanted(task)).toList() : tasks;
  }

  private static List<Unit.Write> removal(Service job, List<Task> leaving) {
    return new ArrayList<>(Writes.desire(leaving, job.hasScheduledRuns() ? TaskState.SHUTDOWN : TaskState.REMOVE));
  }

  private boolean mayRestart(Service job, Task task) {
    return !retriesDisabled(job) && state.histories().of(Slot.of(task, ServiceMode.of(job))).allowsRestartOf(task);
  }

  private boolean waiting(Task task) {
    return state.starts().waiting(task.getId());
  }
}
