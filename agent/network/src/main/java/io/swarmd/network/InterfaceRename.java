package io.swarmd.network;

import io.swarmd.agent.network.ContainerEndpoint;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.overlay.Leg;
import java.util.List;
import java.util.Optional;

/** Renames an interface that a container runtime has already configured. */
final class InterfaceRename {

  private InterfaceRename() {}

  /** Returns false if the namespace does not have the endpoint's interface. */
  static boolean apply(NetworkNamespace container, ContainerEndpoint endpoint, String name) {
    Optional<MacAddress> mac = new Leg(endpoint.addresses()).link(name, 0).mac();
    Optional<Link> found = container.links().stream().filter(link -> link.mac().equals(mac)).findFirst();
    found.filter(link -> !link.name().equals(name)).ifPresent(link -> rename(container, endpoint, link, name));
    return found.isPresent();
  }

  private static void rename(NetworkNamespace container, ContainerEndpoint endpoint, Link link, String name) {
    String current = link.name();
    try {
      container.rename(current, name);
      current = name;
    } finally {
      // The interface is down now, and has lost its routes and its IPv6 address.
      container.change(List.of(), OpenTasks.interfaceSettings(endpoint.network(), endpoint.addresses(), current, link.mtu()));
    }
  }
}
