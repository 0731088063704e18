package io.swarmd.membership.service;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.swarmd.identity.transport.Responses;
import io.swarmd.loop.FailureCause;
import io.swarmd.membership.MembershipException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends the result of a future as a gRPC response. */
final class Answers {

  private Answers() {}

  static <T, R> void answer(CompletableFuture<T> outcome, StreamObserver<R> observer, Function<T, R> answer) {
    Responses.sendLater(observer, outcome.thenApply(answer), Answers::status);
  }

  static StatusRuntimeException status(Throwable failure) {
    Throwable cause = FailureCause.of(failure);
    Status.Code code = cause instanceof MembershipException refused ? code(refused.reason()) : Status.Code.UNKNOWN;
    return code.toStatus().withDescription(cause.getMessage()).asRuntimeException();
  }

  private static Status.Code code(MembershipException.Reason reason) {
    return switch (reason) {
      case NOT_A_MEMBER, NOT_LEADER, QUORUM, UNREACHABLE, NOT_A_MANAGER -> Status.Code.FAILED_PRECONDITION;
      case INVALID_ADDRESS, NO_NODE_INFORMATION -> Status.Code.INVALID_ARGUMENT;
      // Older releases give up at this code and print the text. After FAILED_PRECONDITION they would try again.
      case TOO_OLD -> Status.Code.INVALID_ARGUMENT;
      case NOT_FOUND -> Status.Code.NOT_FOUND;
      case BUSY -> Status.Code.RESOURCE_EXHAUSTED;
      case TIMED_OUT -> Status.Code.DEADLINE_EXCEEDED;
      case FAILED -> Status.Code.UNKNOWN;
    };
  }
}
