package io.swarmd.model.network;

import io.swarmd.api.Driver;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.IPAMOptions;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Properties of a network, interpreted as Docker Engine does. */
public final class NetworkTraits {

  private static final String OVERLAY = "overlay";
  private static final String ENCRYPTED = "encrypted";
  /** The option of the driver state that says how an encrypted network is encrypted. */
  public static final String ENCRYPTION = "swarmd.encryption";
  public static final String WIREGUARD = "wireguard";
  public static final String ESP = "esp";
  private static final String INTERNAL_LABEL = "com.docker.swarm.internal";

  private NetworkTraits() {}

  /** The networks in the task template, or else those in the service spec, where older clients put them. */
  public static List<NetworkAttachmentConfig> requestedBy(ServiceSpec spec) {
    return spec.getTask().getNetworksCount() > 0 ? spec.getTask().getNetworksList() : spec.getNetworksList();
  }

  /** Whether it spans nodes with Docker's overlay driver, which is also the default driver. */
  public static boolean overlay(Network network) {
    String allocated = network.getDriverState().getName();
    String asked = network.getSpec().getDriverConfig().getName();
    String driver = allocated.isEmpty() ? asked : allocated;
    return driver.isEmpty() || driver.equals(OVERLAY);
  }

  /** The network with the allocation of one that each node creates itself: only the driver's name. */
  public static Network allocatedAsNodeLocal(Network network) {
    return network.toBuilder().setDriverState(Driver.newBuilder().setName(network.getSpec().getDriverConfig().getName()))
        .setIpam(IPAMOptions.newBuilder().setDriver(Driver.getDefaultInstance())).build();
  }

  /** Whether it carries traffic for published ports; in old clusters only its name and label show that. */
  public static boolean ingress(Network network) {
    return network.getSpec().getIngress()
        || network.getSpec().getAnnotations().getName().equals("ingress")
            && network.getSpec().getAnnotations().containsLabels(INTERNAL_LABEL);
  }

  /** Whether the endpoint publishes a port in ingress mode. */
  public static boolean needsIngress(EndpointSpec endpoint) {
    return endpoint.getPortsList().stream().anyMatch(port -> port.getPublishMode() == PublishMode.INGRESS);
  }

  /** Whether its tasks also have IPv6 addresses. Earlier releases gave some networks none although requested. */
  public static boolean ipv6(Network network) {
    return network.hasIpam()
        ? network.getIpam().getConfigsList().stream().anyMatch(config -> config.getSubnet().contains(":"))
        : network.getSpec().getIpv6Enabled();
  }

  /** The subnets in which none of these addresses is. They are reached directly, without a router, like the own subnet. */
  public static List<Subnet> otherSubnets(Network network, Collection<String> addresses) {
    List<IpAddress> own = addresses.stream().flatMap(written -> Subnet.parseAddress(written).stream()).toList();
    return subnets(network).stream().filter(subnet -> own.stream().anyMatch(address -> address.isIpv4() == subnet.isIpv4())
        && own.stream().noneMatch(subnet::contains)).toList();
  }

  public static List<Subnet> subnets(Network network) {
    return network.getIpam().getConfigsList().stream().flatMap(config -> Subnet.parse(config.getSubnet()).stream()).toList();
  }

  /** Whether traffic between nodes must be encrypted. The option counts whatever its value is. */
  public static boolean encrypted(Network network) {
    return network.getSpec().getDriverConfig().containsOptions(ENCRYPTED)
        || network.getDriverState().containsOptions(ENCRYPTED);
  }

  /** Whether its traffic goes through WireGuard tunnels. Other encrypted networks use IPsec, which only Docker Engines know. */
  public static boolean tunnelled(Network network) {
    return encrypted(network) && WIREGUARD.equals(network.getDriverState().getOptionsOrDefault(ENCRYPTION, ""));
  }

  /** Why a user's choice of {@link #ENCRYPTION} is invalid; empty when it is valid or when the user leaves it to the managers. */
  public static Optional<String> invalidEncryption(NetworkSpec spec) {
    String choice = spec.getDriverConfig().getOptionsMap().get(ENCRYPTION);
    if (choice == null) {
      return Optional.empty();
    }
    String option = "driver option " + ENCRYPTION + ": ";
    if (!choice.equals(WIREGUARD) && !choice.equals(ESP)) {
      return Optional.of(option + "must be " + WIREGUARD + " or " + ESP + ", not " + choice);
    }
    return spec.getDriverConfig().containsOptions(ENCRYPTED) ? Optional.empty()
        : Optional.of(option + "add the option " + ENCRYPTED + ", as the network is not encrypted without it");
  }
}
