package io.swarmd.model.update;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpdateRuleTest {

  static UpdateRule rule(ServiceSpec.Builder spec, UpdateState state) {
    Service.Builder service = Service.newBuilder().setSpec(spec);
    if (state != UpdateState.UNKNOWN) {
      service.setUpdateStatus(UpdateStatus.newBuilder().setState(state));
    }
    return UpdateRule.of(service.build());
  }

  @Test
  void noConfigurationMeansOneByOne() {
    assertThat(rule(ServiceSpec.newBuilder(), UpdateState.UNKNOWN)).isEqualTo(new UpdateRule(
        1, Duration.ZERO, FailureAction.PAUSE, Duration.ofSeconds(5), 0, UpdateOrder.STOP_FIRST));
  }

  @Test
  @Tag("orchestration-64")
  void aConfigurationWithoutParallelismMeansAllAtOnce() {
    assertThat(rule(ServiceSpec.newBuilder().setUpdate(UpdateConfig.newBuilder()), UpdateState.UNKNOWN).parallelism())
        .isEqualTo(Integer.MAX_VALUE);
  }

  @Test
  void aRollbackHasItsOwnConfiguration() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder()
        .setUpdate(UpdateConfig.newBuilder().setParallelism(2))
        .setRollback(UpdateConfig.newBuilder().setParallelism(7));
    assertThat(rule(spec, UpdateState.UPDATING).parallelism()).isEqualTo(2);
    assertThat(rule(spec, UpdateState.ROLLBACK_STARTED).parallelism()).isEqualTo(7);
  }

  @Test
  @Tag("orchestration-68")
  void tasksAreWatchedLongerThanTheDelay() {
    UpdateConfig.Builder config = UpdateConfig.newBuilder()
        .setDelay(WireTime.span(Duration.ofSeconds(10))).setMonitor(WireTime.span(Duration.ofSeconds(5)));
    assertThat(rule(ServiceSpec.newBuilder().setUpdate(config), UpdateState.UNKNOWN).watch()).hasSeconds(11);
    config.setFailureAction(FailureAction.CONTINUE);
    assertThat(rule(ServiceSpec.newBuilder().setUpdate(config), UpdateState.UNKNOWN).watch()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"postgres:17, '', STOP_FIRST", "rabbitmq:4, '', STOP_FIRST", "rabbitmq:4, queues, START_FIRST",
      "redis:7, '', START_FIRST", "nginx, '', START_FIRST"})
  void serverWithAnAnonymousVolumeStopsFirst(String image, String volume, UpdateOrder order) {
    Service.Builder service = Service.newBuilder();
    service.getSpecBuilder().getUpdateBuilder().setOrder(UpdateOrder.START_FIRST);
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(image)
        .addMountsBuilder().setType(Mount.Type.VOLUME).setSource(volume).setTarget("/data");

    assertThat(UpdateRule.of(service.build()).order()).isEqualTo(order);
  }
}
