package io.swarmd.orchestrator.update;

import static io.swarmd.orchestrator.TestObjects.replicated;
import static io.swarmd.orchestrator.TestObjects.withImage;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.orchestrator.TestObjects;
import java.util.List;
import org.junit.jupiter.api.Test;

class RollingUpdateTest {

  static Service service(UpdateState state) {
    Service.Builder service = replicated("s", 2).toBuilder();
    service.getSpecBuilder().setUpdate(UpdateConfig.newBuilder().setFailureAction(FailureAction.ROLLBACK));
    service.getUpdateStatusBuilder().setState(state);
    return service.build();
  }

  @Test
  void anUpdateGoesOnWhileItsSpecAndItsRuleStay() {
    RollingUpdate update = new RollingUpdate(service(UpdateState.UPDATING), List.of(), TestObjects.START);
    assertThat(update.isCurrentFor(service(UpdateState.UPDATING))).isTrue();
    assertThat(update.isCurrentFor(service(UpdateState.UPDATING).toBuilder().clearUpdateStatus().build()))
        .as("the same spec was submitted again").isTrue();
    assertThat(update.isCurrentFor(withImage(service(UpdateState.UPDATING), "image:2"))).isFalse();
  }

  @Test
  void aRollbackDoesNotGoOnAsAnUpdateToTheSameSpec() {
    RollingUpdate rollback = new RollingUpdate(service(UpdateState.ROLLBACK_STARTED), List.of(), TestObjects.START);
    assertThat(rollback.isCurrentFor(service(UpdateState.ROLLBACK_STARTED))).isTrue();
    assertThat(rollback.isCurrentFor(service(UpdateState.ROLLBACK_STARTED).toBuilder().clearUpdateStatus().build()))
        .isFalse();
  }

  @Test
  void aStoppedUpdateDoesNotCountAsTheRollbackToTheSameSpec() {
    RollingUpdate update = new RollingUpdate(service(UpdateState.UPDATING), List.of(), TestObjects.START);
    update.stop();
    assertThat(update.isCurrentFor(service(UpdateState.PAUSED))).isTrue();
    assertThat(update.isCurrentFor(service(UpdateState.ROLLBACK_STARTED))).isFalse();
    RollingUpdate rollback = new RollingUpdate(service(UpdateState.ROLLBACK_STARTED), List.of(), TestObjects.START);
    rollback.stop();
    assertThat(rollback.isCurrentFor(service(UpdateState.ROLLBACK_PAUSED))).isTrue();
  }
}
