package io.swarmd.network.mesh;

import io.swarmd.api.v1.NetworkFault;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.PolicyRule;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.overlay.EngineAddresses;
import io.swarmd.network.overlay.Families;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up what published ports need besides packet rules: return routes, kernel settings, bridge ports in hairpin mode, and
 * firewall exceptions. It reads the node's whole network state, so it runs only at the start, when {@link IngressTopology}
 * changes, and for comparisons.
 */
final class MeshRouting {

  private static final Logger log = LoggerFactory.getLogger(MeshRouting.class);

  private final NetworkNamespace node;
  private final ForwardChain firewall;
  private final DockerTable dockerTable;
  private final TransitFilter transit;
  private Set<String> hairpinPorts = Set.of();

  MeshRouting(NetworkNamespace node, Function<List<String>, Optional<String>> commandRunner) {
    this.node = node;
    this.firewall = new ForwardChain(commandRunner);
    this.dockerTable = new DockerTable();
    this.transit = new TransitFilter(node);
  }

  /**
   * The result of {@link #apply}.
   *
   * @param missing descriptions of the written objects, for the log
   */
  record Applied(Gateways gateways, List<String> missing) {}

  /** Writes what is missing. */
  Applied apply(IngressTopology topology) {
    Set<KernelObject> present = node.read();
    Gateways gateways = Gateways.of(topology.gateways(), present);
    Set<KernelObject> wanted = new EntryRoutes(topology.self(), topology.peers(), gateways.links(), topology.engines()).wanted();
    List<String> missing = new ArrayList<>();
    boolean routed = route(wanted, present);
    for (KernelObject object : wanted) {
      routed |= object instanceof LinkAddress address && present.contains(address) && node.restoreRoute(address);
    }
    if (routed) {
      missing.add("the routes to other nodes");
    }
    enableHairpin(gateways);
    if (transit.restore(present)) {
      missing.add("the rules against transit traffic");
    }
    if (Forwarding.enable(node, transit, present, gateways.links(), topology.self().isPresent())) {
      missing.add("IP forwarding");
    }
    firewall.allow(gateways.links());
    if (dockerTable.allow(gateways.links())) {
      missing.add("the rules in Docker's table");
    }
    return new Applied(gateways, missing);
  }

  /** Like {@link #apply}, if only containers have come or gone since that returned these gateways. */
  Gateways applyContainers(IngressTopology topology, Gateways before) {
    Gateways gateways = Gateways.of(topology.gateways(), node.read());
    if (!gateways.links().equals(before.links())) {
      return apply(topology).gateways();
    }
    enableHairpin(gateways);
    return gateways;
  }

  private void enableHairpin(Gateways gateways) {
    gateways.ports().stream().filter(port -> !hairpinPorts.contains(port)).forEach(node::enableHairpin);
    hairpinPorts = gateways.ports();
  }

  /** Checks the firewall rules in the background. Completes with descriptions of the missing ones, for the log. */
  CompletableFuture<List<String>> repairFirewall() {
    return firewall.repair().thenApply(added -> added ? List.of("the rules in the firewall's forward chain") : List.of());
  }

  /** Takes swarmd's rules out of the chains of other programs. */
  void erase() {
    firewall.erase();
    dockerTable.erase();
  }

  /** Returns a message about firewall rules that may drop traffic to published ports, or an empty string. */
  String problem() {
    return Stream.of(firewall.problem(), dockerTable.problem()).filter(words -> !words.isEmpty()).findFirst().orElse("");
  }

  List<NetworkFault> faults() {
    return EngineRules.faults(List.of(firewall.engineRules(), dockerTable.engineRules));
  }

  /** Returns whether anything was missing that this machine can have. */
  private boolean route(Set<KernelObject> wanted, Set<KernelObject> present) {
    List<KernelObject> spent =
        present.stream().filter(EntryRoutes::isOurs).filter(ours -> !wanted.contains(ours)).toList();
    List<KernelObject> missing = new ArrayList<>(wanted);
    missing.removeAll(present);
    missing.sort(Comparator.comparing(object -> object.getClass().getSimpleName()));
    if (!spent.isEmpty() || !missing.isEmpty()) {
      node.change(spent, missing);
    }
    return !missing.isEmpty() && (Families.ofThisMachine().ipv6() || node.read().stream().anyMatch(missing::contains));
  }

