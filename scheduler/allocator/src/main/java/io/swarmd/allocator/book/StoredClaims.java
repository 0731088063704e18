package io.swarmd.allocator.book;

import io.swarmd.api.Endpoint;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.port.PortNumber;
import io.swarmd.model.rollout.ServingVersion;
import io.swarmd.model.task.TaskStates;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the claims of stored objects. This is how a new leader learns what is allocated. */
public final class StoredClaims {

  private StoredClaims() {}

  /** The claims of a task. An ended task has none, although its addresses are still stored in it. */
  public static Set<Claim> of(Task task) {
    return task.getNetworksCount() == 0 || TaskStates.terminal(task) ? Set.of() : attachments(task.getNetworksList());
  }

  /** The node's addresses, and those that it released recently. */
  public static Set<Claim> of(Node node, Instant now) {
    Set<Claim> claims = attachments(node.getAttachmentsList());
    claims.addAll(ReleasedAddresses.held(node, now));
    return claims;
  }

  public static Set<Claim> of(Service service) {
    Set<Claim> claims = new HashSet<>();
    for (Endpoint.VirtualIP vip : ServingVersion.virtualIps(service)) {
      address(vip.getNetworkId(), vip.getAddr()).ifPresent(claims::add);
    }
    for (PortConfig port : ServingVersion.allocatedPorts(service)) {
      if (port.getPublishMode() == PublishMode.INGRESS && port.getPublishedPort() != 0) {
        claims.add(new Claim.Port(PortNumber.published(port)));
      }
    }
    return claims;
  }

  /** Each fixed address in each network of the service, and those that a rollback would need. */
  public static List<Claim> fixedAddresses(Service service) {
    return Stream.of(service.getSpec(), service.getPreviousSpec())
        .flatMap(spec -> FixedAddresses.of(spec.getAnnotations()).stream().flatMap(address -> NetworkTraits.requestedBy(spec)
            .stream().<Claim>map(network -> new Claim.Address(network.getTarget(), address)))).toList();
  }

  /** The ports that a service publishes on the nodes of its tasks, by number. */
  public static Set<PortNumber> hostPorts(Service service) {
    return service.getSpec().getEndpoint().getPortsList().stream()
        .filter(port -> port.getPublishMode() == PublishMode.HOST && port.getPublishedPort() != 0)
        .map(PortNumber::published).collect(Collectors.toUnmodifiableSet());
  }

  /** The claim for an address that is stored with its prefix length; empty if there is no address. */
  public static Optional<Claim> address(String networkId, String stored) {
    return Subnet.parseAddress(stored).map(address -> new Claim.Address(networkId, address));
  }

  private static Set<Claim> attachments(List<NetworkAttachment> attachments) {
    Set<Claim> claims = new HashSet<>();
    for (NetworkAttachment attachment : attachments) {
      for (String address : attachment.getAddressesList()) {
        address(attachment.getNetwork().getId(), address).ifPresent(claims::add);
      }
    }
    return claims;
  }
}
