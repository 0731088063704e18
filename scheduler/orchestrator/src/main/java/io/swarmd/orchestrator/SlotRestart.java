package io.swarmd.orchestrator;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.defaults.SafeDefaults;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskTemplate;
import io.swarmd.model.task.TaskTime;
import io.swarmd.orchestrator.restart.DelayedStart;
import io.swarmd.orchestrator.restart.RestartPlan;
import io.swarmd.orchestrator.restart.RestartPlan.Replacement;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.TaskMaker;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/** Proposes the unit that shuts down the failed tasks of a slot and replaces them, and records the delayed start. */
final class SlotRestart {

  private final OrchestratorState state;
  private final TaskMaker maker;

  SlotRestart(OrchestratorState state, TaskMaker maker) {
    this.state = state;
    this.maker = maker;
  }

  /**
   * @param besides other writes for the slot
   * @param asUsual the plan for a service without {@link ServiceOption#REPLACE_AT_ONCE}
   */
  void launch(Service service, Slot slot, List<Unit.Write> besides, RestartPlan asUsual, StoreView view, Instant now) {
    RestartPlan plan = ServiceOption.REPLACE_AT_ONCE.isOn(service.getSpec())
        ? asUsual.withoutDelayAfterRemoval(id -> view.get(Table.NODE, id)) : asUsual;
    List<Unit.Write> writes = new ArrayList<>(besides);
    writes.addAll(Writes.vacate(plan.shutDown(), view));
    Optional<Task> task = plan.replacement()
        .map(replacement -> maker.make(template(service, plan, view, now), slot, TaskState.READY))
        .map(made -> plan.replacement().orElseThrow().delay().isZero() ? made
            : SafeDefaults.withBackoff(made, Collections.max(plan.shutDown(), TaskTime.FIRST_MADE_FIRST)))
        .map(made -> state.histories().telling(made, slot, now));
    task.ifPresent(made -> {
      writes.add(Writes.asksTheSame(service));
      writes.add(Writes.create(made));
    });
    state.work().launch(slot, writes, EnumSet.of(Reason.CHECK), (committed, at) -> {
      plan.shutDown().forEach(old -> state.starts().cancel(old.getId()));
      task.ifPresent(made -> restarted(made, slot, plan.replacement().orElseThrow(), now, committed));
    });
  }

  /** While the service waits for others, the version that ran before goes on. */
  private TaskTemplate template(Service service, RestartPlan plan, StoreView view, Instant now) {
    Task last = plan.shutDown().stream().max(TaskTime.FIRST_MADE_FIRST).orElseThrow();
    return service.getWaitsForOthers() ? maker.again(service, last, view, now)
        : maker.template(SlotVersions.of(service, last), view, now);
  }

  private void restarted(Task task, Slot slot, Replacement replacement, Instant decided, StoreView committed) {
    state.histories().restarted(task, slot, decided);
    Duration delay = task.getEarlyFailures() > 0 ? SafeDefaults.restartDelay(task) : replacement.delay();
    state.starts().add(DelayedStart.of(task, slot, delay, replacement.stopsFirst(), decided), committed);
  }
}
