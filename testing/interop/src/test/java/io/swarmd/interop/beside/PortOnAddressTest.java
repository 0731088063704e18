package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.stack.Shop;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Ports that a compose file publishes on a single address of the nodes, deployed with {@code docker stack deploy}. */
@Timeout(600)
@ExtendWith(SharedShop.class)
@ResourceLock(SharedShop.LOCK)
@Tag("on-change")
class PortOnAddressTest {

  private final MachineSwarm machines;

  PortOnAddressTest(Shop shop) {
    this.machines = shop.machines();
  }

  private static String application(String address) {
    return """
        version: "3.8"
        services:
          every:
            image: %1$s
            command: [python3, -m, http.server, "7000"]
            ports: ["127.0.0.1:8016:7000"]
            deploy: {labels: {swarmd.host-ip: "%2$s"}}
          own:
            image: %1$s
            command: [python3, -m, http.server, "7000"]
            ports: [{mode: host, target: 7000, published: 8017}]
            deploy: {mode: global, labels: {swarmd.host-ip: "%2$s"}}
        """.formatted(PythonImage.NAME, address);
  }

  private void deploy(String address) throws IOException {
    Path file = Files.writeString(machines.directory().resolve("admin.yml"), application(address));
    machines.running().docker("stack", "deploy", "--resolve-image", "never", "-c", file.toString(), "admin").orFail();
  }

  private static boolean responds(Machine from, String address) {
    return Shop.get(from, address).text().contains("Directory listing");
  }

  @Test
  @Tag("compose-files-18")
  void aPortIsClosedToOtherMachinesUntilTheLabelOpensIt() throws IOException {
    deploy("127.0.0.1");
    for (int port : new int[] {8016, 8017}) {
      for (Swarmd node : machines.nodes()) {
        await(port + " answers on " + node.machine().name()).atMost(Swarm.PATIENCE)
            .until(() -> responds(node.machine(), "127.0.0.1:" + port));
        String address = machines.ipv4(node.machine()) + ":" + port;
        assertThat(Shop.get(machines.client(), address).text()).as(address).contains("Connection refused");
      }
    }

    deploy("0.0.0.0");
    for (int port : new int[] {8016, 8017}) {
      for (Swarmd node : machines.nodes()) {
        await(port + " is open on " + node.machine().name()).atMost(Swarm.PATIENCE)
            .until(() -> responds(machines.client(), machines.ipv4(node.machine()) + ":" + port));
      }
    }
    machines.running().docker("stack", "rm", "admin").orFail();
  }
}
