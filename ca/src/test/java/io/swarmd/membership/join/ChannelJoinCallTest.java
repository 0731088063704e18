package io.swarmd.membership.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.swarmd.api.JoinRequest;
import io.swarmd.api.JoinResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ChannelJoinCallTest {

  /** Otherwise the caller would wait forever, and not retry. */
  @Test
  void whoKnowsNoManagerIsAnswered() {
    ChannelJoinCall call = new ChannelJoinCall(() -> {
      throw new IllegalStateException("no remote hosts provided");
    });
    CompletableFuture<JoinResponse> answer = call.join(JoinRequest.getDefaultInstance(), Duration.ofSeconds(1));
    assertThat(Status.fromThrowable(answer.exceptionNow()))
        .returns(Status.Code.UNAVAILABLE, Status::getCode)
        .returns("no remote hosts provided", Status::getDescription);
  }
}
