package io.swarmd.dockerapi.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Network;
import org.junit.jupiter.api.Test;

class NetworkShapesTest {

  @Test
  void ipamOptionsAreShownAsDockerShowsThem() {
    Network.Builder network = Network.newBuilder();
    assertThat(NetworkShapes.NETWORK.toJson(network.build()).at("/IPAM/Options").isNull()).isTrue();

    network.getIpamBuilder().getDriverBuilder().putOptions("zone", "a");
    assertThat(NetworkShapes.NETWORK.toJson(network.build()).at("/IPAM/Options"))
        .hasToString("{\"com.docker.network.ipam.serial\":\"true\",\"zone\":\"a\"}");
  }
}
