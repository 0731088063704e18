package io.swarmd.network.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Network;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.Cluster;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OverlaySettingsTest {

  private static final String MTU = "com.docker.network.driver.mtu";

  private static IpAddress address(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  private static Network with(String option, String value) {
    Network.Builder network = Cluster.network(7).toBuilder();
    network.getDriverStateBuilder().putOptions(option, value);
    return network.build();
  }

  @Test
  void multiSubnetNetworkHasOneVxlanIdAndGatewayPerSubnet() {
    OverlaySettings settings = OverlaySettings.of(Cluster.network(7), 0);

    assertThat(settings.vxlanId()).isEqualTo(4007);
    assertThat(settings.port()).isEmpty();
    assertThat(settings.gateways()).containsExactly(
        new LinkAddress("br0", address("10.0.7.1"), 24), new LinkAddress("br0", address("fd00:7::1"), 64));
  }

  @Test
  void enginesUseVxlanIdPerIpv4Subnet() {
    Network.Builder network = Cluster.network(7).toBuilder();
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.1.0.0/16").setGateway("10.1.0.1");

    assertThat(OverlaySettings.of(network.build(), 0).extraSegments())
        .containsExactly(new Segment("vx1", 5007, Subnet.parse("10.1.0.0/16").orElseThrow()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x", "16777216", "-1"})
  void rejectsNetworkWithoutVxlanId(String ids) {
    assertThatThrownBy(() -> OverlaySettings.of(with("com.docker.network.driver.overlay.vxlanid_list", ids), 4789))
        .hasMessage("network net7 has no VXLAN number: its option com.docker.network.driver.overlay.vxlanid_list is \""
            + ids + "\"");
  }

  @ParameterizedTest
  @CsvSource({"192.0.2.1, 1450", "2001:db8::1, 1430"})
  void mtuAllowsForEncapsulation(String underlay, int mtu) {
    LinkAddress held = new LinkAddress("eth0", address(underlay), 24);
    Optional<Underlay> found = Underlay.of(held.address(),
        List.of(held, new Link("eth0", 1500, Optional.empty(), Optional.empty())));

    assertThat(OverlaySettings.of(Cluster.network(7), 0).mtuOver(found.orElseThrow())).isEqualTo(mtu);
    assertThat(OverlaySettings.of(with(MTU, "1460"), 0).mtuOver(found.orElseThrow())).isEqualTo(mtu - 40);
  }

  @Test
  void anAddressThatNoInterfaceHasIsNoUnderlay() {
    assertThat(Underlay.of(address("192.0.2.9"), List.of())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"big", "10", "70000", "99999999999"})
  void rejectsInvalidMtu(String mtu) {
    assertThatThrownBy(() -> OverlaySettings.of(with(MTU, mtu), 0)).hasMessage("network net7: its option " + MTU
        + " is \"" + mtu + "\", which is not a number from 576 to 65535");
  }
}
