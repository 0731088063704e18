package io.swarmd.controlapi.service;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Network;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.store.StoreView;
import io.swarmd.store.state.StoreState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressUseTest {

  private static ServiceSpec spec(String addresses) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("dns").putLabels(FixedAddresses.LABEL, addresses);
    spec.getTaskBuilder().addNetworksBuilder().setTarget("n");
    return spec.build();
  }

  private static StoreView store() {
    Network.Builder network = Network.newBuilder().setId("n");
    network.getSpecBuilder().getIpamBuilder().addConfigsBuilder().setSubnet("10.5.0.0/24");
    Service.Builder service = Service.newBuilder().setId("dns").setSpec(spec("10.5.0.53"));
    service.getEndpointBuilder().addVirtualIpsBuilder().setAddr("10.5.0.2/24");
    return StoreState.load(1, List.of(network.build(), service.build()));
  }

  @ParameterizedTest
  @CsvSource({"10.6.0.9, is in no subnet", "10.5.0.1, is taken", "10.5.0.255, is taken", "10.5.0.2, is taken",
      "10.5.0.53, is taken", "'10.5.0.8,10.5.0.9', is not the only one"})
  void rejectsAddressesThatNoTaskWouldGet(String addresses, String why) {
    assertThatThrownBy(() -> AddressUse.check(store(), spec(addresses), "other")).hasMessageContaining(why);
  }

  @Test
  void serviceKeepsItsOwnAddress() {
    assertThatCode(() -> AddressUse.check(store(), spec("10.5.0.53"), "dns")).doesNotThrowAnyException();
  }
}
