package io.swarmd.network;

import io.swarmd.agent.system.Sockets;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.overlay.EngineAddresses;
import io.swarmd.network.overlay.Leg;
import io.swarmd.network.overlay.LocalOverlay;
import io.swarmd.network.state.ClusterNetworks;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * This node's own interface in the ingress network, through which published ports reach tasks on other nodes. It has the MAC
 * address that the other nodes expect. It has no IP address of the network, because that address may be in use on the network
 * between the machines. Methods block. Not thread-safe.
 */
final class IngressLeg {

  private static final String PORT = KernelNames.port(KernelNames.INGRESS);

  private final NetworkNamespace own;
  private final Overlays overlays;
  private Optional<Joined> joined = Optional.empty();
  private boolean engines;
  /** The rules that let Docker Engines reach this interface, as last written to the kernel. */
  private String writtenRules = "";

  /** The socket for other nodes, if requested. */
  private Optional<ServerSocketChannel> listener = Optional.empty();

  /** @param inner where other nodes reach swarmd */
  private record Joined(LocalOverlay overlay, List<String> addresses, Optional<IpAddress> inner) {}

  IngressLeg(NetworkNamespace own, Overlays overlays) {
    this.own = own;
    this.overlays = overlays;
  }

  /** Creates, updates or removes the interface, as the managers specify. */
  void update(Node node) {
    Optional<NetworkAttachment> wanted = node.getAttachmentsList().stream()
        .filter(attachment -> NetworkTraits.ingress(attachment.getNetwork()) && attachment.getAddressesCount() > 0)
        .findFirst();
    if (wanted.isPresent()) {
      LocalOverlay overlay = overlays.getOrCreate(wanted.get().getNetwork());
      overlay.join(PORT, own, KernelNames.INGRESS,
          List.of(new Leg(wanted.get().getAddressesList()).link(KernelNames.INGRESS, overlay.mtu())));
      if (!writtenRules.isEmpty() && !EngineAddresses.hasRules(overlay.namespace())) {
        writtenRules = "";
      }
      List<String> addresses = wanted.get().getAddressesList();
      settle(Optional.of(new Joined(overlay, addresses, overlay.addInnerAddress(addresses))));
      admitEngines();
    } else {
      overlays.removePort(PORT);
      settle(Optional.empty());
    }
  }

  private void settle(Optional<Joined> now) {
    if (!now.equals(joined)) {
      close();
    }
    joined = now;
  }

  /** Returns this node's addresses in the ingress network; none unless it has joined. */
  List<String> addresses() {
    return joined.map(Joined::addresses).orElse(List.of());
  }

  /**
   * Lets other nodes see which tasks and ports are live here.
   *
   * @param keepOthers whether tasks of an earlier daemon may be missing from the set
   */
  void setBeacons(Set<IpAddress> live, boolean keepOthers) {
    joined.map(Joined::overlay).ifPresent(overlay -> overlay.setBeacons(
        keepOthers ? Stream.concat(overlay.beacons().stream(), live.stream()).collect(Collectors.toSet()) : live));
  }

  private InetSocketAddress inner() {
    return joined.flatMap(Joined::inner).map(address -> new InetSocketAddress(address.toString(), 0)).orElseThrow(
        () -> new IllegalStateException("this node has no address in the ingress network"));
  }

  /**
   * Returns the socket at which swarmd on other nodes reaches this one, and nobody else. It closes when the node leaves the
   * network.
   *
   * @throws IllegalStateException if this node is not in the ingress network
   */
  ServerSocketChannel listen() {
    InetSocketAddress own = inner();
    if (listener.filter(ServerSocketChannel::isOpen).isEmpty()) {
      listener = Optional.of(joined.orElseThrow().overlay().namespace().listen(own));
    }
    return listener.get();
  }

  /**
   * Opens a socket that reaches swarmd on other nodes.
   *
   * @throws IllegalStateException if this node is not in the ingress network
   */
  SocketChannel open() {
    InetSocketAddress own = inner();
    return joined.orElseThrow().overlay().namespace().stream(own);
  }

  /** Closes the socket for other nodes. */
  void close() {
    listener.ifPresent(socket -> BestEffort.of("close the socket for other nodes", () -> Sockets.close(socket)));
    listener = Optional.empty();
  }

  /** Lets Docker Engines reach the interface once the cluster has any. */
  void updateEngines(ClusterNetworks state) {
    engines = state.nodes().values().stream().anyMatch(NetworkNode::getEngine);
    admitEngines();
  }

  private void admitEngines() {
    if (engines && joined.isPresent()) {
      String rules = EngineAddresses.rules(joined.get().addresses);
      if (!rules.equals(writtenRules)) {
        // Set before the call: if the kernel rejects the rules, the next reconciliation writes them again.
        writtenRules = rules;
        joined.get().overlay.namespace().filter(rules);
      }
    }
  }
}