  /**
   * The table of a Docker Engine with {@code "firewall-backend": "nftables"}. It drops forwarded traffic like other Engines, but
   * has no chain for other programs' rules. So swarmd's rules go before Docker's own. They disappear when the Engine creates its
   * table again, and are then written again.
   */
  private final class DockerTable {

    private static final String TABLE = "docker-bridges";
    private static final String FORWARDED = "filter-FORWARD";
    private static final String OURS = "swarmd";

    private volatile String rejection = "";
    private volatile EngineRules engineRules = EngineRules.NEVER_SEEN;

    /** Accepts traffic of published ports and of processes. Does nothing without Docker's table. Returns whether it had to. */
    boolean allow(Set<String> gateways) {
      boolean added = false;
      String refused = "";
      for (Family family : Family.values()) {
        try {
          added |= allow(family, gateways);
        } catch (KernelException failure) {
          refused = refused.isEmpty() ? failure.getMessage() : refused;
        }
      }
      if (!refused.isEmpty() && !refused.equals(rejection)) {
        log.warn("published ports may be unreachable on this node: Docker's table {} drops their traffic and rejects swarmd's "
            + "rules: {}", TABLE, refused);
      }
      rejection = refused;
      return added;
    }

    /** Leaves an empty chain, which the Engine's next start removes. */
    void erase() {
      for (Family family : Family.values()) {
        if (node.listTable(family.table(), TABLE).contains('"' + OURS + '"')) {
          node.filter("flush chain " + family.table() + " " + TABLE + " " + OURS + "\n");
        }
      }
    }

    /** Returns why the table drops traffic to published ports, or an empty string when it does not. */
    String problem() {
      return rejection.isEmpty() ? ""
          : "Docker's table " + TABLE + " drops their traffic and rejects swarmd's rules: " + rejection;
    }

    private boolean allow(Family family, Set<String> gateways) {
      String listed = node.listTable(family.table(), TABLE);
      boolean present = listed.contains('"' + FORWARDED + '"');
      if (family == Family.IPV4) {
        engineRules = engineRules.after(present);
      }
      if (!present) {
        return false;
      }
      boolean hasJump = listed.matches("(?s).*\"target\": *\"" + OURS + "\".*");
      node.filter(rules(family, gateways, hasJump));
      return !hasJump;
    }

    /** @param hasJump whether Docker's chain already jumps to swarmd's chain */
    private static String rules(Family family, Set<String> gateways, boolean hasJump) {
      String place = family.table() + " " + TABLE + " ";
      Stream<String> own = Stream.of(
          "iifname \"" + Mesh.INGRESS_LINK + "\" accept",
          "oifname \"" + Mesh.INGRESS_LINK + "\" accept",
          "iifname \"" + GatewayBridge.LINK + "\" accept",
          "oifname \"" + GatewayBridge.LINK + "\" ct state established,related accept");
      Stream<String> published = gateways.stream().sorted().map(gateway -> "oifname \"" + gateway + "\" ct status dnat accept");
      List<String> lines = Stream.concat(own, published).map(rule -> "add rule " + place + OURS + " " + rule).toList();
      return "add chain " + place + OURS + "\nflush chain " + place + OURS + "\n"
          + lines.stream().collect(Collectors.joining("\n", "", "\n"))
          + (hasJump ? "" : "insert rule " + place + FORWARDED + " jump " + OURS + "\n");
    }
  }

  /**
   * The routes for replies of this node's tasks, which must return through the entry node. Each entry node has its own routing
   * table, selected by a packet mark.
   *
   * @param gateways the bridges that lead to tasks. The rules apply only to packets from there and from nodes that a connection
   *     was forwarded to. Otherwise the packets that encapsulate the replies would be routed back as well
   * @param engines whether tasks on Docker Engines must be reachable
   */
  private record EntryRoutes(Optional<IngressPeer> own, Collection<IngressPeer> peers, Set<String> gateways, boolean engines) {

    private static final int PRIORITY = 5000;
    private static final int WHOLE_MARK = 0xffff_ffff;
    private static final int HIGH_HALF = 0xffff_0000;
    /** Packets of the node itself, which refuses connections when no task is left. */
    private static final String LOOPBACK_LINK = "lo";
    private static final Route TO_ENGINES =
        new Route(Route.MAIN, EngineAddresses.ENGINES, Optional.empty(), Mesh.INGRESS_LINK);

