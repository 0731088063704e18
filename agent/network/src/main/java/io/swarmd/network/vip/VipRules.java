package io.swarmd.network.vip;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.MapEntry;
import io.swarmd.network.kernel.MapEntry.ToChain;
import io.swarmd.network.kernel.MapEntry.ToTarget;
import io.swarmd.network.rules.Chain;
import io.swarmd.network.rules.Dispatch;
import io.swarmd.network.rules.RuleTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The packet rules in a task's namespace that translate a virtual IP to a backend when a connection starts. The task's own
 * namespace sees both directions. So the backend sees the task's real address, even if the task connects to itself. Connections
 * to a service without backends are refused at once instead of timing out. Datagrams to it are silently dropped outside the
 * namespace, because refusing them here would cause an error for the sender.
 *
 * <p>The rules are the same for all services: for each number of backends, one chain picks a random one. The services and their
 * backends are map entries, so an update changes only a few entries.
 */
final class VipRules {

  static final String TABLE = "swarmd";
  static final List<String> MAPS = List.of("served", "idle", "backends");

  private static final String SERVED = "served";
  private static final String IDLE = "idle";
  private static final String BACKENDS = "backends";
  private static final String REFUSE = "refuse";
  private static final int NUMBERS = 65_536;

  private VipRules() {}

  private static String family(boolean ipv4) {
    return ipv4 ? "ip" : "ip6";
  }

  /**
   * Returns the table of one address family without map entries.
   *
   * @param maxBackends the largest number of backends to support
   */
  static RuleTable table(boolean ipv4, int maxBackends) {
    String family = family(ipv4);
    Dispatch none = new Dispatch(ipv4 ? "ipv4_addr" : "ipv6_addr", Map.of());
    Map<String, Chain> chains = new HashMap<>();
    IntStream.rangeClosed(1, maxBackends).forEach(count -> chains.put(oneOf(count), Chain.of(
        "dnat to " + family + " daddr . numgen random mod " + count + " map @" + BACKENDS)));
    chains.put(REFUSE, Chain.of(
        "meta l4proto udp notrack return",
        "meta l4proto tcp reject with tcp reset",
        ipv4 ? "reject with icmp type port-unreachable" : "reject with icmpv6 type port-unreachable"));
    // These datagrams bypass connection tracking, so that a steady stream reaches the first task as soon as it starts.
    chains.put("losing", Chain.at("type filter hook output priority -300",
        "meta l4proto udp " + family + " daddr vmap @" + IDLE));
    chains.put("refusing", Chain.at("type filter hook output priority -101",
        "ct state new " + family + " daddr vmap @" + IDLE));
    chains.put("choosing", Chain.at("type nat hook output priority -100", family + " daddr vmap @" + SERVED));
    return new RuleTable(family, TABLE, Map.of(SERVED, none, IDLE, none), chains);
  }

  private static String oneOf(int count) {
    return "one_of_" + count;
  }

  /** Returns the commands that create the table or bring it up to date. Map entries stay. */
  static String commands(RuleTable table) {
    Map<String, Chain> empty = new HashMap<>();
    table.chains().forEach((name, chain) -> empty.put(name, new Chain(chain.hook(), List.of())));
    RuleTable frame = new RuleTable(table.family(), TABLE, table.dispatches(), empty);
    return "table " + table.family() + " " + TABLE + " {\n  map " + BACKENDS + " { typeof " + table.family()
        + " daddr . numgen random mod " + NUMBERS + " : " + table.family() + " daddr; }\n}\n"
        + frame.changeFrom(new RuleTable(table.family(), TABLE, Map.of(), Map.of())) + table.changeFrom(frame);
  }

  /** Returns the map entries of a virtual IP and its backends. */
  static Stream<MapEntry> entries(IpAddress virtual, List<IpAddress> backends) {
    return backends.isEmpty() ? Stream.of(new ToChain(IDLE, virtual, REFUSE)) : Stream.concat(
        IntStream.range(0, backends.size()).mapToObj(number -> new ToTarget(BACKENDS, virtual, number, backends.get(number))),
        Stream.of(new ToChain(SERVED, virtual, oneOf(backends.size()))));
  }
}
