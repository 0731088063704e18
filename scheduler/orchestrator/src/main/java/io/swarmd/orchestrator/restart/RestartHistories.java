package io.swarmd.orchestrator.restart;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.restart.RestartHistory;
import io.swarmd.model.restart.RestartRecord;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskTime;
import io.swarmd.orchestrator.job.Iteration;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The restarts of each slot whose restart policy limits attempts. A new leader rebuilds them from the existing tasks
 * (orchestration sheet, 8 and 9.4). The restart window limits the size of each entry.
 */
public final class RestartHistories {

  private final Map<String, Map<Slot, RestartHistory>> services = new HashMap<>();

  public RestartHistory of(Slot slot) {
    return services.getOrDefault(slot.serviceId(), Map.of()).getOrDefault(slot, RestartHistory.NONE);
  }

  /** Records a restart of the slot. */
  public void restarted(Task replacement, Slot slot, Instant at) {
    RestartHistory next = of(slot).restarted(replacement, at);
    if (!next.isEmpty()) {
      put(slot, next);
    }
  }

  /** Discards the restarts after this task, which got its slot back. */
  public void revertTo(Task kept, Slot slot) {
    if (!of(slot).isEmpty()) {
      put(slot, RestartRecord.read(kept).orElse(RestartHistory.NONE));
    }
  }

  public void forget(String serviceId) {
    services.remove(serviceId);
  }

  /** The slots of global services end with their node. */
  public void forgetNode(String nodeId) {
    services.forEach((serviceId, slots) -> slots.remove(Slot.onNode(serviceId, nodeId)));
  }

  /** Returns the replacement with the slot's restart history, from which the next leader reads it. */
  public Task telling(Task replacement, Slot slot, Instant at) {
    return RestartRecord.write(replacement, of(slot).restarted(replacement, at));
  }

  /** Rebuilds the histories of one service from its tasks. */
  public void rebuild(Service service, StoreView view) {
    countedTasks(service, view).forEach((slot, tasks) -> tasks.reversed().stream().filter(Task::hasRestarts).findFirst()
        .flatMap(RestartRecord::read).ifPresent(history -> put(slot, history)));
  }

  /** For each slot whose restarts are limited, the tasks of its newest spec version, oldest first. */
  public static Map<Slot, List<Task>> countedTasks(Service service, StoreView view) {
    ServiceMode mode = ServiceMode.of(service);
    Map<Slot, List<Task>> slots = view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> !task.getGaveWay() && task.hasSpecVersion() && RestartRule.of(task.getSpec()).counts())
        .filter(task -> !mode.job() || Iteration.of(service).counts(task))
        .collect(Collectors.groupingBy(task -> Slot.of(task, mode), LinkedHashMap::new, Collectors.toList()));
    slots.replaceAll((_, tasks) -> ofNewestVersion(tasks));
    return slots;
  }

  private static List<Task> ofNewestVersion(List<Task> tasks) {
    long newest = tasks.stream().mapToLong(task -> task.getSpecVersion().getIndex()).max().orElseThrow();
    return tasks.stream().filter(task -> task.getSpecVersion().getIndex() == newest).sorted(TaskTime.FIRST_MADE_FIRST).toList();
  }

  private void put(Slot slot, RestartHistory history) {
    services.computeIfAbsent(slot.serviceId(), id -> new HashMap<>()).put(slot, history);
  }
}
