package io.swarmd.simulation.check;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.update.UpdateOutcome;
import io.swarmd.orchestrator.startorder.Readiness;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that no task starts before its service's dependencies were ready
 * (docs/reference/orchestration/nodes-order-and-schedules.md, section 20). The leader may decide on a slightly older state than
 * the one it writes to.
 */
final class StartOrderRules {

  private final Violations violations;
  /** The waiting services, and whether all their dependencies have been ready at some point since. */
  private final Map<String, Boolean> waiting = new HashMap<>();

  StartOrderRules(Violations violations) {
    this.violations = violations;
  }

  void check(ChangeSet committed) {
    for (Change<?> change : committed.changes()) {
      if (change instanceof Change.Updated<?> updated && updated.object() instanceof Service service
          && ((Service) updated.old()).getWaitsForOthers() && !service.getWaitsForOthers()
          // A rollback never waits, even if it restores an equal spec. A job shows it only by its version.
          && !UpdateOutcome.of(service).isRollback()
          && ((Service) updated.old()).getSpecVersion().equals(service.getSpecVersion())
          && ((Service) updated.old()).getSpec().equals(service.getSpec()) && !waiting.getOrDefault(service.getId(), true)) {
        violations.add("service " + service.getSpec().getAnnotations().getName() + " starts although it "
            + Readiness.missing(service, committed.after()).orElse("never waited"));
      }
      if (change.object() instanceof Task task && task.getWaitsForOthers() && TaskStates.onAgent(task)
          && TaskStates.wanted(task)) {
        violations.add("a task that waits for other services is " + TaskRules.describe(task));
      }
    }
    updateWaiting(committed.after());
  }

  private void updateWaiting(StoreView view) {
    Set<String> seen = new HashSet<>();
    for (Service service : view.all(Table.SERVICE)) {
      if (service.getWaitsForOthers()) {
        seen.add(service.getId());
        waiting.merge(service.getId(), Readiness.missing(service, view).isEmpty(), Boolean::logicalOr);
      }
    }
    waiting.keySet().retainAll(seen);
  }

  /** Changes were missed. */
  void reset(StoreView view) {
    waiting.clear();
    view.all(Table.SERVICE).stream().filter(Service::getWaitsForOthers).forEach(service -> waiting.put(service.getId(), true));
  }
}
