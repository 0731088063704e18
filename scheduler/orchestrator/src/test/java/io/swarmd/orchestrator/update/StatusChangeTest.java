package io.swarmd.orchestrator.update;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import org.junit.jupiter.api.Test;

/** How a failed update ends. */
class StatusChangeTest {

  @Test
  void updateWithoutPreviousSpecPauses() {
    Service updating = Service.newBuilder().setUpdateStatus(UpdateStatus.newBuilder().setState(UpdateState.UPDATING)).build();
    UpdateStatus status = new StatusChange.RollBack(Task.newBuilder().setId("t1").build()).applyTo(updating).orElseThrow()
        .getUpdateStatus();
    assertThat(status.getState()).isEqualTo(UpdateState.PAUSED);
    assertThat(status.getMessage()).startsWith("update paused due to").contains("t1");
  }
}
