package io.swarmd.history.segment;

import io.swarmd.api.v1.ListSegmentsRequest;
import io.swarmd.api.v1.ListSegmentsResponse;
import io.swarmd.api.v1.ReadSegmentRequest;
import io.swarmd.api.v1.ReadSegmentResponse;
import java.util.concurrent.CompletableFuture;

/** Another manager's history. Every call completes or fails in limited time. */
public interface SegmentSource {

  CompletableFuture<ListSegmentsResponse> list(ListSegmentsRequest request);

  CompletableFuture<ReadSegmentResponse> read(ReadSegmentRequest request);
}
