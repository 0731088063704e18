package io.swarmd.history;

import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.HistoryGrpc;
import io.swarmd.api.v1.HistorySegmentsGrpc;
import io.swarmd.api.v1.ListEventsRequest;
import io.swarmd.api.v1.ListEventsResponse;
import io.swarmd.api.v1.ListSegmentsRequest;
import io.swarmd.api.v1.ListSegmentsResponse;
import io.swarmd.api.v1.ListUsageHistoryRequest;
import io.swarmd.api.v1.ListUsageHistoryResponse;
import io.swarmd.api.v1.ReadSegmentRequest;
import io.swarmd.api.v1.ReadSegmentResponse;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.history.segment.SegmentSource;
import io.swarmd.identity.transport.Responses;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.group.ManagerGroup;
import java.util.List;

/** A manager's history of events and usage. */
public record HistoryFeature(SwarmHistory history) implements ManagerFeature {

  /** Followers record too, so the history has its own loop. */
  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    return List.of();
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return List.of(queries(), segments(history));
  }

  /** For clients. */
  private BindableService queries() {
    return new HistoryGrpc.HistoryImplBase() {
      @Override
      public void listEvents(ListEventsRequest request, StreamObserver<ListEventsResponse> observer) {
        Responses.sendLater(observer, history.events(request, CallingUser.current()));
      }

      @Override
      public void listUsageHistory(ListUsageHistoryRequest request, StreamObserver<ListUsageHistoryResponse> observer) {
        Responses.sendLater(observer, history.usage(request.getScope(), CallingUser.current()));
      }
    };
  }

  /** For other managers. */
  private static BindableService segments(SegmentSource source) {
    return new HistorySegmentsGrpc.HistorySegmentsImplBase() {
      @Override
      public void listSegments(ListSegmentsRequest request, StreamObserver<ListSegmentsResponse> observer) {
        Responses.sendLater(observer, source.list(request));
      }

      @Override
      public void readSegment(ReadSegmentRequest request, StreamObserver<ReadSegmentResponse> observer) {
        Responses.sendLater(observer, source.read(request));
      }
    };
  }
}
