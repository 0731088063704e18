package io.swarmd.network;

import io.swarmd.api.Network;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.overlay.Families;
import io.swarmd.network.overlay.LocalOverlay;
import io.swarmd.network.overlay.OverlaySettings;
import io.swarmd.network.overlay.Peers;
import io.swarmd.network.overlay.Uplinks;
import io.swarmd.network.overlay.Uplinks.Uplink;
import io.swarmd.network.overlay.VxlanFilter;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.tunnel.PublicPeers;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The overlay networks that exist on this node: those that its tasks or its ingress interface use. A network is created for its
 * first user and removed after the last. Methods block. Not thread-safe.
 */
final class Overlays {

  private final KernelNames names;
  private final Kernel kernel;
  private final Families families;
  private final NameService resolver;
  private final TrafficPaths paths;
  private final VxlanFilter filter;
  private final Map<String, LocalOverlay> byId = new HashMap<>();
  private final String nodeId;
  private ClusterNetworks state = ClusterNetworks.NOTHING;
  private Optional<Uplink> tunnel = Optional.empty();
  private PublicPeers publicPeers = PublicPeers.NONE;
  private int dataPort;

  Overlays(Kernel kernel, Families families, NameService resolver, TrafficPaths paths) {
    this.nodeId = paths.nodeId();
    this.names = new KernelNames(nodeId);
    this.kernel = kernel;
    this.families = families;
    this.resolver = resolver;
    this.paths = paths;
    this.filter = new VxlanFilter(paths.own());
  }

  VxlanFilter filter() {
    return filter;
  }

  /**
   * Returns a network for a new member, and creates it if necessary.
   *
   * @throws RuntimeException with a message for users when this node cannot support the network
   */
  LocalOverlay getOrCreate(Network network) {
    OverlaySettings settings = settings(network);
    if (NetworkTraits.encrypted(network) && !settings.tunnelled()) {
      throw new IllegalStateException("network " + settings.name() + " is encrypted by IPsec, which only Docker Engines can do");
    }
    LocalOverlay existing = byId.get(network.getId());
    if (existing != null) {
      existing.reconfigure(settings, paths.uplinks(settings));
      return existing;
    }
    removeUnused(other -> !Collections.disjoint(other.settings().vxlanIds(), settings.vxlanIds()));
    return create(network, settings);
  }

  /** Returns whether the network exists here. It may have been unused for a moment. */
  boolean has(String networkId) {
    return byId.containsKey(networkId);
  }

  Collection<LocalOverlay> all() {
    return List.copyOf(byId.values());
  }

  Optional<LocalOverlay> get(String networkId) {
    return Optional.ofNullable(byId.get(networkId));
  }

  /** Returns the latest settings. The data port is the same for the whole cluster. */
  private OverlaySettings settings(Network network) {
    Optional<CarriedNetwork> latest = state.members(network.getId()).network();
    return OverlaySettings.of(latest.map(CarriedNetwork::getNetwork).orElse(network),
        latest.map(CarriedNetwork::getDataPort).orElse(dataPort));
  }

  /** Sets the UDP port of the cluster's VXLAN traffic. Zero means unknown. */
  void dataPort(int port) {
    dataPort = port;
  }

  private LocalOverlay create(Network network, OverlaySettings settings) {
    Uplinks uplinks = paths.uplinks(settings);
    NetworkNamespace namespace = kernel.create(names.overlay(network.getId()));
    try {
      LocalOverlay created = new LocalOverlay(namespace, families, settings, uplinks);
      byId.put(network.getId(), created);
      updateFilter();
      resolver.attachNetwork(namespace, network.getId(),
          settings.gateways().stream().filter(families::supports).map(LinkAddress::address).toList());
      updateMembers(network.getId(), created);
      return created;
    } catch (RuntimeException failure) {
      byId.remove(network.getId());
      namespace.close();
      throw failure;
    }
  }

  private void updateMembers(String networkId, LocalOverlay overlay) {
    Optional<CarriedNetwork> network = state.members(networkId).network();
    OverlaySettings settings = network.map(known -> settings(known.getNetwork())).orElse(overlay.settings());
    Uplinks uplinks = paths.uplinks(settings);
    overlay.reconfigure(settings, uplinks);
    if (state != ClusterNetworks.NOTHING) {
      boolean ingress = network.filter(known -> NetworkTraits.ingress(known.getNetwork())).isPresent();
      overlay.updatePeers(state, networkId, new Peers(nodeId, Optional.of(uplinks.primary().underlay().address()), ingress,
          settings.extraSegments(), paths.tunnelUse(settings, state)));
    }
  }

