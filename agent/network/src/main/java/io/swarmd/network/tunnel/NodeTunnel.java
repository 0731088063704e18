package io.swarmd.network.tunnel;

import com.google.protobuf.ByteString;
import io.swarmd.api.Node;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.TunnelReport;
import io.swarmd.loop.Environment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NamespaceGone;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.PolicyRule;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.overlay.Underlay;
import io.swarmd.network.overlay.Uplinks.Uplink;
import io.swarmd.network.rules.Chain;
import io.swarmd.network.rules.RuleTable;
import io.swarmd.network.state.ClusterNetworks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's end of the encrypted tunnels to other nodes: a WireGuard interface in a network namespace of its own. Nothing else
 * leads out of that namespace, so traffic that is to be encrypted cannot leave otherwise, even while the interface is missing.
 * The interface and its traffic continue when this object is closed. Methods block. Not thread-safe, except {@link #report} and
 * {@link #missing}.
 */
public final class NodeTunnel implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(NodeTunnel.class);

  private static final String LINK = "wg0";

  /** WireGuard's per-packet overhead over IPv6. */
  private static final int OVERHEAD_BYTES = 80;

  /** The MTU between sites. Machines within a site may use a larger one. */
  private static final int INTERNET_MTU = 1500;

  private static final String FORWARD = "ipv4/ip_forward";
  /** A relay sends packets back through the interface they came from, which would make the kernel send redirects. */
  private static final Map<String, String> SETTINGS = Map.of(
      "ipv4/conf/all/send_redirects", "0", "ipv4/conf/default/send_redirects", "0",
      "ipv6/conf/all/disable_ipv6", "1", "ipv6/conf/default/disable_ipv6", "1");
  private static final Subnet DEFAULT_ROUTE = new Subnet(IpAddress.ofIpv4(0), 0);
  /**
   * Tasks of unencrypted networks send larger packets than fit. A VXLAN interface that sees that in its route drops them and
   * answers by ICMP, which loses datagrams and may never reach the clients of published ports. So it finds a route without a
   * limit first. A mark then selects the real route, on which the packet is fragmented inside the tunnel.
   */
  private static final Route UNLIMITED_ROUTE = new Route(100, DEFAULT_ROUTE, Optional.empty(), LINK, 65_520);
  private static final PolicyRule UNMARKED = new PolicyRule(false, 100, "lo", 0, 1, UNLIMITED_ROUTE.table());
  private static final RuleTable MARK_ALL = new RuleTable("ip", "swarmd_tunnel", Map.of(),
      Map.of("leaving", new Chain(Optional.of("type route hook output priority 0"), List.of("meta mark set 1"))));

  private final Environment environment;
  private final String nodeId;
  private final Kernel kernel;
  private final String namespace;
  private final TunnelSettings settings;
  private final IntSupplier mtu;
  private final Runnable changed;
  private final LastReport lastReport;
  private Optional<SavedKey> savedKey = Optional.empty();
  private Optional<NetworkNamespace> inside = Optional.empty();
  private Optional<TunnelPeers> peers = Optional.empty();
  private ReachabilityDetector reachability = new ReachabilityDetector(Set.of());
  private Optional<IpAddress> address = Optional.empty();
  private Optional<Uplink> uplink = Optional.empty();
  private ClusterNetworks state = ClusterNetworks.NOTHING;
  private PublicPeers publicPeers = PublicPeers.NONE;
  private PeerPlan plan = PeerPlan.NONE;
  private Optional<Boolean> forwarding = Optional.empty();
  private List<String> ownAddresses = List.of();
  private volatile Optional<TunnelReport> report = Optional.empty();
  private volatile String missing;

  /**
   * @param namespace the name of the namespace for the interface
   * @param mtu returns the MTU of this node's interface to the other machines
   * @param changed called when there is something new to report
   */
  public NodeTunnel(Environment environment, String nodeId, Kernel kernel, String namespace, TunnelSettings settings,
      IntSupplier mtu, Runnable changed) {
    this.environment = environment;
    this.nodeId = nodeId;
    this.kernel = kernel;
    this.namespace = namespace;
    this.settings = settings;
    this.mtu = mtu;
    this.changed = changed;
    this.lastReport = new LastReport(settings.lastReport());
    this.missing = settings.missing();
  }

  /** Creates the interface, or takes over the one of an earlier daemon. If that fails, {@link #missing} says why. */
  public void open() {
    if (settings.wireGuard().isEmpty()) {
      return;
    }
    closeDevice();
    ownAddresses = addresses(kernel.own().read());
    try {
      NetworkNamespace place = namespace();
      TunnelPeers opened = new TunnelPeers(settings.wireGuard().get().open(kernel.own(), place, LINK, settings.port()));
      peers = Optional.of(opened);
      forwarding = Optional.empty();
      plan = PeerPlan.NONE;
      if (uplink.isEmpty()) {
        takeOver(place, opened.device().publicKey());
      }
      configureLink();
      missing = "";
      update(state);
    } catch (KernelException rejection) {
      if (!rejection.getMessage().equals(missing)) {
        log.warn("this node has no encrypted networks, and no tunnels to other sites: {}", rejection.getMessage());
      }
      missing = rejection.getMessage();
      closeDevice();
    }
    writeReport();
  }

  /** Opens the namespace of the interface, and creates it if it does not exist or was deleted. */
  private NetworkNamespace namespace() {
    try {
      inside.ifPresent(NetworkNamespace::links);
    } catch (NamespaceGone gone) {
      settings.wireGuard().orElseThrow().remove(inside.orElseThrow(), LINK);
      inside.orElseThrow().close();
      inside = Optional.empty();
    }
    inside = inside.or(() -> Optional.of(kernel.create(namespace, SETTINGS)));
    return inside.get();
  }

  /** Restores the state of an earlier daemon. */
  private void takeOver(NetworkNamespace place, PublicKey key) {
    reachability = new ReachabilityDetector(lastReport.unreachable(key));
    address = address.or(() -> place.read().stream().filter(LinkAddress.class::isInstance)
        .map(held -> ((LinkAddress) held).address()).findFirst());
  }

  private void closeDevice() {
    peers.ifPresent(TunnelPeers::close);
    peers = Optional.empty();
  }

  /** Gives the interface its address, its MTU and the routes to all other nodes. */
  private void configureLink() {
    NetworkNamespace place = inside.orElseThrow();
    boolean large = mtu.getAsInt() > INTERNET_MTU;
    List<KernelObject> wanted = new ArrayList<>(List.of(
        new Link(LINK, mtu.getAsInt() - OVERHEAD_BYTES, Optional.empty(), Optional.empty())));
    address.ifPresent(own -> wanted.add(new LinkAddress(LINK, own, 32)));
    wanted.add(new Route(Route.MAIN, DEFAULT_ROUTE, Optional.empty(), LINK, large ? INTERNET_MTU - OVERHEAD_BYTES : 0));
    if (large) {
      plan.neighbours().forEach(other -> wanted.add(new Route(Route.MAIN, new Subnet(other, 32), Optional.empty(), LINK)));
    }
    wanted.addAll(List.of(UNLIMITED_ROUTE, UNMARKED));
    Set<KernelObject> actual = place.read();
    if (place.listTable(MARK_ALL.family(), MARK_ALL.name()).isEmpty()) {
      place.filter(MARK_ALL.replacing());
    }
    place.change(actual.stream().filter(object -> object instanceof LinkAddress || object instanceof Route)
        .filter(object -> !wanted.contains(object)).toList(),
        wanted.stream().filter(object -> actual.stream().noneMatch(has -> isAsWanted(has, object))).toList());
    uplink = address.map(own -> new Uplink(place, new Underlay(own, mtu.getAsInt(), OVERHEAD_BYTES)));
  }

  private static boolean isAsWanted(KernelObject actual, KernelObject wanted) {
    return actual.equals(wanted)
        || actual instanceof Link has && wanted instanceof Link link && has.name().equals(link.name()) && has.mtu() == link.mtu();
  }

  /**
   * Returns the uplink for encrypted traffic. Unchanged while the interface is missing. Empty until this node has a tunnel
   * address.
   */
  public Optional<Uplink> uplink() {
    return uplink;
  }

  /** Applies the address that the managers assigned. Generates a new key if they reject the current one as a duplicate. */
  public void configure(Node known) {
    Optional<IpAddress> given = IpAddress.parse(known.getTunnel().getAddress());
    if (given.isPresent() && !given.equals(address)) {
      address = given;
      if (peers.isPresent()) {
        configureLink();
      }
    }
    ByteString refused = known.getDescription().getTunnel().getPublicKey();
    if (!known.getTunnel().getRefusal().isEmpty()
        && peers.filter(used -> used.device().publicKey().bytes().equals(refused)).isPresent()) {
      log.warn("this node gets a new WireGuard key, because the managers reject the old one: {}", known.getTunnel().getRefusal());
      settings.wireGuard().orElseThrow().remove(inside.orElseThrow(), LINK);
      open();
    }
  }

  /** Keeps the key that the managers have distributed in a file, for {@link #restoreKey}. */
  public void saveKeyIn(Path file) {
    savedKey = Optional.of(new SavedKey(file, nodeId));
  }

  /**
   * Returns to the key that other nodes know, because no manager can distribute a new one. Otherwise a new key is better after a
   * reboot: it makes peers drop their sessions at once, which takes those behind NAT up to three minutes.
   */
  public void restoreKey() {
    Optional<byte[]> key = savedKey.flatMap(file -> file.load(addresses(kernel.own().read())));
    if (key.isPresent() && peers.isPresent()) {
      peers.get().device().setPrivateKey(key.get());
      writeReport();
    }
  }

  private void saveKey() {
    if (isKeyDistributed()) {
      savedKey.ifPresent(file -> file.save(peers.orElseThrow().device(), plan.own().getDataAddress()));
    }
  }

  private boolean isKeyDistributed() {
    return peers.orElseThrow().device().publicKey().bytes().equals(plan.own().getTunnel().getPublicKey());
  }

  /** Sets the peers on the internet, for the next {@link #update}. */
  public void setPublicPeers(PublicPeers latest) {
    publicPeers = latest;
  }

  public PublicPeers publicPeers() {
    return publicPeers;
  }

  /** Returns whether a user has turned the tunnel off. Thread-safe. */
  public boolean isDisabled() {
    return settings.disabled();
  }

  /** Exchanges packets with the nodes that this state requires, and forwards packets if it makes this node a relay. */
  public void update(ClusterNetworks latest) {
    state = latest;
    PeerPlan latestPlan = PeerPlan.of(nodeId, latest, publicPeers);
    if (peers.isPresent() && state != ClusterNetworks.NOTHING && !latestPlan.equals(plan)) {
      latestPlan.peers().ifPresent(wanted -> peers.get().set(wanted, environment.now()));
      boolean relay = latestPlan.own().getTunnel().getRelay();
      if (!forwarding.equals(Optional.of(relay))) {
        inside.orElseThrow().set(FORWARD, relay ? "1" : "0");
        forwarding = Optional.of(relay);
      }
      plan = latestPlan;
      if (mtu.getAsInt() > INTERNET_MTU) {
        configureLink();
      }
      saveKey();
    }
  }

  /**
   * Checks which nodes respond, and repairs peers that others changed. Called every few seconds. Recreates a missing interface,
   * with a new key.
   *
   * @return the number of repaired peers
   */
  public int watch() {
    if (peers.isEmpty() && uplink.isPresent()) {
      open();
    }
    if (peers.isEmpty()) {
      return 0;
    }
    int repaired = 1;
    try {
      inside.orElseThrow().links();
      repaired = peers.get().repair(environment.now());
      checkReachability();
      saveKey();
    } catch (KernelException gone) {
      log.warn("recreating the unresponsive WireGuard interface: {}", gone.getMessage());
      open();
    }
    writeReport();
    return repaired;
  }

  private void checkReachability() {
    // Peers respond only while they accept this node's key.
    if (isKeyDistributed()) {
      Map<String, PeerStatus> found = peers.get().found();
      found.keySet().removeIf(id -> !state.isReady(id) || !plan.isUsed(state.nodes().get(id)));
      reachability.check(Duration.ofNanos(environment.monotonicNanos()), found, peers.get().wanted(), relays());
    }
  }

  /** Returns the relays that this node can use. A relay itself has none: the others know better whether they need it. */
  private Set<String> relays() {
    return plan.own().getTunnel().getRelay() ? Set.of() : state.nodes().values().stream()
        .filter(node -> node.getTunnel().getRelay() && node.getReady()).map(NetworkNode::getNodeId).collect(Collectors.toSet());
  }

  /** Repairs everything that others changed, and tries again what failed. Returns the number of repaired peers. */
  public int repair() {
    if (peers.isEmpty()) {
      open();
      return 0;
    }
    int repaired = watch();
    if (peers.isPresent()) {
      configureLink();
    }
    ownAddresses = addresses(kernel.own().read());
    writeReport();
    return repaired;
  }

  private void writeReport() {
    Optional<TunnelReport> now = peers.map(used -> TunnelReport.newBuilder()
        .setPublicKey(used.device().publicKey().bytes()).setPort(used.device().port())
        .setOutsideEndpoint(settings.outside().get()).addAllOwnAddresses(ownAddresses)
        .addAllUnreachableNodeIds(reachability.unreachable()).build());
    if (!now.equals(report)) {
      report = now;
      now.ifPresent(lastReport::write);
      changed.run();
    }
  }

  private static List<String> addresses(Collection<KernelObject> own) {
    return own.stream().filter(LinkAddress.class::isInstance).map(held -> ((LinkAddress) held).address()).distinct().sorted()
        .map(IpAddress::toString).toList();
  }

  /** Returns the report for the managers; empty while this node has no tunnel. */
  public Optional<TunnelReport> report() {
    return report;
  }

  /** Returns why this node has no tunnel, or an empty text. */
  public String missing() {
    return missing;
  }

  /** Removes the interface, and with it this node's key. */
  public void erase() {
    savedKey.ifPresent(SavedKey::delete);
    closeDevice();
    inside.ifPresent(place -> settings.wireGuard().orElseThrow().remove(place, LINK));
    uplink = Optional.empty();
    lastReport.delete();
  }

  @Override
  public void close() {
    closeDevice();
    inside.ifPresent(NetworkNamespace::close);
  }
}
