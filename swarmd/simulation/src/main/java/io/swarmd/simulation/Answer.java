package io.swarmd.simulation;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;

/** Stores the response to one call. Not thread-safe. */
final class Answer<A> implements StreamObserver<A> {

  private Optional<A> value = Optional.empty();
  private Optional<Throwable> refusal = Optional.empty();

  @Override
  public void onNext(A answer) {
    value = Optional.of(answer);
  }

  @Override
  public void onError(Throwable failure) {
    refusal = Optional.of(failure);
  }

  @Override
  public void onCompleted() {
    // The response was stored in onNext.
  }

  boolean isThere() {
    return value.isPresent() || refusal.isPresent();
  }

  /** @throws io.grpc.StatusRuntimeException when the call failed */
  A get() {
    return value.orElseThrow(() -> Status.fromThrowable(refusal.orElseThrow()).asRuntimeException());
  }
}
