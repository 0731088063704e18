package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.swarmd.api.GetResourceRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceRequest.Rollback;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.history.LastGoodVersion;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.store.Table;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stored versions of services, and rollbacks to each (docs/reference/control/api.md, 7.6). */
class ServiceVersionsTest {

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  @Test
  void rollbackToAnyVersionKeepsReplicaCount() {
    Service service = control.create(image("web:1"));
    service = update(service, image("web:2"));
    service = update(service, image("web:3"));
    ServiceSpec.Builder scaled = image("web:3");
    scaled.getReplicatedBuilder().setReplicas(5);
    service = update(service, scaled);
    assertThat(versions(service)).containsExactly("1 web:1", "2 web:2", "3 web:3");

    service = rollBackTo(service, 1);

    assertThat(service.getSpec().getTask().getContainer().getImage()).isEqualTo("web:1");
    assertThat(service.getSpec().getReplicated().getReplicas()).isEqualTo(5);
    assertThat(service.getUpdateStatus().getState()).isEqualTo(UpdateState.ROLLBACK_STARTED);
    assertThat(versions(service)).containsExactly("1 web:1", "2 web:2", "3 web:3", "4 web:1");
    assertThat(service.getPreviousSpec()).isEqualTo(scaled.build());
  }

  @Test
  void aRollbackAsInDockerIsAVersionToo() {
    Service service = update(control.create(image("web:1")), image("web:2"));

    Service back = control.call(stub -> stub.updateService(
        request(service, image("web:2")).setRollback(Rollback.PREVIOUS).build())).getService();

    assertThat(versions(back)).containsExactly("1 web:1", "2 web:2", "3 web:1");
  }

  @Test
  void rejectsUnknownAndCurrentVersions() {
    Service service = update(control.create(image("web:1")), image("web:2"));

    control.refused(Code.FAILED_PRECONDITION, "service web has no version 7: available versions are 1 to 2",
        stub -> stub.updateService(request(service, image("web:2")).setRollbackTo(7).build()));
    control.refused(Code.FAILED_PRECONDITION, "service web is already at version 2",
        stub -> stub.updateService(request(service, image("web:2")).setRollbackTo(2).build()));
    control.refused(Code.INVALID_ARGUMENT, "a rollback goes either to the previous spec or to a version, not to both",
        stub -> stub.updateService(
            request(service, image("web:2")).setRollbackTo(1).setRollback(Rollback.PREVIOUS).build()));
  }

  @Test
  void recreatedSecretIsFoundByName() {
    secret("old");
    ServiceSpec.Builder first = image("web:1");
    first.getTaskBuilder().getContainerBuilder().addSecretsBuilder().setSecretId("old").setSecretName("password")
        .getFileBuilder().setName("password");
    Service service = update(control.create(first), image("web:2"));
    control.store.delete(Table.SECRET, "old");
    secret("new");

    Service back = rollBackTo(service, 1);

    assertThat(back.getSpec().getTask().getContainer().getSecrets(0).getSecretId()).isEqualTo("new");
  }

  @Test
  void historyIsDeletedWithService() {
    Service service = update(control.create(image("web:1")), image("web:2"));
    Service other = update(control.create(image("web:1").setAnnotations(ControlFixture.spec("b").getAnnotations())),
        image("web:2").setAnnotations(ControlFixture.spec("b").getAnnotations()));
    assertThat(control.call(stub -> stub.getResource(
        GetResourceRequest.newBuilder().setResourceId(service.getId()).build())).getResource().getId())
        .isEqualTo(service.getId());

    control.call(stub -> stub.removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build()));

    assertThat(control.store.view().all(Table.RESOURCE)).extracting(Table.RESOURCE::id).containsExactly(other.getId());
  }

  @Test
  void versionThatCrashesAfterItsUpdateIsNoRollbackTarget() {
    Service service = update(control.create(image("web:1")), image("web:2"));
    for (String id : List.of("t1", "t2", "t3")) {
      control.store.commit(Task.newBuilder().setId(id).setServiceId(service.getId()).setSlot(1)
          .setSpec(service.getSpec().getTask()).setSpecVersion(service.getSpecVersion()).setDesiredState(TaskState.SHUTDOWN)
          .setStatus(TaskStatus.newBuilder().setState(TaskState.FAILED)).build());
    }

    service = update(service, image("web:2"));
    assertThat(service.getPreviousSpec().getTask().getContainer().getImage()).isEqualTo("web:1");

    service = update(service, image("web:3"));
    assertThat(LastGoodVersion.unlessPrevious(service, control.store.view().get(Table.RESOURCE, service.getId()))).contains(1L);
  }

  @ParameterizedTest
  @CsvSource({"UPDATING, web:1", "PAUSED, web:1", "COMPLETED, web:2", "ROLLBACK_STARTED, web:2", "ROLLBACK_COMPLETED, web:2"})
  void rollbackAfterARepeatedDeployLeavesOnlyAnUnprovenVersion(UpdateState state, String expected) {
    Service service = update(control.create(image("web:1")), image("web:2"));
    control.store.commit(service.toBuilder().setUpdateStatus(UpdateStatus.newBuilder().setState(state)).build());

    Service back = rollBack(update(control.store.get(Table.SERVICE, service.getId()), image("web:2")));

    assertThat(back.getSpec().getTask().getContainer().getImage()).isEqualTo(expected);
  }

  @Test
  void rollbacksIgnoreTheStartOrder() {
    ServiceSpec.Builder first = image("web:1");
    first.getAnnotationsBuilder().putLabels(StartOrder.LABEL, "migration:service_completed_successfully");
    ServiceSpec.Builder second = image("web:2").setAnnotations(first.getAnnotations());

    Service service = rollBackTo(update(control.create(first), second), 1);
    assertThat(service.getWaitsForOthers()).isFalse();

    service = update(service, second);
    assertThat(service.getWaitsForOthers()).isTrue();
    assertThat(rollBack(service).getWaitsForOthers()).isFalse();
  }

  private Service rollBack(Service service) {
    return control.call(stub -> stub.updateService(
        request(service, service.getSpec().toBuilder()).setRollback(Rollback.PREVIOUS).build())).getService();
  }

  private void secret(String id) {
    Secret.Builder secret = Secret.newBuilder().setId(id);
    secret.getSpecBuilder().getAnnotationsBuilder().setName("password");
    control.store.commit(secret.build());
  }

  private Service rollBackTo(Service service, long version) {
    return control.call(stub -> stub.updateService(
        request(service, service.getSpec().toBuilder()).setRollbackTo(version).build())).getService();
  }

  private Service update(Service service, ServiceSpec.Builder spec) {
    return control.call(stub -> stub.updateService(request(service, spec).build())).getService();
  }

  private static UpdateServiceRequest.Builder request(Service stored, ServiceSpec.Builder spec) {
    return UpdateServiceRequest.newBuilder().setServiceId(stored.getId())
        .setServiceVersion(stored.getMeta().getVersion()).setSpec(spec);
  }

  private List<String> versions(Service service) {
    return ServiceHistory.of(service, control.store.view().get(Table.RESOURCE, service.getId())).stream()
        .map(version -> version.getNumber() + " " + version.getSpec().getTask().getContainer().getImage()).toList();
  }

  private static ServiceSpec.Builder image(String image) {
    ServiceSpec.Builder spec = ControlFixture.spec("web");
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    return spec;
  }
}
