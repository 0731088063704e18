package io.swarmd.swarmctl.provision;

import io.swarmd.api.ListServiceStatusesRequest;
import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.model.defaults.FailureSeries;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.swarmctl.command.Invocation;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** How many tasks each service runs, except jobs. Shows whether the restart of a node has cost any. */
record RunningServices(Map<String, Count> byName) {

  /**
   * The tasks of a service.
   *
   * @param running without those that are only between two crashes
   * @param crashes gains an element whenever a task fails or restarts
   */
  record Count(long running, long desired, boolean isGlobal, Set<String> crashes) {}

  static RunningServices read(Invocation in) {
    Map<String, Service> services = in.control().listServices(ListServicesRequest.getDefaultInstance()).getServicesList().stream()
        .filter(service -> !ServiceMode.of(service).job() && !EffectiveService.isScheduled(service))
        .collect(Collectors.toMap(Service::getId, service -> service));
    Map<String, List<Task>> tasks =
        in.listTasks(ListTasksRequest.Filters.newBuilder()).stream().collect(Collectors.groupingBy(Task::getServiceId));
    Map<String, Count> counts = new TreeMap<>();
    for (ServiceStatus status : in.control().listServiceStatuses(
        ListServiceStatusesRequest.newBuilder().addAllServices(services.keySet()).build()).getStatusesList()) {
      Service service = services.get(status.getServiceId());
      List<Task> own = tasks.getOrDefault(service.getId(), List.of());
      counts.put(service.getSpec().getAnnotations().getName(), new Count(
          status.getRunningTasks() - countCrashing(service, own, in.now()), status.getDesiredTasks(),
          service.getSpec().hasGlobal(), crashes(own)));
    }
    return new RunningServices(counts);
  }

  private static long countCrashing(Service service, List<Task> tasks, Instant now) {
    return tasks.stream().filter(task -> !TaskStates.leaving(task)).sorted(TaskTime.FIRST_MADE_FIRST.reversed())
        .collect(Collectors.groupingBy(task -> Slot.of(task, ServiceMode.of(service)))).values().stream()
        .map(slot -> FailureSeries.of(slot, false)).filter(series -> isCrashing(series, now)).count();
  }

  private static boolean isCrashing(FailureSeries slot, Instant now) {
    TaskStatus status = slot.current().getStatus();
    return FailureSeries.isLive(slot.current()) && status.getState() == TaskState.RUNNING
        && (RunningMessage.of(status).isDown() || (slot.isRepeated() && now.isBefore(slot.recoveredAt())));
  }

  private static Set<String> crashes(List<Task> tasks) {
    Set<String> crashes = new HashSet<>();
    for (Task task : tasks) {
      long restarts = RunningMessage.of(task.getStatus()).restarts();
      if (FailureSeries.hasFailed(task, false)) {
        crashes.add(task.getId());
      } else if (restarts > 0) {
        crashes.add(task.getId() + "/" + restarts);
      }
    }
    return crashes;
  }

  /** The services with a crash that the earlier reading lacks. */
  List<String> crashedSince(RunningServices earlier) {
    return byName.keySet().stream().filter(earlier.byName::containsKey)
        .filter(name -> !earlier.byName.get(name).crashes.containsAll(byName.get(name).crashes)).toList();
  }

  List<String> incomplete() {
    return byName.keySet().stream().filter(name -> byName.get(name).running < byName.get(name).desired).toList();
  }

  /** The task count of each service that lacks none. */
  Map<String, Long> complete() {
    return byName.entrySet().stream().filter(service -> service.getValue().running >= service.getValue().desired)
        .collect(Collectors.toMap(Map.Entry::getKey, service -> service.getValue().desired));
  }

  /**
   * A global service desires no task on a node that is away, so only its earlier count tells.
   *
   * @param absentWorkers how many nodes of that count may have been switched off since
   */
  List<String> worseThan(Map<String, Long> before, long absentWorkers) {
    return byName.keySet().stream().filter(name -> {
      Count now = byName.get(name);
      long lost = before.getOrDefault(name, 0L) - now.running;
      return lost > 0 && (now.running < now.desired || (now.isGlobal && lost > absentWorkers));
    }).toList();
  }
}
