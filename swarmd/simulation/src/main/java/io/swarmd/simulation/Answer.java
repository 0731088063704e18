package io.swarmd.simulation;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;

/** Stores the response to one call. Not thread-safe. */
final class Answer<A> implements StreamObserver<A> {

  private Optional<A> value = Optional.empty();
  private Optional<Throwable> error = Optional.empty();

  @Override
  public void onNext(A response) {
    value = Optional.of(response);
  }

  @Override
  public void onError(Throwable failure) {
    error = Optional.of(failure);
  }

  @Override
  public void onCompleted() {
    // The response was stored in onNext.
  }

  boolean isDone() {
    return value.isPresent() || error.isPresent();
  }

  /** @throws io.grpc.StatusRuntimeException when the call failed */
  A get() {
    return value.orElseThrow(() -> Status.fromThrowable(error.orElseThrow()).asRuntimeException());
  }
}
