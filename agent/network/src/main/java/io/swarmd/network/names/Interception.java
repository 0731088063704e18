package io.swarmd.network.names;

import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.rules.Chain;
import io.swarmd.network.rules.RuleTable;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Redirects a task's DNS queries to this node's name server. As in Docker's containers, tasks send them to port 53 of 127.0.0.11,
 * where a Docker Engine may already answer. NAT rules redirect them to another port, on which swarmd listens.
 */
final class Interception {

  static final String ADDRESS = "127.0.0.11";

  /** The Docker Engine's resolver. Queries from {@link #ENGINE_CLIENT} reach it. */
  static final InetSocketAddress ENGINE = new InetSocketAddress(ADDRESS, 53);
  static final String ENGINE_CLIENT = "127.0.0.12";

  static final String TABLE = "swarmd_dns";

  /** The first port to try. The kernel never uses these ports for outgoing connections, and few programs listen on them. */
  private static final int FIRST_PORT = 61_053;
  private static final int MAX_ATTEMPTS = 20;

  private static final Pattern PORT_OF_RULES = Pattern.compile("\"port\":\\s*([0-9]{5})");

  private Interception() {}

  /**
   * Opens the sockets in a task's namespace.
   *
   * @param former the port of an earlier daemon, which clients may still use
   */
  static QuerySockets listen(NetworkNamespace namespace, OptionalInt former) {
    IntStream ports = IntStream.concat(former.stream(), IntStream.range(FIRST_PORT, FIRST_PORT + MAX_ATTEMPTS));
    KernelException last = null;
    for (int port : ports.toArray()) {
      try {
        return QuerySockets.open(namespace, new InetSocketAddress(ADDRESS, port));
      } catch (KernelException taken) {
        last = taken;
      }
    }
    throw last;
  }

  /** Writes the rules. They replace those of an earlier daemon. */
  static void redirect(NetworkNamespace namespace, QuerySockets listening) {
    namespace.filter(rules(listening.address().getPort()).replacing());
  }

  /** Restores the rules if they were removed. */
  static void repair(NetworkNamespace namespace, QuerySockets listening) {
    if (!formerPort(namespace).equals(OptionalInt.of(listening.address().getPort()))) {
      namespace.filter(rules(listening.address().getPort()).replacing());
    }
  }

  /** Returns the port in an earlier daemon's rules, if there are any. */
  static OptionalInt formerPort(NetworkNamespace namespace) {
    Matcher port = PORT_OF_RULES.matcher(namespace.listTable("ip", TABLE));
    return port.find() ? OptionalInt.of(Integer.parseInt(port.group(1))) : OptionalInt.empty();
  }

  /**
   * Returns the rules. They run before Docker's own at priority -100, which then have nothing to do. While nothing listens, the
   * kernel's "port closed" replies are dropped: a client that gets one gives up, but one without a reply repeats its query.
   */
  private static RuleTable rules(int port) {
    String queryMatch = "ip daddr " + ADDRESS + " ip saddr != " + ENGINE_CLIENT;
    String replyMatch = "ip saddr " + ADDRESS + " ip daddr != " + ENGINE_CLIENT;
    String here = " dnat to " + ADDRESS + ":" + port;
    return new RuleTable("ip", TABLE, Map.of(), Map.of(
        "questions", Chain.at("type nat hook output priority -110",
            queryMatch + " udp dport 53" + here, queryMatch + " tcp dport 53" + here),
        "closed", Chain.at("type filter hook output priority 0",
            replyMatch + " icmp type destination-unreachable drop",
            replyMatch + " tcp sport " + port + " tcp flags & rst == rst drop")));
  }
}
