package io.swarmd.simulation.cluster;

import io.swarmd.api.v1.ListSegmentsRequest;
import io.swarmd.api.v1.ListSegmentsResponse;
import io.swarmd.api.v1.ReadSegmentRequest;
import io.swarmd.api.v1.ReadSegmentResponse;
import io.swarmd.history.segment.SegmentSource;
import io.swarmd.loop.EventLoop;
import io.swarmd.simulation.network.Network;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Carries one manager's calls for the history of another. */
record HistoryCalls(EventLoop loop, Network network, SimulatedManager from, SimulatedManager to) implements SegmentSource {

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  @Override
  public CompletableFuture<ListSegmentsResponse> list(ListSegmentsRequest request) {
    return call(history -> history.list(request));
  }

  @Override
  public CompletableFuture<ReadSegmentResponse> read(ReadSegmentRequest request) {
    return call(history -> history.read(request));
  }

  private <T> CompletableFuture<T> call(Function<SegmentSource, CompletableFuture<T>> work) {
    CompletableFuture<T> response =
        network.call(from.place(), to.place(), () -> to.history().map(work).orElseGet(CompletableFuture::new));
    loop.schedule(TIMEOUT, () -> {
      if (!response.isDone()) {
        response.completeExceptionally(new TimeoutException());
      }
    });
    return response;
  }
}
