package io.swarmd.model.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Network;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EngineCopyTest {

  @Test
  void copyDescribesItsNetwork() {
    Network.Builder network = Network.newBuilder().setId("n1");
    network.getSpecBuilder().setAttachable(true).getAnnotationsBuilder().setName("front").putLabels("of", "shop");
    network.getDriverStateBuilder().setName("overlay");
    network.getIpamBuilder().getDriverBuilder().setName("default");
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.0.1.0/24").setGateway("10.0.1.1");
    network.getIpamBuilder().addConfigsBuilder().setSubnet("fd00::/64").setGateway("fd00::1");
    assertThat(EngineCopy.network("front", EngineCopy.options(network.build()))).isEqualTo(network.build());
  }

  @Test
  void anOlderCopyKnowsTheIdAlone() {
    Network network = EngineCopy.network("front", Map.of(EngineCopy.NETWORK, "n1"));
    assertThat(network.getId()).isEqualTo("n1");
    assertThat(network.getIpam().getConfigsList()).isEmpty();
    assertThat(network.getSpec().getAttachable()).isFalse();
  }
}
