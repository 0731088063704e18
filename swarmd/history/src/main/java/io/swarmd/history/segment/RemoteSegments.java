package io.swarmd.history.segment;

import io.grpc.Channel;
import io.swarmd.api.v1.HistorySegmentsGrpc;
import io.swarmd.api.v1.ListSegmentsRequest;
import io.swarmd.api.v1.ListSegmentsResponse;
import io.swarmd.api.v1.ReadSegmentRequest;
import io.swarmd.api.v1.ReadSegmentResponse;
import io.swarmd.identity.transport.CallAnswer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Calls another manager. */
public record RemoteSegments(Channel channel) implements SegmentSource {

  private static final long LIST_TIMEOUT_SECONDS = 3;
  private static final long READ_TIMEOUT_SECONDS = 20;

  @Override
  public CompletableFuture<ListSegmentsResponse> list(ListSegmentsRequest request) {
    CallAnswer<ListSegmentsResponse> answer = new CallAnswer<>(UnaryOperator.identity());
    stub(LIST_TIMEOUT_SECONDS).listSegments(request, answer);
    return answer.future();
  }

  @Override
  public CompletableFuture<ReadSegmentResponse> read(ReadSegmentRequest request) {
    CallAnswer<ReadSegmentResponse> answer = new CallAnswer<>(UnaryOperator.identity());
    stub(READ_TIMEOUT_SECONDS).readSegment(request, answer);
    return answer.future();
  }

  private HistorySegmentsGrpc.HistorySegmentsStub stub(long timeoutSeconds) {
    return HistorySegmentsGrpc.newStub(channel).withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS);
  }
}
