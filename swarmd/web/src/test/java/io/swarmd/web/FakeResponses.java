package io.swarmd.web;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.api.v1.AuditReportsGrpc;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.DiffStackRequest;
import io.swarmd.api.v1.DiffStackResponse;
import io.swarmd.api.v1.GetStackHistoryRequest;
import io.swarmd.api.v1.HistoryGrpc;
import io.swarmd.api.v1.ListEventsRequest;
import io.swarmd.api.v1.ListEventsResponse;
import io.swarmd.api.v1.ListRoutesRequest;
import io.swarmd.api.v1.ListRoutesResponse;
import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.ListStatusesResponse;
import io.swarmd.api.v1.ListUsageHistoryRequest;
import io.swarmd.api.v1.ListUsageHistoryResponse;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.PlanAvailabilityRequest;
import io.swarmd.api.v1.PlansGrpc;
import io.swarmd.api.v1.ReportEventResponse;
import io.swarmd.api.v1.RollBackStackRequest;
import io.swarmd.api.v1.RoutesGrpc;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StacksGrpc;
import io.swarmd.api.v1.StatusesGrpc;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupsGrpc;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Services of a fake manager that return what a test has set, or else an empty response. */
final class FakeResponses {

  private final Map<Class<?>, Message> responses = new ConcurrentHashMap<>();
  private final List<Message> requests = new CopyOnWriteArrayList<>();

  void set(Message response) {
    responses.put(response.getClass(), response);
  }

  List<Message> requests() {
    return List.copyOf(requests);
  }

  List<ServerServiceDefinition> services() {
    return Stream.<BindableService>of(new StatusesService(), new HistoryService(), new RoutesService(), new PlansService(),
        new VolumeBackupsService(), new AuditReportsService(), new StacksService()).map(BindableService::bindService).toList();
  }

  @SuppressWarnings("unchecked")
  private <R extends Message> void respond(Message request, R empty, StreamObserver<R> client) {
    requests.add(request);
    client.onNext((R) responses.getOrDefault(empty.getClass(), empty));
    client.onCompleted();
  }

  private final class StatusesService extends StatusesGrpc.StatusesImplBase {
    @Override
    public void listStatuses(ListStatusesRequest request, StreamObserver<ListStatusesResponse> client) {
      respond(request, ListStatusesResponse.getDefaultInstance(), client);
    }
  }

  private final class HistoryService extends HistoryGrpc.HistoryImplBase {
    @Override
    public void listEvents(ListEventsRequest request, StreamObserver<ListEventsResponse> client) {
      respond(request, ListEventsResponse.getDefaultInstance(), client);
    }

    @Override
    public void listUsageHistory(ListUsageHistoryRequest request, StreamObserver<ListUsageHistoryResponse> client) {
      respond(request, ListUsageHistoryResponse.getDefaultInstance(), client);
    }
  }

  private final class RoutesService extends RoutesGrpc.RoutesImplBase {
    @Override
    public void listRoutes(ListRoutesRequest request, StreamObserver<ListRoutesResponse> client) {
      respond(request, ListRoutesResponse.getDefaultInstance(), client);
    }
  }

  private final class PlansService extends PlansGrpc.PlansImplBase {
    @Override
    public void planServiceUpdate(UpdateServiceRequest request, StreamObserver<ChangePlan> client) {
      respond(request, ChangePlan.getDefaultInstance(), client);
    }

    @Override
    public void planAvailability(PlanAvailabilityRequest request, StreamObserver<ChangePlan> client) {
      respond(request, ChangePlan.getDefaultInstance(), client);
    }
  }

  private final class VolumeBackupsService extends VolumeBackupsGrpc.VolumeBackupsImplBase {
    @Override
    public void listVolumeBackups(VolumeBackupRequest request, StreamObserver<ListVolumeBackupsResponse> client) {
      respond(request, ListVolumeBackupsResponse.getDefaultInstance(), client);
    }

    @Override
    public void planVolumeRun(VolumeBackupRequest request, StreamObserver<ChangePlan> client) {
      respond(request, ChangePlan.getDefaultInstance(), client);
    }
  }

  private final class StacksService extends StacksGrpc.StacksImplBase {
    @Override
    public void getStackHistory(GetStackHistoryRequest request, StreamObserver<StackHistory> client) {
      respond(request, StackHistory.getDefaultInstance(), client);
    }

    @Override
    public void diffStack(DiffStackRequest request, StreamObserver<DiffStackResponse> client) {
      respond(request, DiffStackResponse.getDefaultInstance(), client);
    }

    @Override
    public void rollBackStack(RollBackStackRequest request, StreamObserver<ApplyStackResponse> client) {
      respond(request, ApplyStackResponse.getDefaultInstance(), client);
    }
  }

  private final class AuditReportsService extends AuditReportsGrpc.AuditReportsImplBase {
    @Override
    public void reportEvent(AuditEvent request, StreamObserver<ReportEventResponse> client) {
      respond(request, ReportEventResponse.getDefaultInstance(), client);
    }
  }
}
