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
  static final int MAX = 200;

  private record Past(String service, long made, String json) {}

  /** The addresses of a task by network. */
  private record Place(String service, Map<String, String> addresses) {}

  private final Map<String, Past> past = new HashMap<>();
  private final Map<String, Set<String>> byService = new HashMap<>();
  private final Map<String, Place> places = new HashMap<>();

  void take(Task task) {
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
      places.put(task.getId(), new Place(task.getServiceId(), own));
    }
  }

  void remove(String taskId) {
    places.remove(taskId);
    Past ended = past.remove(taskId);
    if (ended != null) {
      byService.computeIfPresent(ended.service, (service, ids) -> ids.remove(taskId) && ids.isEmpty() ? null : ids);
    }
  }

  /** Returns the past tasks of a service as JSON, by task id, the newest first. */
  List<Map.Entry<String, String>> ofService(String serviceId) {
    return byService.getOrDefault(serviceId, Set.of()).stream()
        .sorted(Comparator.comparingLong((String id) -> past.get(id).made).reversed().thenComparing(id -> id)).limit(MAX)
        .map(id -> Map.entry(id, past.get(id).json)).toList();
  }

  /** Returns the addresses of all tasks of a service or on a network: by task, then by network. */
  Map<String, Map<String, String>> addresses(String serviceOrNetworkId) {
    return places.entrySet().stream()
        .filter(entry -> entry.getValue().service.equals(serviceOrNetworkId)
            || entry.getValue().addresses.containsKey(serviceOrNetworkId))
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().addresses));
  }
}
