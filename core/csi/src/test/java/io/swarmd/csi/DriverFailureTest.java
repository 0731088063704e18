package io.swarmd.csi;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class DriverFailureTest {

  @ParameterizedTest
  @EnumSource(value = Status.Code.class, names = {
      "UNAVAILABLE", "DEADLINE_EXCEEDED", "ABORTED", "INTERNAL", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "NOT_FOUND"})
  void classifiesTransientFailures(Status.Code code) {
    assertThat(DriverFailure.isTransient(code.toStatus().asRuntimeException())).isTrue();
  }

  @ParameterizedTest
  @EnumSource(value = Status.Code.class, names = {
      "INVALID_ARGUMENT", "ALREADY_EXISTS", "OUT_OF_RANGE", "UNIMPLEMENTED", "PERMISSION_DENIED", "UNAUTHENTICATED"})
  void classifiesPermanentFailures(Status.Code code) {
    assertThat(DriverFailure.isTransient(code.toStatus().asRuntimeException())).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1,100", "2,200", "3,400", "10,51200", "11,60000", "1000,60000"})
  void backoffGrowsWithEachFailure(int failures, long millis) {
    assertThat(DriverFailure.backoff(failures)).isEqualTo(Duration.ofMillis(millis));
  }

  @Test
  void failureWithoutMessageUsesStatusCode() {
    assertThat(DriverFailure.reason(Status.ABORTED.asRuntimeException())).isEqualTo("ABORTED");
    assertThat(DriverFailure.reason(Status.ABORTED.withDescription(" busy\n").asRuntimeException())).isEqualTo("busy");
  }
}
