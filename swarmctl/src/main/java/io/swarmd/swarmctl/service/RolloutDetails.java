package io.swarmd.swarmctl.service;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.ListUsageRequest;
import io.swarmd.api.v1.UsageOf;
import io.swarmd.model.rollout.ErrorCounters;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.task.TaskStates;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.service.progress.NextSteps;
import io.swarmd.swarmctl.text.Columns;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Shows a service's rollout: its tasks and errors by version, and the commands to run next (docs/reference/control/swarmctl.md,
 * 18.2).
 */
final class RolloutDetails {

  private RolloutDetails() {}

  static void print(Invocation in, List<Service> services) {
    services.stream().filter(service -> service.getRollout().hasTrial() || service.getRollout().hasKept())
        .forEach(service -> print(in, service));
  }

  private static void print(Invocation in, Service service) {
    List<Task> tasks = in.tasksOf(service.getId());
    boolean counted = service.getRollout().hasTrial() && ErrorCounters.of(service.getSpec().getAnnotations()).isPresent();
    Map<String, CountedRequests> requests = counted ? requests(in, service) : Map.of();
    Columns table = Columns.table(2, "Service", "Tasks", "Running", "Image", counted ? "Errors" : "");
    for (TaskRole role : List.of(TaskRole.CANARY, TaskRole.NEXT, TaskRole.SERVING, TaskRole.KEPT)) {
      List<Task> some = tasks.stream().filter(task -> TaskStates.wanted(task) && TaskRole.of(service, task) == role).toList();
      if (!some.isEmpty()) {
        table.line(service.getSpec().getAnnotations().getName(), role.name().toLowerCase(Locale.ROOT),
            some.stream().filter(task -> task.getStatus().getState() == TaskState.RUNNING).count() + "/" + some.size(),
            some.getFirst().getSpec().getContainer().getImage(),
            counted ? errors(some.stream().map(task -> requests.get(task.getId())).filter(Objects::nonNull).toList()) : "");
      }
    }
    in.out().println();
    table.print(in.out(), in.terminalWidth());
    NextSteps.of(service).forEach(in.out()::println);
  }

  /** By task id. The other details are still shown while no leader answers. */
  private static Map<String, CountedRequests> requests(Invocation in, Service service) {
    try {
      return in.usage().listUsage(ListUsageRequest.newBuilder().setServiceId(service.getId()).setTasks(true).build())
          .getTasksList().stream().filter(UsageOf::hasRequests).collect(Collectors.toMap(UsageOf::getId, UsageOf::getRequests));
    } catch (StatusRuntimeException unanswered) {
      return Map.of();
    }
  }

  private static String errors(List<CountedRequests> tasks) {
    double bad = tasks.stream().mapToDouble(CountedRequests::getBad).sum();
    double all = tasks.stream().mapToDouble(CountedRequests::getAll).sum();
    String problem = tasks.stream().map(CountedRequests::getProblem).filter(text -> !text.isEmpty()).findFirst()
        .map(text -> "cannot read " + text).orElse("");
    if (all > 0) {
      return String.format(Locale.ROOT, "%.1f%% of %.0f requests", 100 * bad / all, all)
          + (problem.isEmpty() ? "" : "; " + problem);
    }
    return !problem.isEmpty() ? problem : tasks.isEmpty() ? "not read yet" : "no requests yet";
  }
}
