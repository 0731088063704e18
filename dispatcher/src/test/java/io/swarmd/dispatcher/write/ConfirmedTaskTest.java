package io.swarmd.dispatcher.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ConfirmedTaskTest {

  @Test
  void confirmationKeepsTheTimeOfTheStart() {
    TaskStatus confirmed = TaskStatus.newBuilder().setState(TaskState.RUNNING).build();
    TaskStatus stored = confirmed.toBuilder().setMonitored(true).setAppliedAt(WireTime.timestamp(Instant.EPOCH)).build();

    assertThat(TaskReports.next(stored, confirmed, "leader", Instant.EPOCH.plusSeconds(5)))
        .contains(stored.toBuilder().clearMonitored().build());
  }
}
