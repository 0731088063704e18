package io.swarmd.network.mesh;

import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.model.port.PortRange;
import io.swarmd.network.rules.Chain;
import io.swarmd.network.rules.Dispatch;
import io.swarmd.network.rules.RuleTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The packet rules of one published port or range, for one address family. They form a part of the node's table that can change
 * on its own.
 */
final class PortRules {

  /** Maps ports to chains for clients that connect to this node. */
  static final String PUBLISHED = "published";
  /** Maps ports to chains for connections that another node forwards. */
  static final String HERE = "here";
  /** Maps ports to chains that refuse connections to the socket that reserves the port. */
  static final String CLOSED = "closed";
  /** Chains that do for ranges what those maps do for single ports. Maps with ranges in such keys need Linux 5.6. */
  static final String PUBLISHED_RANGES = "published_ranges";
  static final String HERE_RANGES = "here_ranges";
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
  static RuleTable ingress(Family family, PortRange key, PortTargets targets, boolean byIpv4, ListenAddresses listenAddresses) {
    String any = chain("any", key);
    return part(family, PUBLISHED, Map.of(element(key), any), Map.of(any, entering(family, key, listenAddresses, targets.all())))
        .with(List.of(forwarded(family, key, targets), closed(family, key, byIpv4, listenAddresses)));
  }

  /**
   * Returns the rules for connections that other nodes forward. They apply even if another program uses the port on this node.
   */
  static RuleTable forwarded(Family family, PortRange key, PortTargets targets) {
    String here = chain("here", key);
    return part(family, HERE, key.isSingle() ? Map.of(element(key), here) : Map.of(),
        Map.of(here, new Chain(Optional.empty(), sending(key, targets.forwarded()))));
  }

  /**
   * Returns the rules of a range of the ingress network. {@link #rangeDispatch} leads to them.
   *
   * @param skipped its ports that belong to others on this node
   */
  static RuleTable range(Family family, PortRange range, PortTargets targets, ListenAddresses listenAddresses,
      Collection<PortRange> skipped) {
    List<String> rules = new ArrayList<>();
    if (!skipped.isEmpty()) {
      rules.add(skipped.stream().map(PortRange::numbers).collect(Collectors.joining(", ", "th dport { ", " } return")));
    }
    rules.addAll(entering(family, range, listenAddresses, targets.all()).rules());
    return part(family, PUBLISHED, Map.of(), Map.of(chain("any", range), new Chain(Optional.empty(), rules)))
        .with(List.of(forwarded(family, range, targets)));
  }

  /** Returns the chains that lead to the rules of ranges. Only the first packet of a connection passes them. */
  static RuleTable rangeDispatch(Family family, Collection<PortRange> ranges) {
    return part(family, PUBLISHED, Map.of(),
        Map.of(PUBLISHED_RANGES, leadingTo("any", ranges), HERE_RANGES, leadingTo("here", ranges)));
  }

  private static Chain leadingTo(String prefix, Collection<PortRange> ranges) {
    return new Chain(Optional.empty(), ranges.stream().sorted()
        .map(range -> range.protocolName() + " dport " + range.numbers() + " goto " + chain(prefix, range)).toList());
  }

  private static String chain(String prefix, PortRange key) {
    return prefix + "_" + key.protocolName() + "_" + key.numbers().replace('-', '_');
  }

  /** Returns the rules of a port published in host mode. */
  static RuleTable hostMode(Family family, HostPort port) {
    List<Target> targets = port.target().stream().filter(target -> family.has(target.address())).toList();
    return part(family, PUBLISHED, Map.of(element(port.key()), port.chain()),
        Map.of(port.chain(), entering(family, port.key(), port.listenAddresses(), targets)))
        .with(List.of(closed(family, port.key(), port.target().stream().anyMatch(target -> target.address().isIpv4()),
            port.listenAddresses())));
  }

  private static Chain entering(Family family, PortRange key, ListenAddresses listenAddresses, List<Target> targets) {
    return new Chain(Optional.empty(),
        Stream.concat(listenAddresses.guard(family).stream(), sending(key, targets).stream()).toList());
  }

