package io.swarmd.dispatcher.connection;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Collects a node's complete response to one request. Its methods are called one at a time. */
final class WholeAnswer implements StreamObserver<FromTask> {

  private final CompletableFuture<ByteString> answer = new CompletableFuture<>();
  private ByteString output = ByteString.EMPTY;
  private boolean hasOutput;

  private WholeAnswer() {}

  /** Asks over a connection of its own. Fails with a gRPC status if the node cannot be reached or refuses. */
  static CompletableFuture<ByteString> to(OpenConnection question, Channel manager, Duration limit) {
    WholeAnswer received = new WholeAnswer();
    TaskConnectionsGrpc.newStub(manager).withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS).connect(received)
        .onNext(ToTask.newBuilder().setOpen(question).build());
    return received.answer;
  }

  @Override
  public void onNext(FromTask message) {
    if (message.hasOutput()) {
      hasOutput = true;
      output = output.concat(message.getOutput());
    }
  }

  @Override
  public void onError(Throwable failure) {
    answer.completeExceptionally(failure);
  }

  @Override
  public void onCompleted() {
    if (hasOutput) {
      answer.complete(output);
    } else {
      onError(Status.UNAVAILABLE.withDescription("the node gave no answer").asRuntimeException());
    }
  }
}
