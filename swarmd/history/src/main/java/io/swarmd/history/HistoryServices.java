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
import io.swarmd.history.segment.SegmentSource;
import io.swarmd.identity.transport.Responses;
import io.swarmd.proto.CallingUser;

/** The gRPC services in front of a {@link SwarmHistory}. */
public final class HistoryServices {

  private HistoryServices() {}

  /** For clients. */
  public static BindableService queries(SwarmHistory history) {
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
  public static BindableService segments(SegmentSource source) {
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
