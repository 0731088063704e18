package io.swarmd.network.mesh;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.overlay.EngineAddresses;
import io.swarmd.network.rules.Chain;
import io.swarmd.network.rules.RuleTable;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The packet rules that all published ports of a node share, for one address family: where packets enter, and how replies are
 * routed back.
 *
 * @param gateways the bridges that lead to this node's tasks
 * @param peers the other nodes
 * @param nodes all known addresses of all nodes
 */
record MeshRules(Family family, Gateways gateways, Collection<IngressPeer> peers, Collection<IpAddress> nodes) {

  static final String TABLE = "swarmd_mesh";

  /** Marks connections that entered through another node. The low 16 bits identify that node. */
  static final int MARK = 0x5d00_0000;
  private static final String MARK_MASK = "0xffff0000";

  /** Routes replies back along the connection's path. */
  private static final String MARK_REPLIES = "ct direction reply ct mark & " + MARK_MASK + " == " + MARK
      + " meta mark set ct mark";

  private static final String KEY = "meta l4proto . th dport vmap @";
  private static final String FROM_PEERS = "iifname \"" + Mesh.INGRESS_LINK + "\" ";

  /** Returns the table without any ports. */
  RuleTable common() {
    return PortRules.rangeDispatch(family, List.of()).with(List.of(new RuleTable(family.table(), TABLE, Map.of(), baseChains())));
  }

  private Map<String, Chain> baseChains() {
    String loopback = family == Family.IPV4 ? "" : "ip6 daddr != ::1 ";
    return Map.of(
        PortRules.REFUSE, Chain.of("meta l4proto tcp reject with tcp reset", "reject"),
        // Only the original direction: replies to a program that uses the port for outgoing connections must pass.
        "c_closed", Chain.at("type filter hook input priority 0", "ct direction original " + KEY + PortRules.CLOSED),
        "c_first", Chain.at("type filter hook prerouting priority -300", first()),
        "c_refusing", Chain.at("type route hook output priority -150", MARK_REPLIES),
        "c_mark", Chain.at("type filter hook prerouting priority -150", marking()),
        "c_arriving", Chain.at("type nat hook prerouting priority -110", arriving()),
        "c_own", Chain.at("type nat hook output priority -110",
            loopback + "fib daddr type local " + KEY + PortRules.PUBLISHED,
            loopback + "fib daddr type local goto " + PortRules.PUBLISHED_RANGES),
        "c_leaving", Chain.at("type nat hook postrouting priority 90", leaving()));
  }

  /** Packets from outside to a loopback address must not be forwarded. */
  private String[] arriving() {
    String fromClients = "iifname != \"" + Mesh.INGRESS_LINK + "\" fib daddr type local ";
    return Stream.of(Stream.of(FROM_PEERS + KEY + PortRules.HERE, FROM_PEERS + "goto " + PortRules.HERE_RANGES),
            family == Family.IPV4 ? Stream.of("ip daddr 127.0.0.0/8 return") : Stream.<String>of(),
            Stream.of(fromClients + KEY + PortRules.PUBLISHED, fromClients + "goto " + PortRules.PUBLISHED_RANGES))
        .flatMap(Function.identity()).toArray(String[]::new);
  }

  /**
   * A client may use the same source port for connections through two entry nodes. A conntrack zone per entry node separates
   * them.
   */
  private String[] first() {
    Stream<String> foreign = family == Family.IPV4
        ? Stream.of("iifname " + links(gateways) + " ip daddr 127.0.0.0/8 drop") : Stream.of();
    return Stream.concat(foreign, ofPeers("ct original zone set ", IngressPeer::index)).toArray(String[]::new);
  }

  private String[] marking() {
    return Stream.concat(ofPeers("ct state new ct mark set ", peer -> MARK | peer.index()), Stream.of(MARK_REPLIES))
        .toArray(String[]::new);
  }

  private Stream<String> ofPeers(String setting, Function<IngressPeer, Integer> value) {
    return peers.isEmpty() ? Stream.of() : Stream.of(FROM_PEERS + setting + "ether saddr map { "
        + peers.stream().sorted(Comparator.comparing(peer -> peer.mac().bits()))
            .map(peer -> entry(peer.mac(), value.apply(peer))).collect(Collectors.joining(", ")) + " }");
  }

  private static String entry(MacAddress mac, int value) {
    return mac + " : " + value;
  }

  /** Masquerades connections from this node and its tasks, because other nodes cannot reply to those addresses. */
  private String[] leaving() {
    Stream<String> local = family == Family.IPV4 ? Stream.of("ct status dnat ip saddr 127.0.0.0/8 masquerade") : Stream.of();
    Stream<String> tasks = gateways.subnets(family).stream().map(subnet ->
        "ct status dnat " + family.table() + " saddr " + subnet + " oifname " + links(gateways) + " masquerade");
    Stream<String> outside = gateways.ofProcesses(family).stream().map(subnet ->
        family.table() + " saddr " + subnet + " oifname != { \"" + GatewayBridge.LINK + "\", \"" + Mesh.INGRESS_LINK
            + "\" } masquerade");
    return Stream.of(local, tasks, fromNodes(), withEngines(), outside).flatMap(Function.identity()).toArray(String[]::new);
  }

  /**
   * Masquerades connections from nodes. Otherwise, a node whose connection is forwarded back to it would deliver the reply
   * locally.
   */
  private Stream<String> fromNodes() {
    String callers = nodes.stream().filter(family::has).map(IpAddress::toString).sorted().distinct()
        .collect(Collectors.joining(", "));
    return callers.isEmpty() ? Stream.of() : Stream.of("ct status dnat " + family.table() + " saddr { " + callers
        + " } oifname \"" + Mesh.INGRESS_LINK + "\" masquerade");
  }

  /**
   * Masquerades connections to and from Docker Engines: tasks there reply only to nodes, and so do nodes that get connections
   * from Engines.
   */
  private Stream<String> withEngines() {
    return family == Family.IPV6 ? Stream.of() : Stream.of("daddr", "saddr").map(end -> "ct status dnat ip " + end + " "
        + EngineAddresses.ENGINES + " oifname \"" + Mesh.INGRESS_LINK + "\" masquerade");
  }

  /** Returns all interfaces on which traffic for published ports arrives from tasks and other nodes. */
  static String links(Gateways gateways) {
    Set<String> links = new TreeSet<>(gateways.links());
    links.add(Mesh.INGRESS_LINK);
    return links.stream().map(link -> '"' + link + '"').collect(Collectors.joining(", ", "{ ", " }"));
  }
}
