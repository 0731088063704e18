package io.swarmd.controlapi.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

class LostConnectionTest {

  @Test
  void closedConnectionIsUnavailable() {
    Status closed = Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException());
    assertThat(LostConnection.normalized(closed).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
  }

  @Test
  void otherStatusesAreUnchanged() {
    Status refused = Status.UNKNOWN.withDescription("update out of sequence");
    assertThat(LostConnection.normalized(refused)).isSameAs(refused);
    assertThat(LostConnection.normalized(Status.OK)).isSameAs(Status.OK);
  }
}
