package io.swarmd.ca.service;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.swarmd.identity.transport.Responses;
import java.util.concurrent.CompletableFuture;

/** Ends calls with the result of a future or with a refusal. */
final class Answers {

  /** The text for a request without a required field; SwarmKit gives no more details. */
  static final Status INVALID = Status.INVALID_ARGUMENT.withDescription("InvalidArgument");
  static final Status STOPPED = Status.ABORTED.withDescription("CA signer is stopped");
  static final Status STARTING = Status.ABORTED.withDescription("CA signer is still starting");

  private Answers() {}

  static void refuse(StreamObserver<?> call, Status status) {
    call.onError(status.asRuntimeException());
  }

  static <A> void sendLater(StreamObserver<A> call, CompletableFuture<A> answer) {
    Responses.sendLater(call, answer, Answers::status);
  }

  /** Failures without a status of their own reach the client as UNKNOWN with their plain text (control sheet, 1.5). */
  private static StatusRuntimeException status(Throwable failure) {
    return switch (failure) {
      case StatusRuntimeException status -> status;
      default -> Status.UNKNOWN.withDescription(failure.getMessage()).asRuntimeException();
    };
  }
}
