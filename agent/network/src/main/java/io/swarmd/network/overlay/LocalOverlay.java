package io.swarmd.network.overlay;

import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.PolicyRule;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.kernel.Vxlan;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.state.Differences;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One overlay network in its namespace on this node. It remembers the kernel's state, so the cost of an update depends only on
 * what changed. It takes over what an earlier daemon left and keeps those entries until managers send others. Methods block. Not
 * thread-safe.
 */
public final class LocalOverlay implements AutoCloseable {

  /** The host's packet filter would see only half of the bridged traffic, and the gateway address must not route. */
  private static final Map<String, String> OFF = Map.of(
      "bridge/bridge-nf-call-iptables", "0", "bridge/bridge-nf-call-ip6tables", "0", "bridge/bridge-nf-call-arptables", "0",
      "ipv4/ip_forward", "0", "ipv6/conf/all/forwarding", "0");

  static final int DEFAULT_PORT = 4789;

  private final NetworkNamespace inside;
  private final Families families;
  private final SegmentLimit segmentLimit;
  private final Set<String> ports = new HashSet<>();
  private OverlaySettings settings;
  private Uplinks uplinks;
  private Set<KernelObject> peers;
  /** Whether there is an interface to other sites. */
  private boolean sites;
  /** The members on other nodes; empty until managers have sent them. */
  private Optional<ReachedPeers> reachedPeers = Optional.empty();
  private Set<KernelObject> current = new HashSet<>();
  private Optional<InnerAddress> ownAddress;
  private Set<IpAddress> beacons;

  /**
   * Creates whatever is missing of a network.
   *
   * @param inside the network's namespace, closed with this object
   */
  public LocalOverlay(NetworkNamespace inside, Families families, OverlaySettings settings, Uplinks uplinks) {
    this.inside = inside;
    this.families = families;
    this.segmentLimit = new SegmentLimit(inside);
    this.settings = settings;
    this.uplinks = uplinks;
    Set<KernelObject> left = ours(inside.read());
    // Other nodes probe these addresses, also while this daemon starts.
    this.ownAddress = InnerAddress.find(left);
    this.beacons = left.stream().filter(LinkAddress.class::isInstance).map(LinkAddress.class::cast)
        .filter(held -> held.prefixLength() == Integer.SIZE).map(LinkAddress::address).filter(Beacons::contains)
        .collect(Collectors.toUnmodifiableSet());
    this.peers = left.stream()
        .filter(object -> object instanceof Neighbour || object instanceof Forwarding).collect(Collectors.toSet());
    repair();
  }

  public OverlaySettings settings() {
    return settings;
  }

  public NetworkNamespace namespace() {
    return inside;
  }

  public int mtu() {
    return settings.mtuOver(uplinks.primary().underlay());
  }

  /** Applies new settings or uplinks. */
  public void reconfigure(OverlaySettings newSettings, Uplinks newUplinks) {
    if (!newSettings.equals(settings) || !newUplinks.equals(uplinks)) {
      if (newUplinks.primary().namespace() != uplinks.primary().namespace()) {
        removeLink(OverlayState.VXLAN);
      }
      settings = newSettings;
      uplinks = newUplinks;
      repair();
    }
  }

  /**
   * Updates the members on other nodes.
   *
   * @param place this node's own position
   */
  public void updatePeers(ClusterNetworks latest, String networkId, Peers place) {
    boolean first = reachedPeers.isEmpty();
    ReachedPeers reached = reachedPeers.orElseGet(() -> new ReachedPeers(networkId));
    reachedPeers = Optional.of(reached);
    ReachedPeers.Change change = reached.updatePeers(latest, place);
    if (first) {
      replacePeers(change.put());
    } else {
      peers.removeAll(change.removed());
      peers.addAll(change.put());
      addSites(change.put());
      Plan plan = Plan.between(supported(change.removed()), supported(change.put()));
      // New entries first, so that no packet finds none while a peer moves to another interface.
      applyPlan(new Plan(List.of(), plan.put()));
      applyPlan(new Plan(plan.removed(), List.of()));
      current.removeAll(change.removed());
      current.addAll(supported(change.put()));
    }
  }

