package io.swarmd.network.mesh;

import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.network.rules.Chain;
import io.swarmd.network.rules.Dispatch;
import io.swarmd.network.rules.RuleTable;
import io.swarmd.network.state.PortKey;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The packet rules of one published port, for one address family. They form a part of the node's table that can change on its
 * own.
 */
final class PortRules {

  /** Maps ports to chains for clients that connect to this node. */
  static final String PUBLISHED = "published";
  /** Maps ports to chains for connections that another node forwards. */
  static final String HERE = "here";
  /** Maps ports to chains that refuse connections to the socket that reserves the port. */
  static final String CLOSED = "closed";
  static final String REFUSE = "refuse";
  private static final String KEY_TYPE = "inet_proto . inet_service";

  private PortRules() {}

  /** Returns the rules of an unpublished port. */
  static RuleTable none(Family family) {
    return part(family, PUBLISHED, Map.of(), Map.of());
  }

  /**
   * Returns the rules of a port of the ingress network that this node has reserved.
   *
   * @param byIpv4 whether the port has an IPv4 target, which clients of {@code ::1} need
   */
  static RuleTable ingress(Family family, PortKey key, PortTargets targets, boolean byIpv4, ListenAddresses listenAddresses) {
    String any = "any_" + protocol(key) + "_" + key.number();
    return part(family, PUBLISHED, Map.of(element(key), any), Map.of(any, entering(family, key, listenAddresses, targets.all())))
        .with(List.of(forwarded(family, key, targets), closed(family, key, byIpv4, listenAddresses)));
  }

  /**
   * Returns the rules for connections that other nodes forward. They apply even if another program uses the port on this node.
   */
  static RuleTable forwarded(Family family, PortKey key, PortTargets targets) {
    String here = "here_" + protocol(key) + "_" + key.number();
    return part(family, HERE, Map.of(element(key), here), Map.of(here, Chain.of(sending(key, targets.forwarded()))));
  }

  /** Returns the rules of a port published in host mode. */
  static RuleTable hostMode(Family family, HostPort port) {
    List<Target> targets = port.target().stream().filter(target -> family.has(target.address())).toList();
    return part(family, PUBLISHED, Map.of(element(port.key()), port.chain()),
        Map.of(port.chain(), entering(family, port.key(), port.listenAddresses(), targets)))
        .with(List.of(closed(family, port.key(), port.target().stream().anyMatch(target -> target.address().isIpv4()),
            port.listenAddresses())));
  }

  private static Chain entering(Family family, PortKey key, ListenAddresses listenAddresses, List<Target> targets) {
    return new Chain(Optional.empty(),
        Stream.concat(listenAddresses.guard(family).stream(), Stream.of(sending(key, targets))).toList());
  }

  /**
   * Returns the rules that protect the socket. Only connections to {@code ::1} may reach it, and only if the port has a target.
   */
  private static RuleTable closed(Family family, PortKey key, boolean byIpv4, ListenAddresses listenAddresses) {
    boolean byLoopback = byIpv4 && key.protocol() == Protocol.TCP && listenAddresses.isLoopback();
    boolean guarded = listenAddresses.guard(family).isPresent();
    if (byLoopback && !guarded) {
      return part(family, CLOSED, Map.of(), Map.of());
    }
    if (!byLoopback || family == Family.IPV4) {
      return part(family, CLOSED, Map.of(element(key), REFUSE), Map.of());
    }
    String closed = "closed_" + protocol(key) + "_" + key.number();
    return part(family, CLOSED, Map.of(element(key), closed),
        Map.of(closed, Chain.of("ip6 daddr != ::1 meta l4proto tcp reject with tcp reset")));
  }

  /** Returns a placeholder for a host-mode port of an earlier daemon: its chain is known, but not the chain's rules. */
  static RuleTable earlier(Family family, PortKey key, String chain) {
    return part(family, PUBLISHED, Map.of(element(key), chain), Map.of(chain, Chain.of()));
  }

  private static RuleTable part(Family family, String map, Map<String, String> elements, Map<String, Chain> chains) {
    Map<String, Dispatch> dispatches = new HashMap<>();
    List.of(PUBLISHED, HERE, CLOSED).forEach(name -> dispatches.put(name, new Dispatch(KEY_TYPE, Map.of())));
    dispatches.put(map, new Dispatch(KEY_TYPE, elements));
    return new RuleTable(family.table(), MeshRules.TABLE, dispatches, chains);
  }

  private static String protocol(PortKey key) {
    return key.protocol().name().toLowerCase(Locale.ROOT);
  }

  private static String element(PortKey key) {
    return protocol(key) + " . " + key.number();
  }

  /** Returns the rule that picks a target. Without targets, connections are refused at once, like on a closed port. */
  private static String sending(PortKey key, List<Target> targets) {
    String protocol = "meta l4proto " + protocol(key) + " ";
    if (targets.isEmpty()) {
      return protocol + (protocol(key).equals("tcp") ? "reject with tcp reset" : "reject");
    }
    int slots = 0;
    StringBuilder map = new StringBuilder();
    for (Target target : targets) {
      int last = slots + target.weight() - 1;
      map.append(map.isEmpty() ? "" : ", ").append(slots).append(last > slots ? "-" + last : "")
          .append(" : ").append(target.address()).append(" . ").append(target.port());
      slots = last + 1;
    }
    return protocol + "dnat to numgen random mod " + slots + " map { " + map + " }";
  }
}
