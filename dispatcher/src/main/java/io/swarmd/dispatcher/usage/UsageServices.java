package io.swarmd.dispatcher.usage;

import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.ListUsageRequest;
import io.swarmd.api.v1.ListUsageResponse;
import io.swarmd.api.v1.ReportProxyChecksRequest;
import io.swarmd.api.v1.ReportProxyChecksResponse;
import io.swarmd.api.v1.ReportUsageRequest;
import io.swarmd.api.v1.ReportUsageResponse;
import io.swarmd.api.v1.UsageGrpc;
import io.swarmd.api.v1.UsageReportsGrpc;
import io.swarmd.identity.Caller;
import io.swarmd.identity.transport.Responses;
import io.swarmd.proto.CallingUser;

/** The gRPC services in front of a {@link UsageTracker}. */
public final class UsageServices {

  private UsageServices() {}

  /** For nodes. */
  public static BindableService reports(UsageTracker tracker) {
    return new UsageReportsGrpc.UsageReportsImplBase() {
      @Override
      public void report(ReportUsageRequest request, StreamObserver<ReportUsageResponse> observer) {
        Responses.sendLater(observer, tracker.report(Caller.current().nodeId(), request));
      }

      @Override
      public void reportProxyChecks(ReportProxyChecksRequest request, StreamObserver<ReportProxyChecksResponse> observer) {
        Responses.sendLater(observer, tracker.reportChecks(Caller.current().nodeId(), request));
      }
    };
  }

  /** For clients. */
  public static BindableService lists(UsageTracker tracker) {
    return new UsageGrpc.UsageImplBase() {
      @Override
      public void listUsage(ListUsageRequest request, StreamObserver<ListUsageResponse> observer) {
        if (request.getHistory() && request.getServiceId().isEmpty() == request.getNodeId().isEmpty()) {
          observer.onError(Status.INVALID_ARGUMENT.withDescription("history needs either service_id or node_id")
              .asRuntimeException());
        } else {
          Responses.sendLater(observer, tracker.list(request, CallingUser.current()));
        }
      }
    };
  }
}
