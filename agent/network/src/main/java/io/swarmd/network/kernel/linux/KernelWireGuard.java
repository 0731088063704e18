package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.tunnel.TunnelDevice;
import io.swarmd.network.tunnel.WireGuard;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** WireGuard interfaces of the kernel. */
final class KernelWireGuard implements WireGuard {

  private static final String KIND = "wireguard";

  private final Function<LinuxNamespace, NetlinkSocket> sockets;

  KernelWireGuard() {
    this(namespace -> namespace.inside(() -> new NetlinkSocket(NetlinkSocket.GENERIC)));
  }

  /** @param sockets opens a generic netlink socket in a namespace */
  KernelWireGuard(Function<LinuxNamespace, NetlinkSocket> sockets) {
    this.sockets = sockets;
  }

  /** Returns why the kernel cannot create such interfaces; empty if it can. Tests in a temporary namespace. */
  static Optional<KernelException> missing() {
    try (LinuxNamespace trial = NamedNamespaces.createAnonymous(Map.of())) {
      create(trial, trial, "wg0");
      return Optional.empty();
    } catch (KernelException rejection) {
      return Optional.of(rejection);
    }
  }

  @Override
  public String name() {
    return "the kernel";
  }

  @Override
  public TunnelDevice open(NetworkNamespace own, NetworkNamespace inside, String link, int port) {
    LinuxNamespace here = (LinuxNamespace) own;
    LinuxNamespace there = (LinuxNamespace) inside;
    if (TunnelLinks.exists(here, there, link, KIND)) {
      try {
        return start(here, there, link, port);
      } catch (KernelException rejection) {
        // The kernel rejects a port with this error if the socket's namespace is gone. Its id may have been reused.
        if (rejection.errno() != Errno.EPERM) {
          throw rejection;
        }
      }
    }
    remove(inside, link);
    create(here, there, link);
    try {
      return start(here, there, link, port);
    } catch (RuntimeException refused) {
      remove(inside, link);
      throw refused;
    }
  }

  @Override
  public void remove(NetworkNamespace inside, String link) {
    ((LinuxNamespace) inside).deleteLink(link);
  }

  /** Creates an interface in another namespace. Its UDP socket belongs to the namespace from which the request comes. */
  private static void create(LinuxNamespace own, LinuxNamespace inside, String link) {
    check(own.withLinks((ownLinks, ownFile) -> inside.withLinks((links, file) -> ownLinks.get(
        NewLinks.message(KIND, link, data -> { }).attribute(NewLinks.IFLA_NET_NS_FD, file), data -> { }))), "create", link);
  }

  private TunnelDevice start(LinuxNamespace own, LinuxNamespace inside, String link, int port) {
    NetlinkSocket socket = sockets.apply(inside);
    try {
      TunnelDevice tunnel = KernelTunnel.of(socket, link, port);
      Exchange.Response response =
          inside.withLinks((links, file) -> links.get(TunnelLinks.up(links, link, own), data -> { }));
      if (response.errno() == Errno.EADDRINUSE) {
        throw WireGuards.portInUse(port);
      }
      check(response, "bring up", link);
      return tunnel;
    } catch (RuntimeException refused) {
      socket.close();
      throw refused;
    }
  }

  private static void check(Exchange.Response response, String action, String link) {
    response.check(action + " the WireGuard interface " + link);
  }
}
