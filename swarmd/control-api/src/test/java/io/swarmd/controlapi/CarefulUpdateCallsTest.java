package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.store.Table;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What requests do to a service with a canary. */
class CarefulUpdateCallsTest {

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  private static ServiceSpec.Builder web() {
    ServiceSpec.Builder spec = ControlFixture.spec("web");
    spec.getAnnotationsBuilder().putLabels(RolloutPolicy.CANARY, "1");
    spec.getTaskBuilder().getContainerBuilder().setImage("web:1");
    return spec;
  }

  private Service updated(Service stored, Consumer<UpdateServiceRequest.Builder> change) {
    UpdateServiceRequest.Builder request = UpdateServiceRequest.newBuilder().setServiceId(stored.getId())
        .setServiceVersion(stored.getMeta().getVersion()).setSpec(stored.getSpec());
    change.accept(request);
    return control.call(stub -> stub.updateService(request.build())).getService();
  }

  private Service deployed(Service stored, String image) {
    return updated(stored, request -> request.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(image));
  }

  private Service promoted(Service stored) {
    return updated(stored, request -> request.getSpecBuilder().getAnnotationsBuilder().putLabels(RolloutPolicy.PROMOTE, "true"));
  }

  private static String promotedImage(Service service) {
    assertThat(service.getRollout().hasTrial()).isTrue();
    return service.getPreviousSpec().getTask().getContainer().getImage();
  }

  @Test
  void rejectsInvalidLabel() {
    ServiceSpec.Builder wrong = web();
    wrong.getAnnotationsBuilder().putLabels(RolloutPolicy.ON_FAILURE, "stop");

    control.refused(Code.INVALID_ARGUMENT, "label swarmd.canary.on-failure: 'stop' is neither rollback nor pause",
        stub -> stub.createService(CreateServiceRequest.newBuilder().setSpec(wrong).build()));
  }

  @Test
  void aPromotionWithNothingToPromoteDoesNotPromoteTheNextVersion() {
    ServiceSpec.Builder spec = web();
    spec.getAnnotationsBuilder().putLabels(RolloutPolicy.PROMOTE, "true");

    assertThat(promotedImage(deployed(promoted(control.create(spec)), "web:2"))).isEqualTo("web:1");
  }

  @Test
  void aVersionOfTheHistoryIsTriedLikeANewOne() {
    Service third = promoted(deployed(deployed(control.create(web()), "web:2"), "web:3"));

    assertThat(promotedImage(updated(third, request -> request.setRollbackTo(2)))).isEqualTo("web:3");
  }

  @Test
  void aVersionWhoseUpdateFailedIsNotGivenToTheOtherSlots() {
    Service.Builder paused = promoted(deployed(control.create(web()), "web:2")).toBuilder();
    paused.getUpdateStatusBuilder().setState(UpdateState.PAUSED);
    control.store.update(tx -> tx.update(Table.SERVICE, paused.build()));

    assertThat(promotedImage(deployed(control.store.get(Table.SERVICE, paused.getId()), "web:3"))).isEqualTo("web:1");
  }

  @Test
  void retriesOfAFailedUpdateKeepTheRollbackTargetAlsoWithoutCanaries() {
    ServiceSpec.Builder plain = web();
    plain.getAnnotationsBuilder().clearLabels();
    Service.Builder paused = deployed(control.create(plain), "web:2").toBuilder();
    paused.getUpdateStatusBuilder().setState(UpdateState.PAUSED);
    control.store.update(tx -> tx.update(Table.SERVICE, paused.build()));

    Service retried = deployed(deployed(control.store.get(Table.SERVICE, paused.getId()), "web:2"), "web:2");
    assertThat(retried.hasUpdateStatus()).isFalse();
    assertThat(updated(retried, request -> request.setRollback(UpdateServiceRequest.Rollback.PREVIOUS)).getSpec())
        .isEqualTo(plain.build());
  }

  @Test
  void aSecretOfThePromotedVersionStays() {
    Secret.Builder secret = Secret.newBuilder().setId("key");
    secret.getSpecBuilder().getAnnotationsBuilder().setName("key");
    control.store.commit(secret.build());
    ServiceSpec.Builder spec = web();
    spec.getTaskBuilder().getContainerBuilder().addSecretsBuilder().setSecretId("key").setSecretName("key")
        .getFileBuilder().setName("key");
    RemoveSecretRequest removal = RemoveSecretRequest.newBuilder().setSecretId("key").build();

    Service tried =
        updated(control.create(spec), request -> request.getSpecBuilder().getTaskBuilder().getContainerBuilder().clearSecrets());
    control.refused(Code.INVALID_ARGUMENT, "secret 'key' is in use by the following service: web",
        stub -> stub.removeSecret(removal));

    promoted(tried);
    control.call(stub -> stub.removeSecret(removal));
    assertThat(control.store.view().all(Table.SECRET)).isEmpty();
  }
}
