package io.swarmd.swarmd.executor;

import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.dockerapi.object.OverlayMembers;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.loop.Environment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.DataPathPin;
import io.swarmd.network.NetworkServices;
import io.swarmd.network.NoNetworks;
import io.swarmd.network.NodeNetworks;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.linux.LinuxKernel;
import io.swarmd.network.kernel.linux.WireGuards;
import io.swarmd.network.mesh.GatewayBridge;
import io.swarmd.network.mesh.Mesh;
import io.swarmd.network.names.NameServer;
import io.swarmd.network.overlay.MachineAddresses;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.state.NetworkMembers;
import io.swarmd.network.tunnel.TunnelSettings;
import io.swarmd.swarmd.flags.DataPath;
import io.swarmd.swarmd.flags.TunnelOptions;
import io.swarmd.swarmd.gossip.GossipMembers;
import io.swarmd.swarmd.gossip.WorkerGossip;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides the overlay networks of this node's tasks if the machine supports them, and otherwise the reason why not. */
public final class Networks {

  private static final Logger log = LoggerFactory.getLogger(Networks.class);

  private final Environment environment;
  private final DataPath path;
  private final DataPathPin pin;
  private final TunnelOptions tunnel;
  private final KnownManagers managers;
  private final Optional<NodeIdentity> identity;
  private volatile Optional<NodeNetworks> managed = Optional.empty();
  private volatile Runnable changed = () -> { };

  /** @param identity for sending images directly to other nodes; without one they go through managers */
  public Networks(Environment environment, DataPath path, TunnelOptions tunnel, KnownManagers managers,
      Optional<NodeIdentity> identity, Path stateDirectory) {
    this.pin = new DataPathPin(stateDirectory);
    this.environment = environment;
    this.path = path;
    this.tunnel = tunnel;
    this.managers = managers;
    this.identity = identity;
  }

  /** For tasks that run as processes on this machine. */
  TaskNetworks open(String nodeId) {
    if (path.isOff()) {
      return new NoNetworks("it was started with --data-path-addr " + DataPath.OFF);
    }
    Kernel kernel = new LinuxKernel();
    List<String> missing = kernel.capabilities().missing();
    if (!missing.isEmpty()) {
      return unsupported(String.join("; ", missing));
    }
    try {
      Supplier<IpAddress> address = () -> address(new MachineAddresses(kernel.own().read()));
      WorkerGossip gossip = new WorkerGossip(environment,
          (besideEngine, listener) ->
              GossipMembers.start(environment, GossipMembers.ANY_ADDRESS, address.get(), besideEngine, listener));
      NodeNetworks begun = new NodeNetworks(environment, nodeId, address, pin.get(), kernel,
          new NetworkServices(new NameServer(environment, nodeId), new Mesh(kernel), new GatewayBridge(kernel),
              Optional.of(gossip),
              tunnelSettings(nodeId)));
      begun.allowSenders(path.allowed());
      begun.onDescriptionChange(() -> changed.run());
      identity.ifPresent(begun::enableDirectImages);
      managed = Optional.of(begun);
      return begun;
    } catch (IllegalStateException | KernelException refusal) {
      return unsupported(refusal.getMessage());
    }
  }

  private IpAddress address(MachineAddresses machine) {
    return pin.choose(path.address(machine, managers.all()), path.isConfigured(machine), machine);
  }

  /** The file with the managers' last network state. */
  public static Path savedState(Path stateDirectory) {
    return stateDirectory.resolve("worker").resolve("networks");
  }

  private TunnelSettings tunnelSettings(String nodeId) {
    if (tunnel.isOff()) {
      return TunnelSettings.disabled("it was started with --tunnel-addr " + TunnelOptions.OFF);
    }
    try {
      return new TunnelSettings(WireGuards.ofThisMachine(), tunnel.port, new OutsideEndpoint(environment, tunnel.external()),
          Path.of("/run/swarmd/tunnel", nodeId));
    } catch (KernelException missing) {
      return TunnelSettings.none(missing.getMessage());
    }
  }

  /** Returns the members of a network, as the managers last sent them. */
  public OverlayMembers members(String networkId) {
    ClusterNetworks known = managed.map(NodeNetworks::state).orElse(ClusterNetworks.NOTHING);
    NetworkMembers members = known.members(networkId);
    return new OverlayMembers(known.nodes(), members.endpoints(), members.services(),
        members.network().map(network -> network.getNetwork().getDriverState().getOptionsMap()).orElse(Map.of()));
  }

  /** Sets what to call when this node's description has changed and should be reported at once. */
  public void onDescriptionChange(Runnable action) {
    changed = action;
  }

  /** For containers. The Engine takes their interfaces from its own network namespace, which must be this process's. */
  TaskNetworks open(String nodeId, String engineAddress) {
    return EngineSocket.isInThisNetwork(engineAddress) ? open(nodeId)
        : unsupported("the Docker Engine at " + engineAddress + " is not in the network of swarmd");
  }

  /** Also logs the reason that users see in the node's labels. */
  static TaskNetworks unsupported(String reason) {
    log.info("this node does not support overlay networks or published ports: {}", reason);
    return new NoNetworks(reason);
  }

  /** Whether this process manages the networks of its machine. */
  public boolean areManaged() {
    return managed.isPresent();
  }

  /** Removes everything created for a node that leaves its cluster. */
  public void erase() {
    try {
      managed.ifPresent(NodeNetworks::erase);
    } catch (IllegalStateException stuck) {
      log.warn("some networks of this node may not have been removed: {}", stuck.getMessage());
    }
  }
}
