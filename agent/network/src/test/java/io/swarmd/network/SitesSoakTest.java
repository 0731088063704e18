package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.NetworkNamespace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Three sites with an encrypted network, in which links, relays, routers and manager updates fail at random. Prints which pairs
 * of nodes were interrupted, and for how long. {@code -Dsites.minutes} sets the duration, {@code -Dsites.seed} the seed.
 */
@Tag("soak")
@Timeout(24 * 3600)
class SitesSoakTest extends TunnelMachines {

  /** Nodes 1 to 3 are on the common network, and are relays. The others are behind the routers 101 and 102. */
  private static final List<Integer> RELAYS = List.of(1, 2, 3);

  private static final int REPLIES = 100;

  private final Duration time = Duration.ofMinutes(Integer.getInteger("sites.minutes", 15));
  private final Random random = new Random(Long.getLong("sites.seed", 1));
  private final Map<Integer, Site> sites = new HashMap<>();
  private final List<Pair> pairs = new ArrayList<>();

  /** Two nodes whose tasks exchange datagrams. */
  private record Pair(int one, int other, Pings pings) {

    boolean has(int node) {
      return one == node || other == node;
    }

    @Override
    public String toString() {
      return one + "-" + other;
    }
  }

  private enum Fault { LINK, RELAY, ROUTER, PORTS, NEWS, DAEMON, INTERFACE }

  @Test
  void recoversFromRandomFaults() throws Exception {
    RELAYS.forEach(this::node);
    managers.relays(1, 2, 3);
    sites.put(11, new Site(machines, 101));
    sites.put(12, sites.get(11));
    sites.put(21, new Site(machines, 102));
    sites.forEach(this::node);
    connectAll();
    settle("start", pair -> true);
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() < end) {
      inject(Fault.values()[random.nextInt(Fault.values().length)]);
    }
    for (Pair pair : pairs) {
      pair.pings().close();
    }
    assertThat(machines.clearPackets()).as("VXLAN packets in clear").isZero();
  }

  private void connectAll() {
    Map<Integer, NetworkNamespace> tasks = new HashMap<>();
    nodes.keySet().forEach(node -> tasks.put(node, run(100 + node, node, ENCRYPTED)));
    tasks.keySet().forEach(one -> tasks.keySet().stream().filter(other -> one < other).forEach(other ->
        pairs.add(new Pair(one, other, new Pings(tasks.get(one), ENCRYPTED, 100 + other)))));
  }

  /** Waits until these pairs reply steadily. Prints the interruptions. */
  private void settle(String what, Predicate<Pair> possible) {
    pairs.forEach(pair -> pair.pings().begin());
    await(what).atMost(FAILOVER_TIME).untilAsserted(() ->
        assertThat(pairs).filteredOn(possible).allMatch(pair -> pair.pings().replies() > REPLIES));
    List<String> interrupted = pairs.stream().filter(possible)
        .filter(pair -> pair.pings().longestSilence().compareTo(Duration.ofMillis(500)) > 0)
        .map(pair -> pair + " for " + Math.round(pair.pings().longestSilence().toMillis() / 100.0) / 10.0 + " s").toList();
    System.out.printf("%-40s %s%n", what, interrupted.isEmpty() ? "nothing lost" : String.join(", ", interrupted));
  }

  private <T> T oneOf(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private void inject(Fault fault) throws Exception {
    int node = oneOf(List.copyOf(nodes.keySet()));
    int relay = oneOf(RELAYS);
    Site site = oneOf(List.copyOf(sites.values()));
    switch (fault) {
      case LINK -> {
        Pair pair = oneOf(pairs.stream().filter(any -> !outside(any.one()).equals(outside(any.other()))).toList());
        machines.cut(outside(pair.one()), outside(pair.other()));
        settle("no packets between " + pair, any -> true);
        machines.heal();
        settle("packets again between " + pair, any -> true);
      }
      case RELAY -> {
        machines.disconnect(Machines.address(relay));
        managers.down(relay, true);
        settle("relay " + relay + " lost", any -> !any.has(relay));
        machines.heal();
        managers.down(relay, false);
        settle("relay " + relay + " back", any -> true);
      }
      case ROUTER -> {
        site.connect(false);
        settle("router " + site.outside() + " stopped", any -> outside(any.one()).equals(outside(any.other()))
            || !outside(any.one()).equals(site.outside()) && !outside(any.other()).equals(site.outside()));
        site.connect(true);
        settle("router " + site.outside() + " started", any -> true);
      }
      case PORTS -> {
        site.movePorts();
        settle("router " + site.outside() + " moved ports", any -> true);
      }
      case NEWS -> {
        managers.setPaused(true);
        site.movePorts();
        settle("ports moved without managers", any -> true);
        managers.setPaused(false);
        settle("managers back", any -> true);
      }
      case DAEMON -> {
        restart(node);
        settle("daemon of " + node + " restarted", any -> true);
      }
      case INTERFACE -> {
        tunnel(node).change(List.of(new Link("wg0", 0, Optional.empty(), Optional.empty())), List.of());
        settle("interface of " + node + " deleted", any -> true);
      }
    }
  }

  /** Returns the address that other sites see. */
  private IpAddress outside(int node) {
    return sites.containsKey(node) ? sites.get(node).outside() : Machines.address(node);
  }
}