  private Set<KernelObject> supported(Set<KernelObject> objects) {
    return objects.stream().filter(families::supports).collect(Collectors.toSet());
  }

  /** Replaces all entries for members on other nodes. */
  void replacePeers(Set<KernelObject> others) {
    peers = new HashSet<>(others);
    addSites(others);
    change();
  }

  /** Repairs differences from the kernel's actual state. Returns their number. */
  public int repair() {
    inside.setIfSupported(OFF);
    inside.addBridge(OverlayState.BRIDGE);
    readState();
    if (settings.port().isPresent() || current.stream().noneMatch(LocalOverlay::isVxlan)) {
      boolean made = addVxlan(OverlayState.VXLAN, settings.vxlanId(), uplinks.primary());
      for (Segment segment : settings.extraSegments()) {
        made |= addVxlan(segment.link(), segment.vxlanId(), uplinks.primary());
      }
      if (uplinks.tunnel().isEmpty()) {
        // An earlier daemon had a tunnel.
        peers.removeIf(LocalOverlay::isBehindTunnel);
      }
      sites = peers.stream().anyMatch(LocalOverlay::isBehindTunnel) || expectsTunnelledTraffic();
      if (sites) {
        made |= addSites();
      } else if (current.removeIf(LocalOverlay::isSitesLink)) {
        removeLink(OverlayState.SITES);
      }
      if (made) {
        readState();
      }
    }
    int changes = change();
    if (sites) {
      isolateUplinks();
    }
    return changes;
  }

  /** Until managers have sent the members, the interface of an earlier daemon stays. */
  private boolean expectsTunnelledTraffic() {
    return uplinks.tunnel().isPresent() && reachedPeers.map(reached -> reached.from.expectsTunnelledTraffic())
        .orElseGet(() -> current.stream().anyMatch(LocalOverlay::isSitesLink));
  }

  private static boolean isSitesLink(KernelObject object) {
    return object instanceof Link link && link.name().equals(OverlayState.SITES);
  }

  /** Stops forwarding frames between remote nodes: while a task moves, they could loop forever. */
  private void isolateUplinks() {
    inside.isolate(OverlayState.VXLAN);
    inside.isolate(OverlayState.SITES);
  }

  private void removeLink(String name) {
    inside.change(List.of(new Link(name, 0, Optional.empty(), Optional.empty())), List.of());
  }

  private boolean addVxlan(String name, int id, Uplinks.Uplink uplink) {
    return uplink.namespace().addVxlan(
        new Vxlan(name, id, settings.port().orElse(DEFAULT_PORT), uplink.underlay().address(), mtu()), inside);
  }

  /** Creates the interface to other sites for the first member there, or for the first peer on the internet. */
  private void addSites(Set<KernelObject> put) {
    if (!sites && (expectsTunnelledTraffic() || put.stream().anyMatch(LocalOverlay::isBehindTunnel))) {
      addSites();
      Link link = new Link(OverlayState.SITES, mtu(), Optional.empty(), Optional.of(OverlayState.BRIDGE));
      inside.change(List.of(), List.of(link));
      current.add(link);
      sites = true;
      isolateUplinks();
    }
  }

  private boolean addSites() {
    Uplinks.Uplink tunnel = uplinks.tunnel().orElseThrow(() ->
        new IllegalStateException("this node has no tunnel to other sites, where tasks of network " + settings.name() + " are"));
    segmentLimit.apply(tunnel.underlay());
    return addVxlan(OverlayState.SITES, settings.vxlanId(), tunnel);
  }

  private static boolean isBehindTunnel(KernelObject entry) {
    return (entry instanceof Forwarding forwarding && forwarding.link().equals(OverlayState.SITES))
        || (entry instanceof Neighbour neighbour && neighbour.link().equals(OverlayState.SITES));
  }

