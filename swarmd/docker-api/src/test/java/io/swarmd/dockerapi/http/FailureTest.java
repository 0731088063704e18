package io.swarmd.dockerapi.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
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
    assertThat(failure).hasMessageStartingWith("this is larger than 1.5 MiB");
  }
}
