package io.swarmd.scheduler;

import io.swarmd.api.Task;
import io.swarmd.store.ordered.Multimaps;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The pending tasks that wait for a {@link Predecessor}, by the objects whose changes may end the wait. */
final class Successors {

  private final Map<String, List<String>> dependencies = new HashMap<>();
  private final Map<String, Set<String>> byDependency = new HashMap<>();

  void add(String taskId, Task predecessor) {
    remove(taskId);
    List<String> ids = List.of(predecessor.getId(), predecessor.getNodeId(), predecessor.getServiceId());
    dependencies.put(taskId, ids);
    ids.forEach(id -> byDependency.computeIfAbsent(id, _ -> new LinkedHashSet<>()).add(taskId));
  }

  void remove(String taskId) {
    List<String> ids = dependencies.remove(taskId);
    if (ids != null) {
      ids.forEach(id -> Multimaps.remove(byDependency, id, taskId));
    }
  }

  Set<String> dependingOn(String objectId) {
    return byDependency.getOrDefault(objectId, Set.of());
  }
}
