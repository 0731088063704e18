package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.swarmd.api.Annotations;
import io.swarmd.api.CreateExtensionRequest;
import io.swarmd.api.CreateResourceRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Extension;
import io.swarmd.api.GetSecretRequest;
import io.swarmd.api.RemoveExtensionRequest;
import io.swarmd.api.RemoveResourceRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateResourceRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.model.data.Home;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.store.Table;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the generic calls may do to internal records (docs/internals/store.md, "Internal records"). */
class InternalRecordCallsTest {

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  @Test
  void volumeHomeIsNeitherRemovedNorChanged() {
    Home home = Home.undecided("db").on("w1", "w1");
    control.store.commit(Home.EXTENSION, home.resource(Optional.empty()));
    Resource before = stored(home.id());

    assertThatThrownBy(() -> remove(home.id())).hasMessageContainingAll("FAILED_PRECONDITION", "'swarmctl volume forget'");
    assertThatThrownBy(() -> relabel(Home.undecided("db").resource(Optional.empty())))
        .hasMessageContaining("'swarmctl volume home'");
    assertThat(stored(home.id())).isEqualTo(before);
  }

  @Test
  void releaseRecordIsNotRemoved() {
    control.store.commit(Extension.newBuilder().setId("swarmd.release")
        .setAnnotations(Annotations.newBuilder().putLabels("release", "3")).build());

    assertThatThrownBy(() -> control.call(stub -> stub.removeExtension(
        RemoveExtensionRequest.newBuilder().setExtensionId("swarmd.release").build())))
        .hasMessageStartingWith("FAILED_PRECONDITION: swarmd.release is ");
  }

  @Test
  void namesOfRecordsAreReservedButSimilarOnesAreNot() {
    createExtension("swarmd.volume-homes");

    assertThatThrownBy(() -> createExtension("Swarmd.Volume-Home")).hasMessageStartingWith("FAILED_PRECONDITION");
    assertThatThrownBy(() -> control.call(stub -> stub.createResource(CreateResourceRequest.newBuilder()
        .setKind("swarmd.volume-homes").setAnnotations(Annotations.newBuilder().setName(Home.id("db"))).build())))
        .hasMessageStartingWith("FAILED_PRECONDITION");
  }

  @Test
  void unreadableHistoryStopsNoUpdateAndStaysUntilItIsRemoved() {
    String id = control.call(stub -> stub.createService(
        CreateServiceRequest.newBuilder().setSpec(ControlFixture.spec("web")).build())).getService().getId();
    updateService(id, "web:2", 0);
    control.store.commit(stored(id).toBuilder().setPayload(Any.getDefaultInstance()).build());
    Resource damaged = stored(id);

    updateService(id, "web:3", 0);
    assertThat(stored(id)).isEqualTo(damaged);
    assertThatThrownBy(() -> updateService(id, "web:3", 1))
        .hasMessageContainingAll("FAILED_PRECONDITION", id, "cannot be parsed");

    remove(id);
    updateService(id, "web:3", 1);
  }

  @Test
  void unreadableSecretIsAnErrorAndCanBeRemoved() {
    String id = ProxySecrets.SETTINGS;
    Secret.Builder damaged = InternalSecrets.with(id, DoorSettings.getDefaultInstance(), Optional.empty()).toBuilder();
    damaged.getSpecBuilder().setData(ByteString.copyFromUtf8("?"));
    control.store.commit(damaged.build());

    assertThatThrownBy(() -> ProxySecrets.settings(Optional.of(damaged.build()))).hasMessageContaining(id);
    // Clients look a secret up before they remove it.
    control.call(stub -> stub.getSecret(GetSecretRequest.newBuilder().setSecretId(id).build()));
    control.call(stub -> stub.removeSecret(RemoveSecretRequest.newBuilder().setSecretId(id).build()));
    assertThat(control.store.view().get(Table.SECRET, id)).isEmpty();
  }

  private void updateService(String id, String image, long rollbackTo) {
    Service service = control.store.get(Table.SERVICE, id);
    ServiceSpec.Builder spec = service.getSpec().toBuilder();
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    control.call(stub -> stub.updateService(UpdateServiceRequest.newBuilder().setServiceId(id)
        .setServiceVersion(service.getMeta().getVersion()).setSpec(spec).setRollbackTo(rollbackTo).build()));
  }

  private void createExtension(String name) {
    control.call(stub -> stub.createExtension(
        CreateExtensionRequest.newBuilder().setAnnotations(Annotations.newBuilder().setName(name)).build()));
  }

  private Resource stored(String id) {
    return control.store.get(Table.RESOURCE, id);
  }

  private void relabel(Resource next) {
    control.call(stub -> stub.updateResource(UpdateResourceRequest.newBuilder().setResourceId(next.getId())
        .setResourceVersion(stored(next.getId()).getMeta().getVersion()).setAnnotations(next.getAnnotations()).build()));
  }

  private void remove(String id) {
    control.call(stub -> stub.removeResource(RemoveResourceRequest.newBuilder().setResourceId(id).build()));
  }
}
