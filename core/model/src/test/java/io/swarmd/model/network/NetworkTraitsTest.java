package io.swarmd.model.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.model.address.Subnet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkTraitsTest {

  @ParameterizedTest
  @CsvSource({"'','',true", "overlay,'',true", "'',overlay,true", "bridge,'',false", "'',weave,false",
      "overlay,weave,false"})
  void aNetworkThatNamesNoOtherDriverIsAnOverlay(String asked, String allocated, boolean overlay) {
    Network.Builder network = Network.newBuilder();
    network.getSpecBuilder().getDriverConfigBuilder().setName(asked);
    network.getDriverStateBuilder().setName(allocated);
    assertThat(NetworkTraits.overlay(network.build())).isEqualTo(overlay);
  }

  @ParameterizedTest
  @CsvSource({"'encrypted','',true", "'encrypted',false,true", "'com.docker.network.driver.mtu',1400,false"})
  void optionAloneEnablesEncryption(String option, String value, boolean encrypted) {
    Network.Builder asked = Network.newBuilder();
    asked.getSpecBuilder().getDriverConfigBuilder().putOptions(option, value);
    assertThat(NetworkTraits.encrypted(asked.build())).isEqualTo(encrypted);
    Network.Builder allocated = Network.newBuilder();
    allocated.getDriverStateBuilder().putOptions(option, value);
    assertThat(NetworkTraits.encrypted(allocated.build())).isEqualTo(encrypted);
  }

  @ParameterizedTest
  @CsvSource({"wireguard,true,''", "esp,true,''",
      "tls,true,'driver option swarmd.encryption: must be wireguard or esp, not tls'",
      "esp,false,'driver option swarmd.encryption: add the option encrypted, as the network is not encrypted without it'"})
  void usersMayChooseOneOfTwoKindsOfEncryption(String choice, boolean encrypted, String refusal) {
    NetworkSpec.Builder spec = NetworkSpec.newBuilder();
    assertThat(NetworkTraits.invalidEncryption(spec.build())).isEmpty();
    spec.getDriverConfigBuilder().putOptions("swarmd.encryption", choice);
    if (encrypted) {
      spec.getDriverConfigBuilder().putOptions("encrypted", "");
    }
    assertThat(NetworkTraits.invalidEncryption(spec.build()).orElse("")).isEqualTo(refusal);
  }

  @Test
  void otherSubnetsAreThoseOfTheSameFamilyWithoutAnOwnAddress() {
    Network.Builder network = Network.newBuilder();
    for (String subnet : List.of("10.9.0.0/24", "10.10.0.0/24", "fd00::/64")) {
      network.getIpamBuilder().addConfigsBuilder().setSubnet(subnet);
    }
    assertThat(NetworkTraits.otherSubnets(network.build(), List.of("10.9.0.7/24")))
        .containsExactly(Subnet.parse("10.10.0.0/24").orElseThrow());
  }

  @Test
  void theIngressNetworkOfOldClustersIsKnownByItsLabel() {
    Network.Builder network = Network.newBuilder();
    assertThat(NetworkTraits.ingress(network.build())).isFalse();
    network.getSpecBuilder().getAnnotationsBuilder().setName("ingress");
    assertThat(NetworkTraits.ingress(network.build())).as("a user's, by chance of that name").isFalse();
    network.getSpecBuilder().getAnnotationsBuilder().putLabels("com.docker.swarm.internal", "true");
    assertThat(NetworkTraits.ingress(network.build())).isTrue();
    assertThat(NetworkTraits.ingress(Network.newBuilder()
        .setSpec(NetworkSpec.newBuilder().setIngress(true)).build())).isTrue();
  }
}
