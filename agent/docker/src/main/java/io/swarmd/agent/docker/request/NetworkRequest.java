package io.swarmd.agent.docker.request;

import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.DockerObjectAccessor;
import io.swarmd.api.Driver;
import io.swarmd.api.IPAMOptions;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.network.EngineCopy;
import io.swarmd.model.network.NetworkTraits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A network of a task, as it is created on this node's Engine.
 *
 * @param predefined whether every Engine has this network
 * @param settingsFrom name of a config-only network of this node to copy the settings from; empty if they are in this request
 * @param ipv4 the task's address without prefix length; empty for any
 * @param endpointOptions the driver options for the task's endpoint
 */
public record NetworkRequest(
    String id,
    String name,
    boolean predefined,
    String settingsFrom,
    String driver,
    Map<String, String> driverOptions,
    IPAMOptions ipam,
    boolean internal,
    boolean ipv6Enabled,
    Optional<String> ipv4,
    Optional<String> ipv6,
    List<String> aliases,
    Map<String, String> endpointOptions) {

  private static final String PREDEFINED = "com.docker.swarm.predefined";
  static final String OVERLAY = "overlay";

  /** For networks whose driver assigns the addresses itself. */
  private static final IPAMOptions NO_NUMBERS =
      IPAMOptions.newBuilder().setDriver(Driver.newBuilder().setName("null")).build();

  /** The default network of every Engine, which connects to the outside. */
  private static final NetworkRequest BRIDGE = new NetworkRequest("", "bridge", true, "", "bridge", Map.of(),
      IPAMOptions.getDefaultInstance(), false, false, Optional.empty(), Optional.empty(), List.of(), Map.of());

  /**
   * The networks of a task, with the addresses that the allocator assigned.
   *
   * @param carried whether containers of this node can be in networks that span nodes
   */
  public static List<NetworkRequest> of(Task task, boolean carried) {
    return carried ? carried(task) : task.getNetworksList().stream().map(NetworkRequest::of).toList();
  }

  /**
   * The task's networks without the ingress network. Published ports reach the container through its default network, which it
   * needs for that. With an interface in the ingress network, some answers would bypass the node that waits for them.
   */
  private static List<NetworkRequest> carried(Task task) {
    List<NetworkRequest> networks = task.getNetworksList().stream()
        .filter(attachment -> !NetworkTraits.ingress(attachment.getNetwork())).map(attachment -> {
          NetworkRequest local = of(attachment);
          return local.isOverlay() ? local.carriedFor(task.getId(), attachment.getNetwork()) : local;
        }).toList();
    return networks.size() == task.getNetworksCount() || networks.stream().anyMatch(network -> !network.internal) ? networks
        : Stream.concat(networks.stream(), Stream.of(BRIDGE)).toList();
  }

  private static NetworkRequest of(NetworkAttachment attachment) {
    Network network = attachment.getNetwork();
    boolean predefined =
        "true".equals(network.getSpec().getAnnotations().getLabelsMap().get(PREDEFINED));
    boolean decided = !network.getDriverState().getName().isEmpty();
    // The Engine assigns addresses in its predefined networks itself and supports no aliases there.
    List<String> addresses = predefined ? List.of() : attachment.getAddressesList();
    return new NetworkRequest(
        network.getId(),
        network.getSpec().getAnnotations().getName(),
        predefined,
        network.getSpec().getNetwork(),
        (decided ? network.getDriverState() : network.getSpec().getDriverConfig()).getName(),
        (decided ? network.getDriverState() : network.getSpec().getDriverConfig()).getOptionsMap(),
        network.hasIpam() ? network.getIpam() : network.getSpec().getIpam(),
        network.getSpec().getInternal(),
        network.getSpec().getIpv6Enabled(),
        last(addresses, address -> !address.contains(":")),
        last(addresses, address -> address.contains(":")),
        predefined ? List.of() : attachment.getAliasesList(),
        predefined ? Map.of() : attachment.getDriverAttachmentOptsMap());
  }

  /**
   * A cluster network with our driver, which finds the task's address by itself. The Engine gets no aliases, because it would
   * resolve them to containers of this node only.
   */
  private NetworkRequest carriedFor(String taskId, Network network) {
    Map<String, String> options = new TreeMap<>(endpointOptions);
    options.putAll(Map.of(EngineCopy.NETWORK, id, EngineCopy.TASK, taskId));
    return new NetworkRequest(id, name, false, "", EngineCopy.DRIVER, EngineCopy.options(network), NO_NUMBERS,
        internal, false, Optional.empty(), Optional.empty(), List.of(), options);
  }

  /** The last address of a family. Entries that are not an address with prefix length are skipped. */
  private static Optional<String> last(List<String> addresses, Predicate<String> family) {
    List<String> found = new ArrayList<>();
    for (String address : addresses) {
      int slash = address.indexOf('/');
      if (slash > 0 && family.test(address) && isAddress(address.substring(0, slash))) {
        found.add(address.substring(0, slash));
      }
    }
    return found.isEmpty() ? Optional.empty() : Optional.of(found.getLast());
  }

  private static boolean isAddress(String text) {
    return IpAddress.parse(text).isPresent();
  }

  /** Whether the network spans nodes, which an Engine outside a swarm does not support by itself. */
  public boolean isOverlay() {
    return driver.equals(OVERLAY);
  }

  /** Whether the network spans nodes and uses our driver. */
  public boolean isCarried() {
    return driver.equals(EngineCopy.DRIVER);
  }

  /** The settings of the task's endpoint in this network. */
  public ContainerNetwork endpoint() {
    ContainerNetwork endpoint = new ContainerNetwork();
    if (!aliases.isEmpty()) {
      endpoint.withAliases(aliases);
    }
    if (ipv4.isPresent() || ipv6.isPresent()) {
      ContainerNetwork.Ipam addresses = new ContainerNetwork.Ipam();
      ipv4.ifPresent(addresses::withIpv4Address);
      ipv6.ifPresent(addresses::withIpv6Address);
      endpoint.withIpamConfig(addresses);
    }
    if (!endpointOptions.isEmpty()) {
      DockerObjectAccessor.overrideRawValue(endpoint, "DriverOpts", endpointOptions);
    }
    return endpoint;
  }
}
