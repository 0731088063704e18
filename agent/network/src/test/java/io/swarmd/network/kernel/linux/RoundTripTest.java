package io.swarmd.network.kernel.linux;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.PolicyRule;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.kernel.Vxlan;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that exactly the objects that were put are read back. */
@Tag("longer")
class RoundTripTest {

  private static final MacAddress MAC = MacAddress.parse("02:42:0a:00:01:07");
  private static final IpAddress NODE = ip("192.0.2.7");

  @RegisterExtension
  private final Namespaces namespaces = new Namespaces();
  private NetworkNamespace node;
  private NetworkNamespace network;

  @BeforeEach
  void createInterfaces() {
    node = namespaces.create("node");
    network = namespaces.create("network");
    network.addBridge("br0");
    node.addVxlan(new Vxlan("vx0", 4097, 4789, ip("192.0.2.1"), 1450), network);
    network.addVeth("veth0", node, "eth0", 1450);
  }

  private static IpAddress ip(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  private static Subnet subnet(String text) {
    return Subnet.parse(text).orElseThrow();
  }

  private static Link port(String name) {
    return new Link(name, 1450, Optional.of(MacAddress.of(ip("10.0.1.1"))), Optional.of("br0"));
  }

  private static Link bridge() {
    return new Link("br0", 1450, Optional.of(MacAddress.of(ip("10.0.1.1"))), Optional.empty());
  }

  @Test
  void listsInterfacesOnceUp() {
    assertThat(network.read()).isEmpty();
    List<Link> links = List.of(bridge(), port("vx0"), port("veth0"));
    network.change(List.of(), links);
    assertThat(network.read()).containsExactlyInAnyOrderElementsOf(links);
    network.change(List.of(port("veth0")), List.of());
    assertThat(network.read()).containsExactlyInAnyOrder(bridge(), port("vx0"));
    assertThat(node.read()).isEmpty();
  }

  @Test
  void everythingThatCanBePutIsReadAndRemoved() {
    List<Link> links = List.of(bridge(), port("vx0"));
    network.change(List.of(), links);
    List<KernelObject> objects = List.of(
        new LinkAddress("br0", ip("10.0.1.1"), 24),
        new LinkAddress("br0", ip("fd00:1::1"), 64),
        new Neighbour("vx0", ip("10.0.1.7"), MAC),
        new Neighbour("vx0", ip("fd00:1::7"), MAC),
        new Forwarding("vx0", MAC, NODE),
        new Forwarding("vx0", new MacAddress(0), NODE),
        new Forwarding("vx0", new MacAddress(0), ip("192.0.2.8")),
        new Route(Route.MAIN, subnet("0.0.0.0/0"), Optional.of(ip("10.0.1.2")), "br0"),
        new Route(Route.MAIN, subnet("::/0"), Optional.of(ip("fd00:1::2")), "br0"),
        new Route(701, subnet("0.0.0.0/0"), Optional.of(ip("10.0.1.3")), "br0"),
        new Route(701, subnet("10.9.0.0/16"), Optional.empty(), "br0"),
        new Route(100_701, subnet("fd00:9::/48"), Optional.empty(), "br0"),
        new PolicyRule(false, 701, "br0", 0x701, 0xfff, 701),
        new PolicyRule(true, 702, "br0", 0x701, 0xfff, 100_701));
    for (int round = 0; round < 2; round++) {
      network.change(List.of(), objects);
      network.change(List.of(), links); // keeps the objects that depend on them
      assertThat(network.read()).containsAll(objects).hasSize(links.size() + objects.size());
    }
    for (int round = 0; round < 2; round++) {
      network.change(objects.reversed(), List.of());
      assertThat(network.read()).containsExactlyInAnyOrderElementsOf(links);
    }
  }
}
