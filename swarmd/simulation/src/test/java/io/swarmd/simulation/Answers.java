package io.swarmd.simulation;

import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/** Collects the answers to users' requests. */
final class Answers {

  private int good;

  /** Returns an observer for one answer. */
  <R> StreamObserver<R> then(Consumer<R> done) {
    return new StreamObserver<>() {
      @Override
      public void onNext(R response) {
        good++;
        done.accept(response);
      }

      @Override
      public void onError(Throwable failure) {
        // A refused or unknown outcome is recorded by the request itself.
      }

      @Override
      public void onCompleted() {
        // The answer was handled in onNext.
      }
    };
  }

  /** How many requests succeeded. */
  int good() {
    return good;
  }
}
