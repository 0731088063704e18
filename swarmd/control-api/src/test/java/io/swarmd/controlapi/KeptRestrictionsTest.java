package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.BoolValue;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.model.port.HostAddresses;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an update from {@code docker stack deploy} keeps, although its spec lacks it. */
class KeptRestrictionsTest {

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  private static ServiceSpec.Builder published() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("db");
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage("postgres");
    spec.getEndpointBuilder().addPortsBuilder().setPublishedPort(5432).setTargetPort(5432)
        .setPublishMode(PortConfig.PublishMode.HOST);
    return spec;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void loopbackAddressStaysUnlessTheClientHasEditedTheStoredSpec(boolean isFromFile) {
    ServiceSpec.Builder restricted = published();
    restricted.getAnnotationsBuilder().putLabels(HostAddresses.LABEL, "127.0.0.1");
    Service stored = control.create(restricted);

    UpdateServiceRequest update = UpdateServiceRequest.newBuilder().setServiceId(stored.getId())
        .setServiceVersion(stored.getMeta().getVersion()).setSpec(published()).setKeepGeneratedMounts(BoolValue.of(isFromFile))
        .build();
    Service updated = control.call(stub -> stub.updateService(update)).getService();

    assertThat(updated.getSpec().getAnnotations().containsLabels(HostAddresses.LABEL)).isEqualTo(isFromFile);
  }

  @ParameterizedTest
  @CsvSource({"6432, 5432, 127.0.0.1:6432:5432", "5432, 6432, 127.0.0.1:5432:6432", "443, 443, ''"})
  void loopbackAddressFollowsAPortThatKeepsOneOfItsNumbers(int published, int target, String label) {
    ServiceSpec.Builder spec = published();
    spec.getEndpointBuilder().addPortsBuilder().setPublishedPort(15432).setTargetPort(5432)
        .setPublishMode(PortConfig.PublishMode.HOST);
    ServiceSpec.Builder restricted = spec.clone();
    restricted.getAnnotationsBuilder().putLabels(HostAddresses.LABEL, "127.0.0.1:5432:5432");
    Service stored = control.create(restricted);
    spec.getEndpointBuilder().getPortsBuilder(0).setPublishedPort(published).setTargetPort(target);
    UpdateServiceRequest update = UpdateServiceRequest.newBuilder().setServiceId(stored.getId())
        .setServiceVersion(stored.getMeta().getVersion()).setSpec(spec).setKeepGeneratedMounts(BoolValue.of(true)).build();

    Service updated = control.call(stub -> stub.updateService(update)).getService();

    assertThat(updated.getSpec().getAnnotations().getLabelsOrDefault(HostAddresses.LABEL, "")).isEqualTo(label);
  }
}
