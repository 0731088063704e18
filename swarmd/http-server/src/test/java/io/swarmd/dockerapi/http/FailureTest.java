package io.swarmd.dockerapi.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.swarmd.proto.ReasonTrailer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureTest {

  /** Error texts of the store and of gRPC. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      UNKNOWN | raft: raft message is too large and can't be sent
      RESOURCE_EXHAUSTED | gRPC message exceeds maximum size 4194304: 4200000
      """)
  void tooLargeRequestIsABadRequest(Status.Code code, String text) {
    Failure failure = Failure.of(code.toStatus().withDescription(text).asRuntimeException());
    assertThat(failure.status()).isEqualTo(413);
    assertThat(failure).hasMessageStartingWith("the object is larger than 1.5 MiB");
  }

  @Test
  void theReasonCodeAloneDecidesWhatIsTooLarge() {
    Status reworded = Status.UNKNOWN.withDescription("reworded");
    assertThat(Failure.of(reworded.asRuntimeException(ReasonTrailer.of("TOO_LARGE"))).status()).isEqualTo(413);
    Status quoting = Status.NOT_FOUND.withDescription("service raft message is too large not found");
    assertThat(Failure.of(quoting.asRuntimeException(ReasonTrailer.of("OTHER"))).status()).isEqualTo(404);
  }
}
