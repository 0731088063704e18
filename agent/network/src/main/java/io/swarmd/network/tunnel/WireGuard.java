package io.swarmd.network.tunnel;

import io.swarmd.network.kernel.NetworkNamespace;

/** Creates WireGuard interfaces. */
public interface WireGuard {

  /** The name for logs, such as {@code the kernel}. */
  String name();

  /**
   * Creates an interface that receives on a UDP port of one namespace, in another. An existing one keeps its key, and its traffic
   * is not interrupted. A new one gets a new key. The interface is up afterwards, but has no address and no peers.
   *
   * @param own the node's namespace
   * @param inside the namespace for the interface
   * @throws io.swarmd.network.kernel.KernelException with a message for users, for example when the port is in use
   */
  TunnelDevice open(NetworkNamespace own, NetworkNamespace inside, String link, int port);

  /** Removes the interface and stops any process that serves it. */
  void remove(NetworkNamespace inside, String link);
}