  /** Writes the changes since the previous state. Returns whether the kernel accepted all of them. */
  boolean update(ClusterNetworks latest) {
    ClusterNetworks before = state;
    state = latest;
    boolean adopted = adopt();
    boolean filtered = updateFilter();
    boolean sameNodes = latest.nodes().equals(before.nodes()) && paths.tunnel().uplink().equals(tunnel)
        && paths.tunnel().publicPeers().equals(publicPeers);
    tunnel = paths.tunnel().uplink();
    publicPeers = paths.tunnel().publicPeers();
    return byId.entrySet().stream()
        .filter(each -> !sameNodes || latest.members(each.getKey()) != before.members(each.getKey()))
        .map(each -> BestEffort.of("bring network " + each.getValue().settings().name() + " up to date",
            () -> updateMembers(each.getKey(), each.getValue())))
        .reduce(adopted && filtered, Boolean::logicalAnd);
  }

  /** Returns whether the kernel accepted the rules. */
  private boolean updateFilter() {
    return state == ClusterNetworks.NOTHING || BestEffort.of("accept VXLAN only from nodes", () -> filter.update(
        byId.values().stream().map(LocalOverlay::settings).toList(), paths.underlay().current().address(),
        dataAddresses(_ -> true), dataAddresses(paths.tunnel().publicPeers()::acceptsClearText)));
  }

  private List<IpAddress> dataAddresses(Predicate<String> nodeIds) {
    return state.nodes().values().stream().filter(node -> nodeIds.test(node.getNodeId()))
        .flatMap(node -> IpAddress.parse(node.getDataAddress()).stream()).toList();
  }

  /** Takes over networks that an earlier daemon left, once the managers have described them. */
  private boolean adopt() {
    List<Network> unknown = state.networks().values().stream().flatMap(members -> members.network().stream())
        .map(CarriedNetwork::getNetwork).filter(network -> !byId.containsKey(network.getId())).toList();
    Set<String> left = unknown.isEmpty() ? Set.of() : kernel.names(names.overlayPrefix());
    return unknown.stream().filter(network -> left.contains(names.overlay(network.getId())))
        .map(network -> BestEffort.of("take over network " + network.getSpec().getAnnotations().getName(), () ->
            getOrCreate(network)))
        .reduce(true, Boolean::logicalAnd);
  }

  /**
   * Repairs differences between the networks and the kernel's state, and removes unused networks. Returns the number of repairs.
   */
  int repair() {
    BestEffort.of("find this node's address", paths.underlay()::refresh);
    int repaired = byId.values().stream().mapToInt(overlay ->
        BestEffort.count("repair network " + overlay.settings().name(), () -> {
          overlay.reconfigure(overlay.settings(), paths.uplinks(overlay.settings()));
          return overlay.repair();
        })).sum();
    removeUnused();
    sweep();
    return repaired;
  }

  void removeUnused() {
    BestEffort.of("remove unused networks", () -> removeUnused(overlay -> true));
  }

  /** Deletes unused networks that an earlier daemon left. */
  void sweep() {
    Set<String> known = byId.keySet().stream().map(names::overlay).collect(Collectors.toSet());
    kernel.names(names.overlayPrefix()).stream().filter(name -> !known.contains(name))
        .forEach(name -> BestEffort.of("inspect the namespace " + name, () -> removeLeftover(name)));
  }

  private void removeUnused(Predicate<LocalOverlay> which) {
    Set.copyOf(byId.keySet()).forEach(id -> {
      LocalOverlay overlay = byId.get(id);
      if (which.test(overlay) && !overlay.isUsed()) {
        byId.remove(id);
        resolver.detachNetwork(id);
        overlay.close();
        KernelNames.delete(kernel, names.overlay(id));
      }
    });
  }

  private void removeLeftover(String name) {
    try (NetworkNamespace left = kernel.create(name)) {
      if (left.read().stream().noneMatch(LocalOverlay::isMemberPort)) {
        KernelNames.delete(kernel, name);
      }
    }
  }

  /** Returns the bridge ports of all members on this node. */
  Set<String> ports() {
    return byId.values().stream().flatMap(overlay -> overlay.ports().stream()).collect(Collectors.toSet());
  }

  /** Removes a member's bridge port from whichever network has it. */
  void removePort(String port) {
    byId.values().forEach(overlay -> overlay.part(port));
  }

  void close() {
    byId.values().forEach(LocalOverlay::close);
  }
}
