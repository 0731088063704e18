package io.swarmd.simulation.check;

import io.swarmd.api.Config;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Checks that referenced configs exist, even when their data changes (docs/reference/orchestration/nodes-order-and-schedules.md,
 * section 19).
 */
final class ConfigRules {

  private final Violations violations;

  ConfigRules(Violations violations) {
    this.violations = violations;
  }

  private static List<String> names(Service service) {
    return service.getSpec().getTask().getContainer().getConfigsList().stream().map(ConfigReference::getConfigName).toList();
  }

  /** Whether only ids of configs differ: their data was changed. */
  static boolean changed(Service before, Service now) {
    return !now.getSpec().equals(before.getSpec()) && withoutConfigs(now.getSpec()).equals(withoutConfigs(before.getSpec()))
        && names(now).equals(names(before));
  }

  private static ServiceSpec withoutConfigs(ServiceSpec spec) {
    ServiceSpec.Builder without = spec.toBuilder();
    without.getTaskBuilder().getContainerBuilder().clearConfigs();
    return without.build();
  }

  void check(ChangeSet committed) {
    StoreView after = committed.after();
    for (Change<?> change : committed.changes()) {
      boolean gone = change instanceof Change.Deleted<?>;
      switch (change.object()) {
        case Config config when gone -> deleted(config, after);
        case Service service when !gone -> named(Index.SERVICE_BY_DEPENDENCY.keys().apply(service), after,
            "service " + service.getSpec().getAnnotations().getName());
        case Task task when !gone && !TaskStates.terminal(task) && !TaskStates.leaving(task) ->
            named(Index.TASK_BY_CONFIG.keys().apply(task), after, TaskRules.describe(task));
        default -> { }
      }
    }
  }

  private void deleted(Config config, StoreView after) {
    boolean used = !after.find(Index.SERVICE_BY_DEPENDENCY, config.getId()).isEmpty()
        || after.find(Index.TASK_BY_CONFIG, config.getId()).stream().anyMatch(task -> !TaskStates.terminal(task));
    if (used) {
      violations.add("a config was deleted that is in use: " + config.getId());
    }
  }

  private void named(Collection<String> ids, StoreView after, String by) {
    ids.stream().filter(id -> after.get(Table.CONFIG, id).isEmpty())
        .forEach(id -> violations.add("config " + id + " is missing for " + by));
  }

  /** Describes what has not converged yet. */
  static Optional<String> missing(StoreView view) {
    return view.all(Table.CONFIG).stream()
        .filter(config -> config.getFormer() && (config.getStillToReplace()
            || view.find(Index.SERVICE_BY_DEPENDENCY, config.getId()).isEmpty()
            && view.find(Index.HISTORY_BY_DEPENDENCY, config.getId()).isEmpty()
            && view.find(Index.TASK_BY_CONFIG, config.getId()).stream().allMatch(TaskStates::terminal)))
        .findFirst().map(config -> "a former config is left: " + config.getId());
  }
}
