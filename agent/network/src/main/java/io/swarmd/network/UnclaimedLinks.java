package io.swarmd.network;

import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.NetworkNamespace;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Interfaces in the node's own namespace that no container uses: its runtime has yet to move them into the container, or has
 * returned them. That takes only moments, so an interface still there after a minute has been forgotten.
 */
final class UnclaimedLinks {

  private final NetworkNamespace own;
  private Set<String> before = Set.of();

  UnclaimedLinks(NetworkNamespace own) {
    this.own = own;
  }

  /**
   * Deletes interfaces whose peers also existed at the previous call. An interface in use is safe, because it has another name in
   * its container's namespace.
   *
   * @param ports the peers, which are attached to the bridges of the networks
   */
  void sweep(Set<String> ports) {
    List<KernelObject> forgotten = ports.stream().filter(before::contains)
        .filter(port -> !port.equals(KernelNames.port(KernelNames.INGRESS)))
        .<KernelObject>map(port -> new Link(port.substring(KernelNames.port("").length()), 0, Optional.empty(), Optional.empty()))
        .toList();
    own.change(forgotten, List.of());
    before = ports;
  }
}
