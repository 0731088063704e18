package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.model.service.Stack;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.store.Table;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which services have to wait for others (docs/reference/orchestration/nodes-order-and-schedules.md, 20.1). */
class StartOrderCallsTest {

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  private static ServiceSpec.Builder spec(String name, String dependsOn) {
    ServiceSpec.Builder spec = ControlFixture.spec("shop_" + name);
    spec.getAnnotationsBuilder().putLabels(Stack.LABEL, "shop").putLabels(StartOrder.LABEL, dependsOn);
    return spec;
  }

  private static UpdateServiceRequest request(Service stored, Consumer<ServiceSpec.Builder> change) {
    ServiceSpec.Builder spec = stored.getSpec().toBuilder();
    change.accept(spec);
    return UpdateServiceRequest.newBuilder().setServiceId(stored.getId())
        .setServiceVersion(stored.getMeta().getVersion()).setSpec(spec).build();
  }

  private Service updated(Service stored, Consumer<ServiceSpec.Builder> change) {
    return control.call(stub -> stub.updateService(request(stored, change))).getService();
  }

  /** What the leader does once the others are ready. */
  private Service started(Service service) {
    return control.store.update(tx -> tx.update(Table.SERVICE,
        tx.get(Table.SERVICE, service.getId()).orElseThrow().toBuilder().setWaitsForOthers(false).build()));
  }

  @Test
  void rejectsInvalidLabel() {
    control.refused(Code.INVALID_ARGUMENT, "label swarmd.depends-on: 'healthy' of db is not one of service_started, "
        + "service_healthy, service_completed_successfully, restart or optional",
        stub -> stub.createService(CreateServiceRequest.newBuilder().setSpec(spec("web", "db:healthy")).build()));
  }

  @Test
  @Tag("compose-files-45")
  void rejectsDependencyCycle() {
    control.create(spec("a", "b"));
    Service b = control.create(spec("b", "c"));
    String refusal = "label swarmd.depends-on: these services would wait for each other: ";
    control.refused(Code.INVALID_ARGUMENT, refusal + "shop_c -> shop_a -> shop_b -> shop_c",
        stub -> stub.createService(CreateServiceRequest.newBuilder().setSpec(spec("c", "a")).build()));
    control.refused(Code.INVALID_ARGUMENT, refusal + "shop_b -> shop_a -> shop_b", stub -> stub.updateService(
        request(b, spec -> spec.getAnnotationsBuilder().putLabels(StartOrder.LABEL, "a"))));
  }

  @Test
  void newTasksWaitButNotThoseOfScaling() {
    assertThat(control.create(ControlFixture.spec("plain")).getWaitsForOthers()).isFalse();
    Service web = control.create(spec("web", "db"));
    assertThat(web.getWaitsForOthers()).isTrue();
    assertThat(updated(web, spec -> spec.getReplicatedBuilder().setReplicas(9)).getWaitsForOthers()).isTrue();

    Service started = started(web);
    Service scaled = updated(started, spec -> spec.getReplicatedBuilder().setReplicas(7));
    assertThat(scaled.getWaitsForOthers()).isFalse();
    Service changed = updated(scaled, spec -> spec.getTaskBuilder().getContainerBuilder().setImage("other"));
    assertThat(changed.getWaitsForOthers()).isTrue();
    assertThat(updated(changed, spec -> spec.getAnnotationsBuilder().removeLabels(StartOrder.LABEL)).getWaitsForOthers())
        .isFalse();
  }

  @Test
  void eachRunOfAJobWaits() {
    ServiceSpec.Builder spec = spec("job", "db");
    spec.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
    Service job = started(control.create(spec));
    assertThat(updated(job, same -> { }).getWaitsForOthers()).isTrue();
  }
}
