package io.swarmd.dispatcher.network;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.store.Change;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.ordered.Multimaps;
import io.swarmd.store.rules.ReadinessGate;
import io.swarmd.store.rules.TaskVerdict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The tasks from which the readiness gate keeps traffic. It looks only at services that have a running task behind the gate. */
final class HeldTasks {

  private final Map<String, Set<String>> gatedByService = new TreeMap<>();
  /** Those of the services that also have a ready task. */
  private final Set<String> holding = new HashSet<>();

  boolean isHeld(Task task) {
    return task.hasGate() && holding.contains(task.getServiceId());
  }

  /** Returns the tasks that a change of others has given traffic, or taken it from. */
  List<Task> apply(List<? extends Change<?>> changes, StoreView view) {
    Set<String> touched = new TreeSet<>();
    for (Change<?> change : changes) {
      switch (change.object()) {
        case Task task when task.hasGate() || gatedByService.containsKey(task.getServiceId()) -> {
          track(task, change instanceof Change.Deleted<?>);
          touched.add(task.getServiceId());
        }
        case Service service when gatedByService.containsKey(service.getId()) -> touched.add(service.getId());
        case Node _ -> touched.addAll(gatedByService.keySet());
        default -> { }
      }
    }
    List<Task> affected = new ArrayList<>();
    for (String serviceId : touched) {
      if (decide(serviceId, view)) {
        gatedByService.getOrDefault(serviceId, Set.of()).forEach(id -> view.get(Table.TASK, id).ifPresent(affected::add));
      }
    }
    return affected;
  }

  void replace(StoreView view) {
    gatedByService.clear();
    holding.clear();
    view.all(Table.TASK).stream().filter(Task::hasGate).forEach(task -> track(task, false));
    gatedByService.keySet().forEach(serviceId -> decide(serviceId, view));
  }

  private void track(Task task, boolean isDeleted) {
    if (!isDeleted && task.hasGate() && TaskVerdict.asReported(task).runs()) {
      gatedByService.computeIfAbsent(task.getServiceId(), _ -> new TreeSet<>()).add(task.getId());
    } else {
      Multimaps.remove(gatedByService, task.getServiceId(), task.getId());
    }
  }

  /** Returns whether the result has changed. */
  private boolean decide(String serviceId, StoreView view) {
    boolean holds = gatedByService.containsKey(serviceId)
        && view.get(Table.SERVICE, serviceId).filter(service -> ReadinessGate.hasReadyTask(service, view)).isPresent();
    return holds ? holding.add(serviceId) : holding.remove(serviceId);
  }
}
