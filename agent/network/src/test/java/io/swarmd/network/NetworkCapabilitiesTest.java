package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NodeDescription;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.network.overlay.Families;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NetworkCapabilitiesTest {

  private static Map<String, String> labels(boolean ipv6) {
    return new NetworkCapabilities(Optional.of("192.0.2.5"), "", "", new Families(ipv6))
        .addTo(NodeDescription.getDefaultInstance()).getEngine().getLabelsMap();
  }

  @Test
  void reportsIpv6OnlyWhenMissing() {
    assertThat(labels(true)).containsEntry(NetworkLabels.CARRIES, "overlay").doesNotContainKey(NetworkLabels.IPV6);
    assertThat(labels(false)).containsEntry(NetworkLabels.CARRIES, "overlay").containsEntry(NetworkLabels.IPV6, "none");
  }
}
