package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.store.Table;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameserversTest {

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  private static ServiceSpec.Builder spec(String... servers) {
    ServiceSpec.Builder spec = ControlFixture.spec("web");
    spec.getTaskBuilder().getContainerBuilder().getDnsConfigBuilder().addAllNameservers(List.of(servers));
    return spec;
  }

  private ServiceSpec update(String id, UpdateServiceRequest.Builder request) {
    request.setServiceId(id).setServiceVersion(control.store.get(Table.SERVICE, id).getMeta().getVersion());
    return control.call(stub -> stub.updateService(request.build())).getService().getSpec();
  }

  private static UpdateServiceRequest.Builder to(String... servers) {
    return UpdateServiceRequest.newBuilder().setSpec(spec(servers));
  }

  @ParameterizedTest
  @ValueSource(strings = {"pihole", "192.0.2.1:53", "192.0.2.1%eth0", "[::1]", "fe80::1%", "00001::", "::ffff:01.2.3.4", ""})
  void onlyAddressesAreAccepted(String server) {
    String error = "DNS server \"" + server + "\" must be an IP address";
    assertThatThrownBy(() -> control.create(spec(server))).hasMessageContaining(error);
    String id = control.create(spec("192.0.2.1", "2001:0db8::1", "fe80::1%eth0")).getId();
    assertThatThrownBy(() -> update(id, to(server))).hasMessageContaining(error);
  }

  @Test
  void aStoredValueBlocksNoUpdateRollbackOrOneOffCommand() {
    Service old = control.create(spec()).toBuilder().setSpec(spec("pihole")).build();
    control.store.commit(old);
    ServiceSpec.Builder oneOff = spec("pihole");
    oneOff.getAnnotationsBuilder().setName("web-run").putLabels(OneOff.LABEL, "web");
    oneOff.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
    control.create(oneOff);

    ServiceSpec kept = update(old.getId(), to("pihole", "192.0.2.1"));
    update(old.getId(), to("192.0.2.1"));
    assertThat(update(old.getId(), to("pihole").setRollback(UpdateServiceRequest.Rollback.PREVIOUS))).isEqualTo(kept);
    update(old.getId(), to());
    assertThat(update(old.getId(), to().setRollbackTo(1))).isEqualTo(old.getSpec());
  }
}
