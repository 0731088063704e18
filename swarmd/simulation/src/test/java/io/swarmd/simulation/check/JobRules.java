package io.swarmd.simulation.check;

import io.swarmd.api.ReplicatedJob;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks each new task of a job (orchestration sheet, section 7). It belongs to the current iteration and is alone in its slot
 * or on its node. The concurrency limit holds, and completed and live slots do not exceed the total. Iterations increase by
 * one.
 */
final class JobRules {

  private final Violations violations;

  JobRules(Violations violations) {
    this.violations = violations;
  }

  void check(ChangeSet committed) {
    for (Change<?> change : committed.changes()) {
      switch (change) {
        case Change.Created<?> created when created.object() instanceof Task task && task.hasJobIteration() ->
            check(task, committed.after());
        case Change.Updated<?> updated when updated.object() instanceof Service job && ServiceMode.of(job).job()
            && !ScheduleRules.appliesTo(job) ->
            iterations((Service) updated.old(), job);
        default -> { }
      }
    }
  }

  private void iterations(Service before, Service now) {
    long steps = now.getJobStatus().getJobIteration().getIndex() - before.getJobStatus().getJobIteration().getIndex();
    boolean asked = !now.getSpecVersion().equals(before.getSpecVersion()) || !now.getSpec().equals(before.getSpec());
    if (steps < 0 || steps > 1 || asked && steps != 1 && !ConfigRules.changed(before, now)) {
      violations.add("job " + now.getId() + " is " + steps + " iterations on");
    }
    if (now.hasUpdateStatus()) {
      violations.add("job " + now.getId() + " has an update");
    }
  }

  private void check(Task task, StoreView after) {
    Optional<Service> job = after.get(Table.SERVICE, task.getServiceId()).map(EffectiveService::of);
    if (job.isEmpty() || !task.getJobIteration().equals(job.get().getJobStatus().getJobIteration())) {
      violations.add("a job that is gone, or in another iteration, got " + TaskRules.describe(task));
      return;
    }
    List<Task> counted = after.find(Index.TASK_BY_SERVICE, task.getServiceId()).stream()
        .filter(other -> other.getJobIteration().equals(task.getJobIteration())).toList();
    List<Task> live = counted.stream()
        .filter(other -> TaskStates.wanted(other) && !TaskStates.completed(other)).toList();
    ServiceMode mode = ServiceMode.of(job.get());
    Slot slot = Slot.of(task, mode);
    if (live.stream().filter(other -> Slot.of(other, mode).equals(slot)).count() > 1) {
      violations.add("not alone in its slot: " + TaskRules.describe(task));
    }
    if (mode == ServiceMode.REPLICATED_JOB) {
      bounds(job.get().getSpec().getReplicatedJob(), task, counted, live);
    }
  }

  private void bounds(ReplicatedJob job, Task task, List<Task> counted, List<Task> live) {
    if (live.size() > job.getMaxConcurrent()) {
      violations.add(live.size() + " run at once and not " + job.getMaxConcurrent() + ": " + TaskRules.describe(task));
    }
    if (task.getSlot() < 0 || task.getSlot() >= job.getTotalCompletions()) {
      violations.add("a slot beyond " + job.getTotalCompletions() + ": " + TaskRules.describe(task));
    }
    Set<Long> used = new TreeSet<>();
    live.forEach(other -> used.add(other.getSlot()));
    counted.stream().filter(TaskStates::completed).forEach(other -> used.add(other.getSlot()));
    if (used.size() > job.getTotalCompletions()) {
      violations.add("more done and running than " + job.getTotalCompletions() + ": " + TaskRules.describe(task));
    }
  }
}
