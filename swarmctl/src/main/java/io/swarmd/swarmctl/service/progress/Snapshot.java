package io.swarmd.swarmctl.service.progress;

import io.grpc.Status;
import io.swarmd.api.ControlGrpc.ControlBlockingStub;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.ListServiceStatusesRequest;
import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Pending;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * What managers report about a service at one poll.
 *
 * @param tasks those with the current spec; all of them for a service with a schedule
 */
record Snapshot(Service service, ServiceStatus status, Supplier<List<Task>> tasks) {

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

  static Snapshot read(Invocation in, String id) {
    ControlBlockingStub control = in.control().withDeadlineAfter(REQUEST_TIMEOUT);
    Service service = control.getService(GetServiceRequest.newBuilder().setServiceId(id).build()).getService();
    return new Snapshot(service, statuses(control, List.of(id)).getFirst(),
        () -> listTasks(control, List.of(id), !EffectiveService.isScheduled(service)));
  }

  /** Reads any number of services in one round trip. The function takes an id, and throws if a call failed. */
  static Function<String, Snapshot> readAll(Invocation in, List<String> ids) {
    ControlBlockingStub control = in.control().withDeadlineAfter(REQUEST_TIMEOUT);
    Pending<Map<String, Service>> services = Pending.start(() -> control.listServices(ListServicesRequest.newBuilder()
            .setFilters(ListServicesRequest.Filters.newBuilder().addAllIdPrefixes(ids)).build())
        .getServicesList().stream().collect(Collectors.toMap(Service::getId, service -> service)));
    Pending<List<ServiceStatus>> statuses = Pending.start(() -> statuses(control, ids));
    Pending<Map<String, List<Task>>> tasks =
        Pending.start(() -> listTasks(control, ids, true).stream().collect(Collectors.groupingBy(Task::getServiceId)));
    return id -> {
      Service service = services.get().get(id);
      if (service == null) {
        throw Status.NOT_FOUND.withDescription("service " + id + " not found").asRuntimeException();
      }
      List<Task> current = tasks.get().getOrDefault(id, List.of());
      return new Snapshot(service, statuses.get().get(ids.indexOf(id)),
          () -> EffectiveService.isScheduled(service) ? listTasks(control, List.of(id), false) : current);
    };
  }

  private static List<ServiceStatus> statuses(ControlBlockingStub control, List<String> ids) {
    return control.listServiceStatuses(ListServiceStatusesRequest.newBuilder().addAllServices(ids).build()).getStatusesList();
  }

  private static List<Task> listTasks(ControlBlockingStub control, List<String> ids, boolean upToDate) {
    return control.listTasks(ListTasksRequest.newBuilder()
        .setFilters(ListTasksRequest.Filters.newBuilder().addAllServiceIds(ids).setUpToDate(upToDate)).build()).getTasksList();
  }
}
