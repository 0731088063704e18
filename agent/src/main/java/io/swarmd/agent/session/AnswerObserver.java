package io.swarmd.agent.session;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.loop.EventLoop;
import io.swarmd.proto.ReasonTrailer;
import java.util.function.Consumer;

/**
 * Runs the callbacks of one gRPC call on the session's loop.
 *
 * @param ended receives the end of the call, including {@link Status#OK}
 */
record AnswerObserver<A>(EventLoop loop, Consumer<A> answered, Consumer<Status> ended) implements StreamObserver<A> {

  @Override
  public void onNext(A answer) {
    onLoop(() -> answered.accept(answer));
  }

  @Override
  public void onError(Throwable failure) {
    Status status = Status.fromThrowable(failure);
    // A status has no trailers, so the reason code is passed on in its cause.
    onLoop(() -> ended.accept(ReasonTrailer.read(failure).isEmpty() ? status : status.withCause(failure)));
  }

  @Override
  public void onCompleted() {
    onLoop(() -> ended.accept(Status.OK));
  }

  private void onLoop(Runnable task) {
    if (loop.inLoop()) {
      task.run();
    } else {
      loop.execute(task);
    }
  }
}
