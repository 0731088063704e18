package io.swarmd.controlapi.service;

import com.google.protobuf.Duration;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.GetServiceResponse;
import io.swarmd.api.ListServiceStatusesRequest;
import io.swarmd.api.ListServiceStatusesResponse;
import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListServicesResponse;
import io.swarmd.api.Placement;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.RemoveServiceResponse;
import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.data.DataRules;
import io.swarmd.controlapi.listing.Listing;
import io.swarmd.controlapi.listing.Runtimes;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.route.RouteHandover;
import io.swarmd.store.stack.StoredStacks;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The calls for existing services, except updates. Pure: each returns the rule to run. */
public final class Services {

  public Function<StoreView, GetServiceResponse> get(GetServiceRequest request) {
    Refusal.unlessGiven(request.getServiceId());
    return view -> {
      Service service = ResolvedImages.forClients(find(view, request.getServiceId()));
      return GetServiceResponse.newBuilder()
          .setService(request.getInsertDefaults() ? ServiceDefaults.fillIn(service) : service).build();
    };
  }

  public Function<StoreView, ListServicesResponse> list(ListServicesRequest request) {
    ListServicesRequest.Filters filters = request.getFilters();
    return view -> ListServicesResponse.newBuilder().addAllServices(Listing.of(view, Table.SERVICE)
        .names(filters.getNamesList())
        .namePrefixes(filters.getNamePrefixesList())
        .idPrefixes(filters.getIdPrefixesList())
        .where(filters.getRuntimesList(),
            (service, runtime) -> Runtimes.name(service.getSpec().getTask()).equals(runtime))
        .labels(filters.getLabelsMap(), service -> service.getSpec().getAnnotations().getLabelsMap())
        .result().stream().map(ResolvedImages::forClients).toList()).build();
  }

  /** Returns one entry per requested id, in the same order; never fails. */
  public Function<StoreView, ListServiceStatusesResponse> statuses(ListServiceStatusesRequest request) {
    return view -> {
      ListServiceStatusesResponse.Builder response = ListServiceStatusesResponse.newBuilder();
      request.getServicesList().forEach(id -> response.addStatuses(ServiceStatuses.of(view, id)));
      return response.build();
    };
  }

  /** Like {@link #remove(RemoveServiceRequest)}, and holds its routes for their next owner. A stack ends with it, if last. */
  public Function<Transaction, RemoveServiceResponse> remove(RemoveServiceRequest request, Instant now) {
    Function<Transaction, RemoveServiceResponse> removal = remove(request);
    return tx -> {
      Service removed = find(tx, request.getServiceId());
      List<String> warnings = RouteHandover.release(Calls.unfiltered(tx), removed, ServiceSpec.getDefaultInstance(), now);
      RemoveServiceResponse response = removal.apply(tx).toBuilder().addAllWarnings(warnings).build();
      StoredStacks.deleteIfEmpty(Calls.unfiltered(tx), Stack.of(removed.getSpec().getAnnotations()));
      return response;
    };
  }

  /** Deletes the service; the orchestrator then stops its tasks. */
  public Function<Transaction, RemoveServiceResponse> remove(RemoveServiceRequest request) {
    Refusal.unlessGiven(request.getServiceId());
    return tx -> {
      Service removed = find(tx, request.getServiceId());
      tx.delete(Table.SERVICE, request.getServiceId());
      Versions.deleteHistory(tx, request.getServiceId());
      return RemoveServiceResponse.newBuilder().addAllWarnings(DataRules.ofRemoval(tx, removed).getWarningsList()).build();
    };
  }

  /** The spec that a one-off command was copied from. */
  static Optional<ServiceSpec> parentOfOneOff(ServiceSpec spec, StoreView view) {
    return Optional.ofNullable(spec.getAnnotations().getLabelsMap().get(OneOff.LABEL))
        .flatMap(name -> view.byName(Table.SERVICE, name).stream().findFirst()).map(Service::getSpec);
  }

  static Service find(StoreView view, String id) {
    return view.get(Table.SERVICE, id).orElseThrow(() -> Refusal.notFound("service", id));
  }

  /** Fills in default values for callers that request them; they are never stored (control sheet, 7.5). */
  private static final class ServiceDefaults {

    private static final Duration STOP_GRACE_PERIOD = Duration.newBuilder().setSeconds(10).build();
    private static final Duration RESTART_DELAY = WireTime.span(RestartRule.DEFAULT_DELAY);
    private static final Duration MONITOR = WireTime.span(UpdateRule.DEFAULT_MONITOR);

    private ServiceDefaults() {}

    static Service fillIn(Service service) {
      ServiceSpec.Builder spec = service.getSpec().toBuilder();
      spec.setTask(fillIn(spec.getTask()));
      spec.setUpdate(fillIn(spec.hasUpdate(), spec.getUpdate()));
      spec.setRollback(fillIn(spec.hasRollback(), spec.getRollback()));
      return service.toBuilder().setSpec(spec).build();
    }