  private static boolean isVxlan(KernelObject object) {
    return object instanceof Link link && isVxlan(link.name());
  }

  /** Returns whether the interface is a VXLAN interface of an overlay network. */
  public static boolean isVxlan(String link) {
    return OverlayState.isVxlan(link);
  }

  private void readState() {
    current = ours(inside.read());
    updatePorts(current);
  }

  private void updatePorts(Collection<? extends KernelObject> objects) {
    ports.clear();
    objects.stream().filter(LocalOverlay::isMemberPort).forEach(port -> ports.add(((Link) port).name()));
  }

  /** Returns whether an object in a network's namespace is a bridge port of a task or of the node itself. */
  public static boolean isMemberPort(KernelObject object) {
    return object instanceof Link link && link.name().startsWith(OverlayState.PORT);
  }

  private int change() {
    Set<KernelObject> wanted = OverlayState.wanted(settings, mtu(), ports, sites, ownAddress);
    wanted.addAll(peers);
    wanted.addAll(Beacons.onBridge(beacons));
    wanted.removeIf(object -> !families.supports(object));
    Plan plan = Plan.between(current, wanted);
    applyPlan(plan);
    current = wanted;
    return plan.size();
  }

  private void applyPlan(Plan plan) {
    if (!plan.isEmpty()) {
      try {
        inside.change(plan.removed(), plan.put());
      } catch (KernelException refusal) {
        readState();
        throw refusal;
      }
    }
  }

  private static Set<KernelObject> ours(Collection<KernelObject> actual) {
    return actual.stream().filter(object -> switch (object) {
      case Link link -> true;
      case LinkAddress address -> address.link().equals(OverlayState.BRIDGE);
      case Neighbour neighbour -> OverlayState.isVxlan(neighbour.link());
      case Forwarding forwarding -> OverlayState.isVxlan(forwarding.link());
      default -> false;
    }).collect(Collectors.toCollection(HashSet::new));
  }

  /**
   * Creates an interface in advance for a later member. It is not attached to the bridge before {@link #admit}, and does not keep
   * the network in use.
   *
   * @param name the temporary name of its peer, which must differ from those of bridge ports
   */
  public void precreate(String name, NetworkNamespace place, String link) {
    place.addVeth(link, inside, name, mtu());
  }

  /** Renames an interface that was created in advance, before its member calls {@link #join} with this port. */
  public void admit(String name, String port) {
    inside.rename(name, port);
  }

  /**
   * Connects a member on this node to the bridge.
   *
   * @param port the bridge port, whose name begins with {@link OverlayState#PORT}
   * @param place the namespace of the member's interface
   * @param wanted the state that the member's interface must have
   */
  public void join(String port, NetworkNamespace place, String link, List<KernelObject> wanted) {
    place.addVeth(link, inside, port, mtu());
    Link end = new Link(port, mtu(), Optional.empty(), Optional.of(OverlayState.BRIDGE));
    inside.change(List.of(), List.of(end));
    place.change(List.of(), wanted.stream().filter(families::supports).toList());
    ports.add(port);
    current.add(end);
  }

  /**
   * Lets other nodes reach swarmd in this namespace, which is that of the ingress network.
   *
   * @param leg this node's addresses in the network, with the prefix length of their subnet
   * @return the address at which they do
   */
  public Optional<IpAddress> addInnerAddress(List<String> leg) {
    Optional<InnerAddress> wanted = InnerAddress.of(leg);
    if (!wanted.equals(ownAddress)) {
      ownAddress = wanted;
      change();
    }
    return wanted.map(InnerAddress::address);
  }

  /** Returns the {@link Beacons} that this node answers for, which may be those of an earlier daemon. */
  public Set<IpAddress> beacons() {
    return beacons;
  }

