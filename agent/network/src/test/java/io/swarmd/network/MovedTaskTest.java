package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A task whose addresses move to another node. */
@Tag("longer")
class MovedTaskTest extends OverlayMachines {

  @Test
  @Tag("data-plane-2")
  void reachableAfterOneUpdateWithoutStaleEntries() throws IOException {
    kernels.put(3, machines.plugIn(3));
    nodes.put(3, machines.start(3, kernels.get(3), recorder));
    NetworkNamespace client = run(1, 5);
    run(2, 6);
    update(5, 6);
    awaitResponse(client, "10.0.7.6", "6");

    nodes.get(2).release("task6");
    run(3, 6);
    update(5, 6);

    awaitResponse(client, "10.0.7.6", "6");
    awaitResponse(client, "fd00:7::6", "6");
    IpAddress ipv4 = IpAddress.parse("10.0.7.6").orElseThrow();
    IpAddress ipv6 = IpAddress.parse("fd00:7::6").orElseThrow();
    MacAddress mac = MacAddress.of(ipv4);
    String overlay = new KernelNames(machines.id(1)).overlay("net7");
    try (NetworkNamespace network = kernels.get(1).create(overlay)) {
      assertThat(network.read().stream().filter(object -> switch (object) {
        case Neighbour neighbour -> neighbour.link().equals("vx0");
        case Forwarding forwarding -> forwarding.link().equals("vx0");
        default -> false;
      })).containsExactlyInAnyOrderElementsOf(Stream.of(new Neighbour("vx0", ipv4, mac), new Neighbour("vx0", ipv6, mac),
          new Forwarding("vx0", mac, Machines.address(3))).toList());
    }
  }
}
