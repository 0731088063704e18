package io.swarmd.identity.transport;

import io.grpc.stub.StreamObserver;
import io.swarmd.loop.FailureCause;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Ends gRPC calls that have a single response. */
public final class Responses {

  private Responses() {}

  public static <R> void send(StreamObserver<R> call, R response) {
    call.onNext(response);
    call.onCompleted();
  }

  public static <R> void sendLater(StreamObserver<R> call, CompletableFuture<R> response) {
    sendLater(call, response, UnaryOperator.identity());
  }

  /** @param toStatus converts the future's unwrapped failure to that of the call */
  public static <R> void sendLater(StreamObserver<R> call, CompletableFuture<R> response, UnaryOperator<Throwable> toStatus) {
    var _ = response.whenComplete((value, failure) -> {
      if (failure == null) {
        send(call, value);
      } else {
        call.onError(toStatus.apply(FailureCause.of(failure)));
      }
    });
  }
}
