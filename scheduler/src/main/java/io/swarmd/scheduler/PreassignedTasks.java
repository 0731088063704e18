package io.swarmd.scheduler;

import io.swarmd.api.Task;
import io.swarmd.api.v1.Team;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.scheduler.filter.Filters;
import io.swarmd.scheduler.filter.Filters.Reason;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import io.swarmd.scheduler.placement.GroupKey;
import io.swarmd.scheduler.volume.Volumes;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Tasks created for a certain node, until they fit there. They are checked when they are added and when their node changes. */
final class PreassignedTasks {

  private final Hosts hosts;
  private final Volumes volumes;
  private final Function<Task, Optional<Team>> teams;
  private final Map<String, Task> byId = new HashMap<>();
  private final Map<String, Map<String, Task>> byNode = new HashMap<>();
  private final Set<String> changedNodes = new LinkedHashSet<>();
  /** Shared by the tasks of one round of decisions. */
  private final Map<GroupKey, Filters> filters = new HashMap<>();
  private long position;
  private long volumePosition;

  PreassignedTasks(Hosts hosts, Volumes volumes, Function<Task, Optional<Team>> teams) {
    this.teams = teams;
    this.hosts = hosts;
    this.volumes = volumes;
  }

  void add(Task task) {
    remove(task.getId());
    byId.put(task.getId(), task);
    put(byNode, task.getNodeId(), task);
    changedNodes.add(task.getNodeId());
  }

  void remove(String taskId) {
    Task task = byId.remove(taskId);
    if (task != null) {
      remove(byNode, task.getNodeId(), taskId);
    }
  }

  private static <K> void put(Map<K, Map<String, Task>> index, K key, Task task) {
    index.computeIfAbsent(key, none -> new LinkedHashMap<>()).put(task.getId(), task);
  }

  private static <K> void remove(Map<K, Map<String, Task>> index, K key, String taskId) {
    index.computeIfPresent(key, (same, tasks) -> {
      tasks.remove(taskId);
      return tasks.isEmpty() ? null : tasks;
    });
  }

  /** The tasks of all nodes that changed or got another task since the last call; those of all nodes after a volume changed. */
  List<Task> toDecide() {
    Optional<List<Hosts.Changed>> changes = hosts.since(position);
    position = hosts.position();
    if (changes.isEmpty() || volumePosition != volumes.position()) {
      volumePosition = volumes.position();
      changedNodes.addAll(byNode.keySet());
    } else if (!byNode.isEmpty()) {
      changes.get().forEach(change -> changedNodes.add(change.host().id()));
    }
    List<Task> tasks = changedNodes.stream()
        .flatMap(node -> byNode.getOrDefault(node, Map.of()).values().stream()).toList();
    changedNodes.clear();
    return tasks;
  }

  /** Why the task does not fit on its node; empty when it fits. */
  Optional<TaskReason> rejectionReason(Task task, Host host) {
    Filters rules = filtersOf(task);
    int failed = rules.firstFailed(host);
    if (failed < 0) {
      return Optional.empty();
    }
    Reason reason = rules.reason(failed, host);
    String text = rules.withAsked(Stream.of(reason), rules.explain(reason, 1));
    return Optional.of(new TaskReason(rules.code(List.of(reason)), text));
  }

  /** Call this after each round of decisions, as the filters hold the specs of tasks. */
  void forgetFilters() {
    filters.clear();
  }

  private Filters filtersOf(Task task) {
    return filters.computeIfAbsent(GroupKey.of(task), key -> Filters.of(task, volumes, teams.apply(task)));
  }
}