    private static TaskSpec fillIn(TaskSpec given) {
      TaskSpec.Builder task = given.toBuilder();
      if (task.hasContainer()) {
        task.setContainer(fillIn(task.getContainer()));
      }
      if (!task.hasResources()) {
        task.setResources(ResourceRequirements.getDefaultInstance());
      }
      if (!task.hasRestart()) {
        task.setRestart(RestartPolicy.newBuilder().setCondition(RestartPolicy.RestartCondition.ANY));
      }
      if (!task.getRestart().hasDelay()) {
        task.setRestart(task.getRestart().toBuilder().setDelay(RESTART_DELAY));
      }
      if (!task.hasPlacement()) {
        task.setPlacement(Placement.getDefaultInstance());
      }
      return task.build();
    }

    private static ContainerSpec fillIn(ContainerSpec given) {
      ContainerSpec.Builder container = given.toBuilder();
      if (!container.hasStopGracePeriod()) {
        container.setStopGracePeriod(STOP_GRACE_PERIOD);
      }
      if (!container.hasPullOptions()) {
        container.setPullOptions(ContainerSpec.PullOptions.getDefaultInstance());
      }
      if (!container.hasDnsConfig()) {
        container.setDnsConfig(ContainerSpec.DNSConfig.getDefaultInstance());
      }
      return container.build();
    }

    private static UpdateConfig fillIn(boolean present, UpdateConfig given) {
      UpdateConfig.Builder update = given.toBuilder();
      if (!present) {
        update.setFailureAction(UpdateConfig.FailureAction.PAUSE).setParallelism(1)
            .setOrder(UpdateConfig.UpdateOrder.STOP_FIRST);
      }
      if (!update.hasMonitor()) {
        update.setMonitor(MONITOR);
      }
      return update.build();
    }
  }

  /** Counts the running and the desired tasks of a service (control sheet, 7.5). Pure. */
  private static final class ServiceStatuses {

    private ServiceStatuses() {}

    /** Returns zeros for an unknown service. */
    static ServiceStatus of(StoreView view, String serviceId) {
      Optional<Service> service = view.get(Table.SERVICE, serviceId);
      Collection<Task> tasks = view.find(Index.TASK_BY_SERVICE, serviceId);
      Predicate<Task> counted = service.filter(ServiceStatuses::runsAsJob)
          .<Predicate<Task>>map(job -> task -> task.getJobIteration().equals(job.getJobStatus().getJobIteration()))
          .orElse(task -> service.filter(known -> !TaskRole.of(known, task).getsTraffic()).isEmpty());
      boolean job = service.filter(ServiceStatuses::runsAsJob).isPresent();
      // Blue-green: only the set that gets the traffic counts, or lists would show twice the replicas.
      long set = service.map(known -> known.getRollout().getServingSet()).orElse(0L);
      return ServiceStatus.newBuilder()
          .setServiceId(serviceId)
          .setDesiredTasks(service.map(known -> desired(known, tasks, counted)).orElse(0L))
          .setRunningTasks(count(tasks, counted.and(task -> task.getTaskSet() == set && runs(task, view))))
          .setCompletedTasks(
              job ? count(tasks, counted.and(task -> task.getStatus().getState() == TaskState.COMPLETE)) : 0)
          .build();
    }

    /** A service with a schedule does, whatever its mode is. */
    private static boolean runsAsJob(Service service) {
      return ServiceMode.of(service).job() || EffectiveService.isScheduled(service) && service.getScheduledRuns().hasRun();
    }

    private static long desired(Service service, Collection<Task> tasks, Predicate<Task> counted) {
      boolean globalJob = service.getSpec().hasGlobal() && runsAsJob(service);
      return switch (globalJob ? ServiceSpec.ModeCase.GLOBAL_JOB : service.getSpec().getModeCase()) {
        case REPLICATED -> service.getSpec().getReplicated().getReplicas();
        case REPLICATED_JOB -> service.getSpec().getReplicatedJob().getMaxConcurrent();
        case GLOBAL -> count(tasks, task -> task.getDesiredState() == TaskState.RUNNING && !TaskStates.lost(task));
        case GLOBAL_JOB -> count(tasks, counted.and(task -> task.getDesiredState() == TaskState.COMPLETE
            && task.getStatus().getState() != TaskState.COMPLETE));
        case MODE_NOT_SET -> 0;
      };
    }

    /** A task on a node that is down does not count, although its last reported state is running. */
    private static boolean runs(Task task, StoreView view) {
      return task.getStatus().getState() == TaskState.RUNNING
          && view.get(Table.NODE, task.getNodeId()).filter(NodeFitness::down).isEmpty();
    }

    private static long count(Collection<Task> tasks, Predicate<Task> condition) {
      return tasks.stream().filter(condition).count();
    }
  }
}
