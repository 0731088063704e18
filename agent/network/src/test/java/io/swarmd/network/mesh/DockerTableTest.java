package io.swarmd.network.mesh;

import static io.swarmd.network.mesh.Samples.networks;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes whose Docker Engine uses nftables. The rules in this test are like Docker's own. */
@Tag("longer")
class DockerTableTest extends MeshMachines {

  private static void startEngine(NetworkNamespace machine) {
    for (Family family : Family.values()) {
      machine.filter("""
          table %1$s docker-bridges
          delete table %1$s docker-bridges
          table %1$s docker-bridges {
            map jumps { type ifname : verdict; elements = { "swarmd-gw" : jump unpublished }; }
            chain unpublished { ct state established,related accept; drop; }
            chain filter-FORWARD { type filter hook forward priority 0; policy drop; oifname vmap @jumps; }
          }
          """.formatted(family.table()));
    }
  }

  @Test
  void publishedPortsWorkAcrossEngineRestart() throws IOException {
    Machine entry = node(1);
    Machine target = node(2);
    startEngine(entry.kernel().own());
    startEngine(target.kernel().own());
    start(target, "t1", PublishMode.INGRESS, 8080);
    entry.apply(networks(2, Map.of(2, 1)));
    target.apply(networks(2, Map.of(2, 1)));

    for (String address : new String[] {"192.0.2.1", "192.0.2.2", "2001:db8::1", "2001:db8::2"}) {
      assertThat(call(client, address, 8080)).startsWith("t1 ");
    }

    startEngine(target.kernel().own());
    target.mesh().repair().join();
    target.mesh().repair().join();
    assertThat(call(client, "192.0.2.2", 8080)).startsWith("t1 ");
    assertThat(target.kernel().own().listTable("ip", "docker-bridges").split("\"jump\": *\\{\"target\": *\"swarmd\"", -1))
        .as("asked once").hasSize(2);
  }
}