    Set<KernelObject> wanted() {
      Set<KernelObject> wanted = new HashSet<>();
      own.ifPresent(self -> {
        for (Family family : Family.values()) {
          wanted.add(self.on(Mesh.INGRESS_LINK, family));
        }
        if (engines) {
          wanted.add(TO_ENGINES);
        }
        peers.forEach(peer -> add(peer, wanted));
      });
      return wanted;
    }

    private void add(IngressPeer peer, Set<KernelObject> wanted) {
      int mark = MeshRules.MARK | peer.index();
      for (Family family : Family.values()) {
        wanted.add(new Neighbour(Mesh.INGRESS_LINK, peer.address(family), peer.mac()));
        wanted.add(new Route(mark, Subnet.parse(family.defaultRoute()).orElseThrow(), Optional.of(peer.address(family)),
            Mesh.INGRESS_LINK));
        Stream.concat(gateways.stream(), Stream.of(Mesh.INGRESS_LINK, LOOPBACK_LINK)).forEach(incoming ->
            wanted.add(new PolicyRule(family == Family.IPV6, PRIORITY, incoming, mark, WHOLE_MARK, mark)));
      }
    }

    /** Returns whether a kernel object was created for this purpose, now or earlier. */
    static boolean isOurs(KernelObject object) {
      return switch (object) {
        case LinkAddress address -> address.link().equals(Mesh.INGRESS_LINK);
        case Neighbour neighbour -> neighbour.link().equals(Mesh.INGRESS_LINK);
        case Route route -> route.equals(TO_ENGINES) || (route.table() & HIGH_HALF) == MeshRules.MARK;
        case PolicyRule rule -> (rule.table() & HIGH_HALF) == MeshRules.MARK;
        default -> false;
      };
    }
  }

  /** The kernel settings that let a node forward traffic between its tasks, other nodes and the outside world. */
  private static final class Forwarding {

    private static final String IPV4 = "ipv4/ip_forward";
    private static final String IPV6 = "ipv6/conf/all/forwarding";
    private static final String LOOSE = "2";
    private static final String CLOSE_WAIT = "netfilter/nf_conntrack_tcp_timeout_close_wait";
    private static final int CLOSE_WAIT_SECONDS = 3600;

    private Forwarding() {}

    /**
     * @param present the node's network state
     * @param ingress whether the node has its interface in the ingress network
     * @return whether forwarding was off
     */
    static boolean enable(NetworkNamespace node, TransitFilter transit, Collection<KernelObject> present, Set<String> gateways,
        boolean ingress) {
      Set<String> links = new HashSet<>(gateways);
      if (ingress) {
        links.add(Mesh.INGRESS_LINK);
      }
      if (links.isEmpty()) {
        return false;
      }
      boolean wasOff = node.setting(IPV4).equals("0");
      if (wasOff) {
        transit.separate(Family.IPV4, present, gateways);
      }
      node.set(IPV4, "1");
      keepHalfClosedConnections(node);
      if (node.setting(IPV6).equals("0")) {
        wasOff = true;
        transit.separate(Family.IPV6, present, gateways);
        present.stream().filter(Link.class::isInstance).forEach(link -> keepRouter(node, ((Link) link).name()));
        node.set(IPV6, "1");
      }
      links.retainAll(present.stream().filter(Link.class::isInstance).map(link -> ((Link) link).name()).toList());
      for (String link : links) {
        // Reverse path filtering must be loose, because packets of clients may arrive on another interface than the one that
        // leads back to them. Connections from the node's loopback addresses need route_localnet.
        node.set("ipv4/conf/" + link + "/rp_filter", LOOSE);
        node.set("ipv4/conf/" + link + "/route_localnet", "1");
      }
      return wasOff;
    }

    /** By default the kernel forgets them after a minute, and a later response cannot be translated back. */
    private static void keepHalfClosedConnections(NetworkNamespace node) {
      String seconds = node.setting(CLOSE_WAIT);
      if (!seconds.isEmpty() && Long.parseLong(seconds) < CLOSE_WAIT_SECONDS) {
        node.setIfSupported(Map.of(CLOSE_WAIT, Integer.toString(CLOSE_WAIT_SECONDS)));
      }
    }

    /** Keeps accepting router advertisements. By default, a machine that forwards IPv6 ignores them. */
    private static void keepRouter(NetworkNamespace node, String link) {
      String setting = "ipv6/conf/" + link + "/accept_ra";
      if (node.setting(setting).equals("1")) {
        node.set(setting, "2");
      }
    }
  }
}
