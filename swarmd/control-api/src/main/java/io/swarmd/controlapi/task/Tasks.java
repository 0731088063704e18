package io.swarmd.controlapi.task;

import io.swarmd.api.GetTaskRequest;
import io.swarmd.api.GetTaskResponse;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.ListTasksResponse;
import io.swarmd.api.RemoveTaskRequest;
import io.swarmd.api.RemoveTaskResponse;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.listing.Listing;
import io.swarmd.controlapi.listing.Runtimes;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.data.Homes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The calls for tasks. Pure: each checks its request and returns the rule to run. */
public final class Tasks {

  public Function<StoreView, GetTaskResponse> get(GetTaskRequest request) {
    Refusal.unlessGiven(request.getTaskId());
    return view -> GetTaskResponse.newBuilder().setTask(find(view, request.getTaskId())).build();
  }

  public Function<StoreView, ListTasksResponse> list(ListTasksRequest request) {
    ListTasksRequest.Filters filters = request.getFilters();
    return view -> ListTasksResponse.newBuilder().addAllTasks(Listing.of(view, Table.TASK)
        .names(filters.getNamesList())
        .namePrefixes(filters.getNamePrefixesList())
        .idPrefixes(filters.getIdPrefixesList())
        .where(filters.getServiceIdsList(), id -> view.find(Index.TASK_BY_SERVICE, id),
            (task, id) -> task.getServiceId().equals(id))
        .where(filters.getRuntimesList(), (task, runtime) -> Runtimes.name(task.getSpec()).equals(runtime))
        .where(filters.getNodeIdsList(), id -> view.find(Index.TASK_BY_NODE, id),
            (task, id) -> task.getNodeId().equals(id))
        .where(filters.getDesiredStatesList(), (task, state) -> desiredForFilter(task) == state)
        .labels(filters.getLabelsMap(), task -> task.getServiceAnnotations().getLabelsMap())
        .also(filters.getUpToDate(), new UpToDate(view))
        .result()).build();
  }

  /** Proxies such as Traefik find their backends by this filter, and cannot tell whether a lost task still answers. */
  private static TaskState desiredForFilter(Task task) {
    return TaskStates.lost(task) ? TaskState.SHUTDOWN : task.getDesiredState();
  }

  /** Deletes the task immediately, in any state. One that may still write data that has a home has to stop first. */
  public Function<Transaction, RemoveTaskResponse> remove(RemoveTaskRequest request) {
    Refusal.unlessGiven(request.getTaskId());
    return tx -> {
      Task task = find(tx, request.getTaskId());
      if (TaskStates.onAgent(task) && Homes.keepsData(task, tx)) {
        tx.update(Table.TASK, TaskStates.desire(task, TaskState.REMOVE));
      } else {
        tx.delete(Table.TASK, request.getTaskId());
      }
      return RemoveTaskResponse.getDefaultInstance();
    };
  }

  private static Task find(StoreView view, String id) {
    return view.get(Table.TASK, id).orElseThrow(() -> Refusal.notFound("task", id));
  }

  /**
   * Whether tasks match the current spec of their service (control sheet, section 4, {@code up_to_date}), by the same rule as
   * updates. Tasks of deleted services do not. Use one instance per request, as it caches the services.
   */
  private static final class UpToDate implements Predicate<Task> {

    private final StoreView view;
    private final Map<String, Optional<TaskDrift>> byService = new HashMap<>();

    UpToDate(StoreView view) {
      this.view = view;
    }

    @Override
    public boolean test(Task task) {
      return byService.computeIfAbsent(task.getServiceId(), this::drift).filter(rule -> !rule.dirty(task)).isPresent();
    }

    private Optional<TaskDrift> drift(String serviceId) {
      return view.get(Table.SERVICE, serviceId)
          // Only the spec is up to date, also for slots that keep the previous one during a rollout.
          .map(service -> new TaskDrift(service.toBuilder().clearRollout().build(), id -> view.get(Table.NODE, id)));
    }
  }
}
