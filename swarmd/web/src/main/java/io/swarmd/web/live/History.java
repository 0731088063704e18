package io.swarmd.web.live;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.web.entry.TaskEntry;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Past tasks, and the addresses of running ones, which browsers request when needed. Not thread-safe. */
final class History {

  /** Limit of past tasks that browsers get per service. */
  static final int MAX_PAST_TASKS = 200;

  private record Past(String service, long created, String json) {}

  /** The addresses of a task by network. */
  private record TaskAddresses(String service, Map<String, String> addresses) {}

  private final Map<String, Past> past = new HashMap<>();
  private final Map<String, Set<String>> byService = new HashMap<>();
  private final Map<String, TaskAddresses> taskAddresses = new HashMap<>();

  void update(Task task) {
    remove(task.getId());
    if (TaskEntry.isPast(task)) {
      past.put(task.getId(), new Past(task.getServiceId(), task.getMeta().getCreatedAt().getSeconds(), TaskEntry.of(task)));
      byService.computeIfAbsent(task.getServiceId(), first -> new HashSet<>()).add(task.getId());
    } else if (task.getNetworksCount() > 0) {
      Map<String, String> own = HashMap.newHashMap(task.getNetworksCount());
      for (NetworkAttachment attachment : task.getNetworksList()) {
        attachment.getAddressesList().stream().findFirst().ifPresent(
            address -> own.put(attachment.getNetwork().getId(), address.replaceFirst("/.*", "")));
      }
      taskAddresses.put(task.getId(), new TaskAddresses(task.getServiceId(), own));
    }
  }

  void remove(String taskId) {
    taskAddresses.remove(taskId);
    Past ended = past.remove(taskId);
    if (ended != null) {
      byService.computeIfPresent(ended.service, (service, ids) -> ids.remove(taskId) && ids.isEmpty() ? null : ids);
    }
  }

  /** Returns the past tasks of a service as JSON, by task id, the newest first. */
  List<Map.Entry<String, String>> ofService(String serviceId) {
    return byService.getOrDefault(serviceId, Set.of()).stream()
        .sorted(Comparator.comparingLong((String id) -> past.get(id).created).reversed().thenComparing(id -> id))
        .limit(MAX_PAST_TASKS)
        .map(id -> Map.entry(id, past.get(id).json)).toList();
  }

  /** Returns the addresses of all tasks of a service or on a network: by task, then by network. */
  Map<String, Map<String, String>> addresses(String serviceOrNetworkId) {
    return taskAddresses.entrySet().stream()
        .filter(entry -> entry.getValue().service.equals(serviceOrNetworkId)
            || entry.getValue().addresses.containsKey(serviceOrNetworkId))
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().addresses));
  }
}
