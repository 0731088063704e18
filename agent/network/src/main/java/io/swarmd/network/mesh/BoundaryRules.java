package io.swarmd.network.mesh;

import io.swarmd.agent.network.BridgePolicy;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.LocalTask;
import io.swarmd.network.rules.Chain;
import io.swarmd.network.rules.RuleTable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The packet rules between a node's tasks and everything else, for one address family (docs/reference/data-plane.md, 4.2). They
 * depend on no other program's firewall.
 *
 * @param policies of the container runtime's bridges, by interface
 * @param denials what the machine's firewall denies, from {@link UfwRules}
 */
record BoundaryRules(Family family, Gateways gateways, Map<String, BridgePolicy> policies, Collection<LocalTask> tasks,
    List<String> denials) {

  private static final String UNPUBLISHED = "unpublished";
  private static final String DENIED = "denied";
  private static final String CLAMP = "clamp";
  private static final Subnet UNIQUE_LOCAL = Subnet.parse("fc00::/7").orElseThrow();

  RuleTable table() {
    return new RuleTable(family.table(), MeshRules.TABLE, Map.of(), Map.of(
        "c_forwarding", Chain.at("type filter hook forward priority -10", forwarding()),
        CLAMP, Chain.of(clamping()),
        DENIED, new Chain(Optional.empty(), denials),
        UNPUBLISHED, Chain.of("tcp flags & (syn | ack) == syn reject with tcp reset", "drop"),
        "c_overlapping", Chain.at("type nat hook postrouting priority 91", overlapping()),
        // After the rules of the Engine and of administrators, which may choose another source address.
        "c_containers", Chain.at("type nat hook postrouting priority 120", outbound())));
  }

  /**
   * Other nodes trust whatever arrives through the ingress network, and tasks listen on their bridge's addresses. So only
   * connections to published ports are routed there, and replies to tasks.
   */
  private String[] forwarding() {
    Stream<String> own = Stream.of(
        "tcp flags & (syn | rst) == syn jump " + CLAMP,
        // The node that a client calls decides, not the one that it forwards to.
        "ct state new ct status dnat iifname != \"%s\" oifname %s jump %s"
            .formatted(Mesh.INGRESS_LINK, MeshRules.links(gateways), DENIED),
        "ct status dnat accept",
        "oifname \"%s\" goto %s".formatted(Mesh.INGRESS_LINK, UNPUBLISHED),
        "ct state established,related accept",
        "iifname != \"%1$s\" oifname \"%1$s\" goto %2$s".formatted(GatewayBridge.LINK, UNPUBLISHED));
    return Stream.concat(own, behindNat().map(this::closing)).toArray(String[]::new);
  }

  private String closing(Gateways.Bridged bridge) {
    String from = policies.get(bridge.link()) == BridgePolicy.ISOLATED ? "" : "iifname != \"" + bridge.link() + "\" ";
    return from + "oifname \"%s\" %s daddr %s goto %s".formatted(bridge.link(), family.table(), bridge.subnet(), UNPUBLISHED);
  }

  /** Where ICMP is filtered, a sender never learns that its packets are too large for the ingress network. */
  private String[] clamping() {
    return Stream.of("iifname ", "oifname ")
        .map(side -> side + MeshRules.links(gateways) + " tcp option maxseg size set rt mtu return").toArray(String[]::new);
  }

  private String[] outbound() {
    return behindNat().map(bridge -> "%s saddr %s oifname != \"%s\" masquerade"
        .formatted(family.table(), bridge.subnet(), bridge.link())).toArray(String[]::new);
  }

  /** Engines before 27 route IPv6 without NAT, so global subnets are left to them. */
  private Stream<Gateways.Bridged> behindNat() {
    return gateways.subnets().stream().filter(bridge -> family.has(bridge.subnet().base())
        && policies.getOrDefault(bridge.link(), BridgePolicy.CUSTOM) != BridgePolicy.CUSTOM
        && (family == Family.IPV4 || UNIQUE_LOCAL.contains(bridge.subnet().base())));
  }

  /**
   * Masquerades clients whose address is inside one of their task's networks, where it would send the replies. Policy routing in
   * the task would not help UDP servers, nor a client with the same address as the task.
   */
  private String[] overlapping() {
    Map<String, Set<String>> bySubnet = new TreeMap<>();
    // The ports of a manually started container are known only to its Engine.
    tasks.stream().filter(local -> local.task().getEndpoint().getPortsCount() > 0 || local.task().getSpec().hasAttachment())
        .forEach(local -> local.outside().addresses().stream().filter(family::has).forEach(address ->
            local.overlaySubnets().filter(subnet -> family.has(subnet.base()))
                .forEach(subnet -> bySubnet.computeIfAbsent(subnet.toString(), _ -> new TreeSet<>()).add(address.toString()))));
    return bySubnet.entrySet().stream().map(subnet -> "ct status dnat %1$s saddr %2$s %1$s daddr { %3$s } masquerade"
        .formatted(family.table(), subnet.getKey(), String.join(", ", subnet.getValue()))).toArray(String[]::new);
  }
}
