package io.swarmd.scheduler;

import io.swarmd.api.Task;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.resource.Available;
import io.swarmd.scheduler.filter.Filters;
import io.swarmd.scheduler.filter.JobFilter;
import io.swarmd.scheduler.host.Charge;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import io.swarmd.scheduler.placement.GroupKey;
import io.swarmd.store.ordered.Multimaps;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Closes a host to new tasks of jobs while a pending service would fit there without them. The order of decisions is not enough:
 * each small task of a job would take the room of the one before, and a larger service would wait for the whole job.
 */
final class RoomForServices {

  /** @param node the id or name of the only node that will do; empty for any */
  private record Demand(GroupKey group, String node) {}

  private final Hosts hosts;
  private final Function<Task, Filters> filtersOf;
  private final Set<String> placedJobTasks = new HashSet<>();
  private final Map<String, Demand> demandByTask = new HashMap<>();
  private final Map<Demand, Set<String>> tasksByDemand = new HashMap<>();
  private final Map<Demand, Filters> filters = new HashMap<>();
  /** The last change of the hosts that was checked; -1 to check all. */
  private long position = -1;
  private boolean wasContended;

  RoomForServices(Hosts hosts, Function<Task, Filters> filtersOf) {
    this.hosts = hosts;
    this.filtersOf = filtersOf;
  }

  void update(Task task, Standing standing) {
    if (!Available.asksForAny(Available.reservedBy(task.getSpec()))) {
      return;
    }
    remove(task.getId());
    if (JobFilter.isJob(task)) {
      if (standing == Standing.PLACED) {
        placedJobTasks.add(task.getId());
      }
    } else if ((standing == Standing.WAITING || standing == Standing.PRESET) && TaskReason.of(task).is(ReasonCode.NO_RESOURCES)) {
      add(task, new Demand(GroupKey.of(task),
          standing == Standing.PRESET ? task.getNodeId() : TaskReason.of(task).blocker().getNode()));
    }
  }

  private void add(Task task, Demand demand) {
    demandByTask.put(task.getId(), demand);
    tasksByDemand.computeIfAbsent(demand, _ -> new HashSet<>()).add(task.getId());
    if (!filters.containsKey(demand)) {
      filters.put(demand, filtersOf.apply(task));
      position = -1;
    }
  }

  void remove(String taskId) {
    placedJobTasks.remove(taskId);
    Demand demand = demandByTask.remove(taskId);
    if (demand != null) {
      Multimaps.remove(tasksByDemand, demand, taskId);
      if (!tasksByDemand.containsKey(demand)) {
        filters.remove(demand);
        position = -1;
      }
    }
  }

  /** Checks the hosts that have changed. Costs nothing unless a service lacks room while jobs run. */
  void apply() {
    boolean isContended = !filters.isEmpty() && !placedJobTasks.isEmpty();
    if (isContended || wasContended) {
      hosts.since(isContended == wasContended ? position : -1)
          .map(changes -> changes.stream().map(Hosts.Changed::host)).orElseGet(() -> hosts.all().stream())
          .forEach(host -> hosts.closeToJobs(host, isContended && host.present() && isNeeded(host)));
      position = hosts.position();
    }
    wasContended = isContended;
  }

  private boolean isNeeded(Host host) {
    if (host.charges().stream().noneMatch(charge -> placedJobTasks.contains(charge.taskId()))) {
      return false;
    }
    Available room = withoutJobs(host);
    List<String> names = List.of("", host.id(), NodeName.of(host.node()));
    return filters.entrySet().stream().anyMatch(demand -> names.contains(demand.getKey().node())
        && room.covers(Available.reservedBy(demand.getKey().group().spec())) && demand.getValue().passesWithMoreRoom(host));
  }

  private Available withoutJobs(Host host) {
    Available room = Available.of(host.node());
    for (Charge charge : host.charges()) {
      if (!placedJobTasks.contains(charge.taskId())) {
        room = room.minus(charge.reserved(), charge.assigned());
      }
    }
    return room;
  }
}
