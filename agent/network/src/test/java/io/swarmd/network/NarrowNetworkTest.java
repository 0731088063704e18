package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Machines whose network has a small MTU, as is common in VPNs. */
@Tag("longer")
class NarrowNetworkTest extends OverlayMachines {

  private static final int SMALL_MTU = 1280;
  /** The payload of a packet of that size, without the IPv6 and UDP headers. */
  private static final int DATA = SMALL_MTU - 48;

  @Test
  void ipv6WorksWithSmallMtu() throws IOException {
    nodes.keySet().forEach(number -> {
      nodes.get(number).close();
      kernels.get(number).own().change(List.of(), List.of(new Link("eth0", SMALL_MTU, Optional.empty(), Optional.empty())));
      nodes.put(number, machines.start(number, kernels.get(number), recorder));
    });
    NetworkNamespace one = run(1, 5);
    NetworkNamespace other = run(2, 6);
    update(5, 6);
    awaitResponse(one, "fd00:7::6", "6");

    InetSocketAddress place = new InetSocketAddress("fd00:7::6", 7000);
    try (DatagramChannel server = other.datagram(place); DatagramChannel client = one.datagram(new InetSocketAddress("::", 0))) {
      client.send(ByteBuffer.allocate(DATA), place);
      ByteBuffer received = ByteBuffer.allocate(2 * DATA);
      server.receive(received);
      assertThat(received.position()).isEqualTo(DATA);
    }
  }
}
