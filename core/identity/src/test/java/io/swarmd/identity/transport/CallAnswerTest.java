package io.swarmd.identity.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

class CallAnswerTest {

  private final CallAnswer<String> answer = new CallAnswer<>(IllegalStateException::new);

  @Test
  void theResponseCompletesTheFuture() {
    answer.onNext("here");
    answer.onCompleted();
    assertThat(answer.future()).isCompletedWithValue("here");
  }

  @Test
  void failuresAreTranslated() {
    answer.onError(Status.UNAVAILABLE.asRuntimeException());
    assertThat(answer.future()).isCompletedExceptionally();
    assertThat(answer.future().exceptionNow()).isInstanceOf(IllegalStateException.class).hasMessageContaining("UNAVAILABLE");
  }

  @Test
  void aCallThatEndsWithoutAResponseHasFailed() {
    answer.onCompleted();
    assertThat(answer.future().exceptionNow()).hasMessageContaining("the call ended without a response");
  }
}
