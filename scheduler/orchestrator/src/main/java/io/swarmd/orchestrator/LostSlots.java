package io.swarmd.orchestrator;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.TaskLoss;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.orchestrator.restart.LostTaskPlan;
import io.swarmd.orchestrator.work.Landing;
import io.swarmd.orchestrator.work.Reason;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.data.Homes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Writes what {@link LostTaskPlan} decides, and tracks the slots that still wait for a decision. */
final class LostSlots {

  private final OrchestratorState state;
  private final Set<Slot> undecided = new HashSet<>();

  LostSlots(OrchestratorState state) {
    this.state = state;
  }

  /** Whether a change of this task may decide its slot. */
  boolean concerns(Task task) {
    return TaskStates.lost(task) || !undecided.isEmpty() && undecided.contains(Slot.of(task));
  }

  void forget(Slot slot) {
    undecided.remove(slot);
  }

  /** Proposes at most one unit. */
  void reconcile(Service service, Slot slot, Collection<Task> tasks, StoreView view) {
    if (tasks.stream().noneMatch(TaskStates::lost)) {
      forget(slot);
      return;
    }
    undecided.add(slot);
    LostTaskPlan plan = LostTaskPlan.of(service, tasks, view);
    if (!plan.shutDown().isEmpty()) {
      state.work().launch(slot, Writes.desire(plan.shutDown(), TaskState.SHUTDOWN), EnumSet.of(Reason.CHECK), Landing.NOTHING);
    }
    plan.keep().ifPresent(kept -> keep(kept, slot, tasks));
  }

  private void keep(Task kept, Slot slot, Collection<Task> tasks) {
    List<Task> replacements = tasks.stream().filter(TaskStates::wanted).toList();
    List<Unit.Write> writes = new ArrayList<>();
    writes.add(Writes.heldBy(slot, replacements));
    writes.add(new Unit.Require("task " + kept.getId() + " still has its data", head -> !Homes.hasLostItsData(kept, head)));
    writes.add(new Unit.Update<>(Table.TASK, TaskStates.withLoss(kept, TaskLoss.NOT_LOST)));
    // Replacements that never ran have no place in the slot's history. Failed ones stay, but must not speak for the slot.
    replacements.forEach(task -> writes.add(
        new Unit.Update<>(Table.TASK, TaskStates.desire(task, TaskState.REMOVE).toBuilder().setGaveWay(true).build())));
    writes.addAll(Writes.giveWay(tasks.stream()
        .filter(task -> !TaskStates.wanted(task) && TaskTime.made(task).isAfter(TaskTime.made(kept))).toList()));
    state.work().launch(slot, writes, EnumSet.of(Reason.CHECK), (_, _) -> {
      replacements.forEach(task -> state.starts().cancel(task.getId()));
      state.histories().revertTo(kept, slot);
    });
  }
}
