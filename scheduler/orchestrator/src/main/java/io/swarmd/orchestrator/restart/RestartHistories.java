package io.swarmd.orchestrator.restart;

import io.swarmd.api.Task;
import io.swarmd.model.restart.RestartHistory;
import io.swarmd.model.restart.RestartRecord;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The restarts of each slot whose restart policy limits attempts. A new leader rebuilds them from the existing tasks
 * (orchestration sheet, 8 and 9.4). The restart window limits the size of each entry.
 */
public final class RestartHistories {

  private static final Comparator<Task> BY_CREATION = Comparator.comparing(RestartHistories::createdAt);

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

  /** Rebuilds the histories of one service from its tasks. In each slot only the tasks of the newest spec version count. */
  public void rebuild(Collection<Task> tasksOfService, ServiceMode mode, Instant now) {
    Map<Slot, List<Task>> counted = tasksOfService.stream()
        .filter(task -> task.hasSpecVersion() && RestartRule.of(task.getSpec()).counts())
        .collect(Collectors.groupingBy(task -> Slot.of(task, mode)));
    counted.forEach((slot, tasks) -> rebuild(slot, tasks, now));
  }

  private void rebuild(Slot slot, List<Task> tasks, Instant now) {
    List<Task> newest = tasks.stream()
        .collect(Collectors.groupingBy(task -> task.getSpecVersion().getIndex(), TreeMap::new, Collectors.toList()))
        .lastEntry().getValue();
    Optional<RestartHistory> recorded =
        newest.stream().filter(Task::hasRestarts).max(BY_CREATION).flatMap(RestartRecord::read);
    if (recorded.isPresent()) {
      put(slot, recorded.get());
      return;
    }
    // Tasks from older managers have no history: all but the first count as restarts.
    newest.stream().sorted(BY_CREATION).skip(1)
        .forEach(task -> restarted(task, slot, task.getMeta().hasCreatedAt() ? createdAt(task) : now));
  }

  private void put(Slot slot, RestartHistory history) {
    services.computeIfAbsent(slot.serviceId(), id -> new HashMap<>()).put(slot, history);
  }

  private static Instant createdAt(Task task) {
    return task.getMeta().hasCreatedAt() ? WireTime.instant(task.getMeta().getCreatedAt()) : Instant.MIN;
  }
}