  /**
   * Returns the rules that protect the socket. Only connections to {@code ::1} may reach it, and only if the port has a target.
   */
  private static RuleTable closed(Family family, PortRange key, boolean byIpv4, ListenAddresses listenAddresses) {
    boolean byLoopback = byIpv4 && key.protocol() == Protocol.TCP && listenAddresses.isLoopback();
    boolean guarded = listenAddresses.guard(family).isPresent();
    if (byLoopback && !guarded) {
      return part(family, CLOSED, Map.of(), Map.of());
    }
    if (!byLoopback || family == Family.IPV4) {
      return part(family, CLOSED, Map.of(element(key), REFUSE), Map.of());
    }
    String closed = chain("closed", key);
    return part(family, CLOSED, Map.of(element(key), closed),
        Map.of(closed, Chain.of("ip6 daddr != ::1 meta l4proto tcp reject with tcp reset")));
  }

  /** Returns a placeholder for a host-mode port of an earlier daemon: its chain is known, but not the chain's rules. */
  static RuleTable earlier(Family family, PortRange key, String chain) {
    return part(family, PUBLISHED, Map.of(element(key), chain), Map.of(chain, Chain.of()));
  }

  private static RuleTable part(Family family, String map, Map<String, String> elements, Map<String, Chain> chains) {
    Map<String, Dispatch> dispatches = new HashMap<>();
    List.of(PUBLISHED, HERE, CLOSED).forEach(name -> dispatches.put(name, new Dispatch(KEY_TYPE, Map.of())));
    dispatches.put(map, new Dispatch(KEY_TYPE, elements));
    return new RuleTable(family.table(), MeshRules.TABLE, dispatches, chains);
  }

  private static String element(PortRange key) {
    return key.protocolName() + " . " + key.first();
  }

  /** Returns the rules that pick a target. Without targets, connections are refused at once, like on a closed port. */
  private static List<String> sending(PortRange key, List<Target> targets) {
    String protocol = "meta l4proto " + key.protocolName() + " ";
    if (targets.isEmpty()) {
      return List.of(protocol + (key.protocol() == Protocol.TCP ? "reject with tcp reset" : "reject"));
    }
    if (key.isSingle()) {
      return List.of(protocol + picking(targets, target -> target.address() + " . " + target.port()));
    }
    // Targets with the same ports share a rule, which takes their share of what earlier rules have left.
    List<String> rules = new ArrayList<>();
    int left = weight(targets);
    for (List<Target> group : targets.stream().collect(Collectors.groupingBy(Target::port, TreeMap::new, Collectors.toList()))
        .values()) {
      String share = weight(group) == left ? "" : "numgen random mod " + left + " < " + weight(group) + " ";
      rules.add(protocol + share + picking(group, target -> target.address().toString())
          + shifting(key, group.getFirst().port()));
      left -= weight(group);
    }
    return rules;
  }

  private static int weight(List<Target> targets) {
    return targets.stream().mapToInt(Target::weight).sum();
  }

  private static String picking(List<Target> targets, Function<Target, String> destination) {
    int slots = 0;
    StringBuilder map = new StringBuilder();
    for (Target target : targets) {
      int last = slots + target.weight() - 1;
      map.append(map.isEmpty() ? "" : ", ").append(slots).append(last > slots ? "-" + last : "")
          .append(" : ").append(destination.apply(target));
      slots = last + 1;
    }
    return "dnat to numgen random mod " + slots + " map { " + map + " }";
  }

  /** nftables cannot add an offset to a port, so a range with other target ports needs an element for each. */
  private static String shifting(PortRange range, int firstTarget) {
    return firstTarget == range.first() ? "" : IntStream.range(0, range.size())
        .mapToObj(offset -> (range.first() + offset) + " : " + (firstTarget + offset))
        .collect(Collectors.joining(", ", " : " + range.protocolName() + " dport map { ", " }"));
  }
}