  public void setBeacons(Set<IpAddress> live) {
    if (!live.equals(beacons)) {
      Plan plan = Plan.between(Beacons.onBridge(beacons), Beacons.onBridge(live));
      beacons = Set.copyOf(live);
      applyPlan(plan);
      plan.removed().forEach(current::remove);
      current.addAll(plan.put());
    }
  }

  /** Returns the VXLAN interface that leads to a member on another node; empty if this node cannot send there. */
  public Optional<String> linkTo(String nodeId, IpAddress member) {
    return reachedPeers.flatMap(reached ->
        Optional.ofNullable(reached.state.nodes().get(nodeId)).flatMap(node -> reached.from.link(node, member)));
  }

  /** Returns the interfaces that lead to other nodes. */
  public List<String> vxlanLinks() {
    List<String> links = new ArrayList<>(List.of(OverlayState.VXLAN));
    settings.extraSegments().forEach(segment -> links.add(segment.link()));
    if (sites) {
      links.add(OverlayState.SITES);
    }
    return links;
  }

  /** Deletes a bridge port and its peer. Missing ones are ignored. */
  public void part(String port) {
    removeLink(port);
    ports.remove(port);
  }

  /** Returns the bridge ports of members on this node, as last read. */
  public Set<String> ports() {
    return Set.copyOf(ports);
  }

  /** Returns whether the kernel has a bridge port of a member. Ports disappear on their own with the member's namespace. */
  public boolean isUsed() {
    updatePorts(inside.links());
    return !ports.isEmpty();
  }

  /** Closes the namespace handle. Traffic continues. */
  @Override
  public void close() {
    inside.close();
  }

  /**
   * The members of one network on other nodes, and where they are. The cost of an update depends only on what changed: one more
   * task costs the same with ten and with ten thousand tasks.
   */
  static final class ReachedPeers {

    /** The difference between the previous and the current entries. */
    record Change(Set<KernelObject> removed, Set<KernelObject> put) {}

    private final String networkId;
    private final Map<String, Map<String, NetworkEndpoint>> tasksByAddress = new HashMap<>();
    /** The entries by the first address of a task, or by the id of a node. */
    private final Map<String, Set<KernelObject>> entries = new HashMap<>();
    private ClusterNetworks state = ClusterNetworks.NOTHING;
    private Peers from = new Peers("", Optional.empty(), false, List.of(), new Peers.TunnelUse.Nowhere());

    ReachedPeers(String networkId) {
      this.networkId = networkId;
    }

    /** @param place this node's own position, which determines the members it reaches */
    Change updatePeers(ClusterNetworks next, Peers place) {
      Set<String> touched = new HashSet<>();
      if (!place.equals(from)) {
        touched.addAll(entries.keySet());
        tasksByAddress.clear();
        state = ClusterNetworks.NOTHING;
        from = place;
      }
      Set<String> moved = new HashSet<>();
      Differences.between(state.nodes(), next.nodes(), node -> false, (was, is) -> {
        String id = is.or(() -> was).orElseThrow().getNodeId();
        touched.add(id);
        if (!was.flatMap(from::target).equals(is.flatMap(from::target))) {
          moved.add(id);
        }
      });
      Differences.between(state.members(networkId).endpoints(), next.members(networkId).endpoints(),
          task -> moved.contains(task.getNodeId()), (was, is) -> {
            was.ifPresent(task -> tasksAt(task, touched).remove(task.getTaskId()));
            is.ifPresent(task -> tasksAt(task, touched).put(task.getTaskId(), task));
          });
      state = next;
      return updateEntries(touched);
    }

    private Map<String, NetworkEndpoint> tasksAt(NetworkEndpoint task, Set<String> touched) {
      String address = task.getAddressesCount() == 0 ? "" : task.getAddresses(0);
      touched.add(address);
      return tasksByAddress.computeIfAbsent(address, any -> new HashMap<>());
    }

