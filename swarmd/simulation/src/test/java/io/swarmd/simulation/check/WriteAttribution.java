package io.swarmd.simulation.check;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.store.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Records which component requested each change of a task, so that a committed change can be attributed even if the component
 * never learned its outcome.
 */
public final class WriteAttribution {

  private static final long NOT_THERE = -1;

  private record Asked(String part, long onVersion, Task task) {}

  private final Map<String, List<Asked>> byTask = new HashMap<>();
  private final Map<String, Set<String>> deletersByNode = new HashMap<>();

  void creates(String part, Task task) {
    asks(new Asked(part, NOT_THERE, task));
  }

  void updates(String part, Task task) {
    asks(new Asked(part, Table.TASK.version(task), task));
  }

  private void asks(Asked asked) {
    byTask.computeIfAbsent(asked.task.getId(), id -> new ArrayList<>()).add(asked);
  }

  Set<String> creators(Task created) {
    return who(NOT_THERE, created);
  }

  Set<String> updaters(Task old, Task updated) {
    return who(Table.TASK.version(old), updated);
  }

  private Set<String> who(long onVersion, Task written) {
    return byTask.getOrDefault(written.getId(), List.of()).stream()
        .filter(asked -> asked.onVersion == onVersion && same(asked.task, written))
        .map(Asked::part).collect(Collectors.toSet());
  }

  private static boolean same(Task one, Task other) {
    return one.getStatus().equals(other.getStatus()) && one.getDesiredState() == other.getDesiredState()
        && one.getNodeId().equals(other.getNodeId());
  }

  void deletesNode(String part, String nodeId) {
    deletersByNode.computeIfAbsent(nodeId, id -> new HashSet<>()).add(part);
  }

  Set<String> deleters(Node deleted) {
    return deletersByNode.getOrDefault(deleted.getId(), Set.of());
  }

  void forget(String taskId) {
    byTask.remove(taskId);
  }
}
