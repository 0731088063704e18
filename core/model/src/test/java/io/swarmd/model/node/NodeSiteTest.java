package io.swarmd.model.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeSiteTest {

  @ParameterizedTest
  @CsvSource({
      "203.0.113.7, 192.168.1.5, '', 203.0.113.7",
      "192.168.1.5, 192.168.1.5, '', ''",
      "127.0.0.1, 192.168.1.5, '', ''",
      "2001:DB8::7, 2001:db8:0::7, '', ''",
      "203.0.113.7, '', 10.0.0.5, 203.0.113.7",
      "203.0.113.7, '', 203.0.113.7, ''",
      "10.0.0.5, '', 10.0.0.5, ''",
      "'', 10.0.0.5, '', ''"})
  void isTheRouterBetweenNodeAndManagers(String seen, String own, String forTraffic, String site) {
    Node.Builder node = Node.newBuilder();
    node.getStatusBuilder().setAddr(seen);
    if (!own.isEmpty()) {
      node.getDescriptionBuilder().getTunnelBuilder().addOwnAddresses(own);
    }
    node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkLabels.ADDRESS, forTraffic);
    assertThat(NodeSite.of(node.build())).isEqualTo(site);
  }

  @ParameterizedTest
  @CsvSource({"198.51.100.2, true", "172.32.0.1, true", "2002:c058:6302::1, true", "172.31.0.1, false", "100.100.1.1, false",
      "127.0.0.1, false", "fd00::1, false", "192.168.100.2, false", "2001:db8::2, true", "'', false"})
  void everyAddressThatIsNotPrivateIsPublic(String address, boolean isPublic) {
    assertThat(NodeSite.isPublic(address)).isEqualTo(isPublic);
  }
}
