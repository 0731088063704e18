package io.swarmd.network.mesh;

import io.swarmd.agent.network.BridgePolicy;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.OutsideLink;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The bridges and containers of a Docker Engine on a node, without the Engine's filter rules, as after {@code flush ruleset}. */
final class FakeEngine {

  private final NetworkNamespace node;
  private int last = 1;

  FakeEngine(NetworkNamespace node) {
    this.node = node;
    node.set("bridge/bridge-nf-call-iptables", "1");
  }

  /** Connects the container of a task, by IPv4. */
  OutsideLink connectTask(NetworkNamespace container, BridgePolicy policy) {
    return new OutsideLink("docker_gwbridge", connect(container, "docker_gwbridge", "172.18.0.0/16"), policy);
  }

  /** Connects a container of {@code docker run}, with the NAT that it needs. */
  void connectPlain(NetworkNamespace container) {
    connect(container, "docker0", "172.17.0.0/16", "fd00:17::/64");
    node.filter("table inet docker { chain nat { type nat hook postrouting priority 100; iifname docker0 masquerade; }; }\n");
  }

  private List<IpAddress> connect(NetworkNamespace container, String bridge, String... subnets) {
    String port = "veth" + ++last;
    node.addBridge(bridge);
    node.addVeth(port, container, "eth1", 1500);
    node.change(List.of(), List.of(new Link(bridge, 0, Optional.of(MacAddress.parse("02:42:00:00:00:01")), Optional.empty()),
        new Link(port, 0, Optional.empty(), Optional.of(bridge))));
    List<IpAddress> addresses = new ArrayList<>();
    for (String text : subnets) {
      Subnet subnet = Subnet.parse(text).orElseThrow();
      IpAddress gateway = subnet.base().plus(1);
      addresses.add(subnet.base().plus(last));
      node.change(List.of(), List.of(new LinkAddress(bridge, gateway, subnet.prefixLength())));
      container.change(List.of(), List.of(new Link("eth1", 0, Optional.empty(), Optional.empty()),
          new LinkAddress("eth1", addresses.getLast(), subnet.prefixLength()),
          new Route(Route.MAIN, Subnet.parse(gateway + "/0").orElseThrow(), Optional.of(gateway), "eth1")));
    }
    return addresses;
  }
}
