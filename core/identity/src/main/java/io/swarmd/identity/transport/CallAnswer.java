package io.swarmd.identity.transport;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * The single response of a gRPC call as a future.
 *
 * @param failure turns the failure of the call into that of the future
 */
public record CallAnswer<A>(CompletableFuture<A> future, UnaryOperator<Throwable> failure) implements StreamObserver<A> {

  public CallAnswer(UnaryOperator<Throwable> failure) {
    this(new CompletableFuture<>(), failure);
  }

  @Override
  public void onNext(A value) {
    future.complete(value);
  }

  @Override
  public void onError(Throwable error) {
    future.completeExceptionally(failure.apply(error));
  }

  @Override
  public void onCompleted() {
    if (!future.isDone()) {
      onError(Status.INTERNAL.withDescription("the call ended without a response").asRuntimeException());
    }
  }
}