    private Change updateEntries(Set<String> touched) {
      Set<KernelObject> removed = new HashSet<>();
      Set<KernelObject> put = new HashSet<>();
      for (String key : touched) {
        tasksByAddress.remove(key, Map.of());
        Set<KernelObject> now = state.nodes().containsKey(key) ? from.to(state.nodes().get(key)) : owner(key)
            .map(task -> from.to(task, state.nodes().get(task.getNodeId()))).orElse(Set.of());
        Set<KernelObject> before = now.isEmpty() ? entries.remove(key) : entries.put(key, now);
        removed.addAll(before == null ? Set.of() : before);
        put.addAll(now);
      }
      Set<KernelObject> same = new HashSet<>(removed);
      same.retainAll(put);
      removed.removeAll(same);
      put.removeAll(same);
      return new Change(removed, put);
    }

    /**
     * Returns the task that owns an address. Two tasks may have the same address for a moment after it was reassigned; the one
     * that takes connections owns it.
     */
    private Optional<NetworkEndpoint> owner(String address) {
      Collection<NetworkEndpoint> tasks = tasksByAddress.getOrDefault(address, Map.of()).values();
      return tasks.stream().filter(NetworkEndpoint::getServing).findFirst().or(() -> tasks.stream().findFirst());
    }
  }

  /**
   * The changes that turn a namespace's actual state into the wanted one. Objects with the same key and other values are replaced
   * in place, so they are never missing. Interfaces are never removed here: they disappear with the member they lead to.
   */
  private record Plan(List<KernelObject> removed, List<KernelObject> put) {

    /** Identifies an object regardless of its values. */
    private record Key(Class<?> kind, Object name, Object part) {

      static Key of(KernelObject object) {
        return switch (object) {
          case Link link -> new Key(Link.class, link.name(), "");
          case LinkAddress held -> new Key(LinkAddress.class, held.link(), held.address());
          case Neighbour neighbour -> new Key(Neighbour.class, neighbour.link(), neighbour.address());
          case Forwarding forwarding -> new Key(Forwarding.class, forwarding.link(), forwarding.mac());
          case Route route -> new Key(Route.class, route.table(), route.destination());
          case PolicyRule rule -> new Key(PolicyRule.class, rule, "");
        };
      }
    }

    /** @param actual only objects that swarmd manages, since all others would be removed */
    static Plan between(Collection<KernelObject> actual, Collection<KernelObject> wanted) {
      Map<Key, KernelObject> there = byKey(actual);
      Map<Key, KernelObject> should = byKey(wanted);
      return new Plan(
          there.entrySet().stream().filter(held -> !should.containsKey(held.getKey()) && !(held.getValue() instanceof Link))
              .map(Map.Entry::getValue).toList(),
          should.entrySet().stream().filter(want -> !satisfies(there.get(want.getKey()), want.getValue()))
              .map(Map.Entry::getValue).sorted(Comparator.comparing(Plan::order)).toList());
    }

    private static Map<Key, KernelObject> byKey(Collection<KernelObject> objects) {
      Map<Key, KernelObject> byKey = new HashMap<>();
      objects.forEach(object -> byKey.put(Key.of(object), object));
      return byKey;
    }

    /** Returns whether an object is as wanted. Unset values of a wanted interface match any value. */
    private static boolean satisfies(KernelObject actual, KernelObject wanted) {
      if (actual instanceof Link there && wanted instanceof Link link) {
        return (link.mtu() == 0 || link.mtu() == there.mtu())
            && (link.mac().isEmpty() || link.mac().equals(there.mac()))
            && link.bridge().equals(there.bridge());
      }
      return wanted.equals(actual);
    }

    /** Interfaces come first, because the other objects refer to them. */
    private static int order(KernelObject object) {
      return switch (object) {
        case Link link -> 0;
        case LinkAddress held -> 1;
        default -> 2;
      };
    }

    boolean isEmpty() {
      return removed.isEmpty() && put.isEmpty();
    }

    /** Returns the number of changed objects. */
    int size() {
      return removed.size() + put.size();
    }
  }
}
