package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.PlansGrpc;
import io.swarmd.api.v1.PreviewDrainResponse;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.plan.PlansService;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskTemplate;
import io.swarmd.model.update.ServiceAction;
import io.swarmd.store.Table;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.image.SoleImages;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The rules of docs/reference/web-api.md for plans of updates. */
class PlansTest {

  private final ControlFixture control = new ControlFixture().serving(PlansTest::plans);

  static List<BindableService> plans(ManagerContext manager) {
    return List.of(
        new PlansService(manager, ImageLookup.NONE, (_, _) -> List.of(), (_, _) -> PreviewDrainResponse.getDefaultInstance(),
            SoleImages.NONE));
  }

  @AfterEach
  void close() {
    control.close();
  }

  private ChangePlan plan(int replicas, Consumer<ServiceSpec.Builder> change) {
    ServiceSpec.Builder spec = ControlFixture.spec("shop_web");
    spec.getReplicatedBuilder().setReplicas(replicas);
    spec.getTaskBuilder().setForceUpdate(1);
    spec.getAnnotationsBuilder().putLabels(Stack.LABEL, "shop");
    spec.getTaskBuilder().getContainerBuilder().getHealthcheckBuilder().addTest("CMD").addTest("true");
    // The first object of a store has version 0, which an update would not raise.
    control.ingress();
    Service service = control.create(spec);
    for (int slot = 1; slot <= replicas; slot++) {
      control.store.commit(TaskTemplate.of(service, Optional.empty(), Instant.EPOCH)
          .make("t" + slot, Slot.numbered(service.getId(), slot), TaskState.RUNNING).toBuilder()
          .setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING)).build());
    }
    change.accept(spec);
    ChangePlan plan = control.call(_ -> PlansGrpc.newFutureStub(control.channel)
        .planServiceUpdate(UpdateServiceRequest.newBuilder().setServiceId(service.getId()).setSpec(spec).build()));
    assertThat(control.store.get(Table.SERVICE, service.getId())).isEqualTo(service);
    return plan;
  }

  @Test
  void anEditShowsNoValueOfAVariable() {
    ChangePlan plan = plan(3, spec -> spec.getTaskBuilder().getContainerBuilder().setImage("web:2").addEnv("KEY=hidden"));
    assertThat(plan.getChangesList()).contains("Adds variable KEY.", "Changes image from busybox:latest to web:2.",
        "Replaces 3 tasks, 1 at a time. An old task stops before its replacement starts.", "No downtime is expected.");
    assertThat(plan.getWarningsList()).singleElement().asString().startsWith("The next deploy of stack shop overwrites");
  }

  @Test
  void withoutAHealthCheckDowntimeIsPossible() {
    ChangePlan plan = plan(2, spec -> spec.getTaskBuilder().getContainerBuilder().clearHealthcheck());
    assertThat(plan.getChangesList()).doesNotContain("No downtime is expected.");
    assertThat(plan.getWarnings(0)).startsWith("Downtime is possible");
  }

  @Test
  void restartingTheOnlyTaskIsDowntime() {
    assertThat(plan(1, ServiceAction.RESTART::applyTo).getWarningsList())
        .containsExactly("Downtime: shop_web is down until a new task runs.");
  }

  @Test
  void scalingToZeroIsDowntime() {
    ChangePlan plan = plan(2, spec -> spec.getReplicatedBuilder().setReplicas(0));
    assertThat(plan.getChangesList()).containsExactly("Changes replicas from 2 to 0.", "Stops 2 tasks.");
    assertThat(plan.getWarningsList()).contains("Downtime: shop_web is down until it is scaled up.");
  }

  @Test
  void theSameSpecIsRefused() {
    assertThat(plan(1, _ -> {}).getRefusal()).isEqualTo("Nothing would change.");
  }

  @Test
  void undoingOnlyARestartIsPointedOut() {
    assertThat(plan(2, spec -> spec.getTaskBuilder().setForceUpdate(0)).getWarningsList()).singleElement().asString()
        .startsWith("This only undoes a restart");
  }
}
