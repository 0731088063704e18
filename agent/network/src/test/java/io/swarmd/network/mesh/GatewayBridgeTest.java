package io.swarmd.network.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.network.LocalTask;
import io.swarmd.network.OutsideLink;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.MacAddress;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bridge between tasks and the node. Its MAC address must not change: tasks cache it, and would lose answers. */
@Tag("longer")
class GatewayBridgeTest extends MeshMachines {

  private static Optional<MacAddress> address(Machine machine) {
    return machine.kernel().own().links().stream().filter(link -> link.name().equals(GatewayBridge.LINK)).findFirst()
        .flatMap(Link::mac);
  }

  @Test
  void replacesLinkToFormerHostNamespace() throws IOException {
    Machine former = node(1);
    LocalTask task = start(former, "t1", PublishMode.INGRESS, 8080);
    Machine now = node(2);

    OutsideLink link = now.gateway().attach(lan.task("t1"), task.task());
    now.tasks().add(new LocalTask(task.task(), link, true));
    now.apply(Samples.networks(2, Map.of(2, 1)));

    assertThat(call(client, "192.0.2.2", 8080)).startsWith("t1 ");
  }

  @Test
  void aReusedAddressAnswersAtOnce() throws IOException {
    Machine machine = node(1);
    // Without any port, the bridge would lose its carrier and its cached neighbours.
    start(machine, "other", PublishMode.INGRESS, 9000);
    LocalTask first = start(machine, "first", PublishMode.INGRESS, 8080);
    machine.apply(Samples.networks(1, Map.of(1, 1)));
    assertThat(call(client, "192.0.2.1", 8080)).startsWith("first ");
    lan.task("first").change(List.of(new Link(GatewayBridge.INSIDE, 0, Optional.empty(), Optional.empty())), List.of());

    assertThat(machine.gateway().attach(lan.task("first"), first.task())).isEqualTo(first.outside());
    assertThat(call(client, "192.0.2.1", 8080)).startsWith("first ");
  }

  @Test
  void macAddressIsStable() throws IOException {
    Machine machine = node(1);
    start(machine, "first", PublishMode.INGRESS, 8080);
    Optional<MacAddress> before = address(machine);
    assertThat(before).isPresent();

    // By default, the kernel uses the lowest MAC address of all ports. With this many ports, it would become a lower one.
    for (int number = 0; number < 12; number++) {
      start(machine, "t" + number, PublishMode.INGRESS, 9000 + number);
      assertThat(address(machine)).isEqualTo(before);
    }
    lan.end("first");
    assertThat(address(machine)).isEqualTo(before);
  }
}
