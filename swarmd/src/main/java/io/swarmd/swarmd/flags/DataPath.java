package io.swarmd.swarmd.flags;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.overlay.MachineAddresses;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The address to which other nodes send traffic for this node's tasks: the value of {@code --data-path-addr}, or the address this
 * node is known by, or the one from which it reaches the managers. A machine that has none of these has its loopback address,
 * which is enough for a swarm of one node (docs/reference/data-plane.md, 2.1).
 *
 * @param requested an address, a host or an interface; empty for none
 * @param own the addresses this node listens on or advertises, including wildcards
 * @param allowed the addresses that may send such traffic, besides those of nodes
 */
public record DataPath(String requested, List<HostAndPort> own, List<Subnet> allowed) {

  /** The value for a node without overlay networks. */
  public static final String OFF = "none";

  private static final String LOOPBACK_INTERFACE = "lo";

  public DataPath(String requested, List<HostAndPort> own) {
    this(requested, own, List.of());
  }

  public boolean isOff() {
    return requested.equals(OFF);
  }

  static InvalidOption unknown(String requested) {
    return new InvalidOption("--data-path-addr: " + requested + " is neither an address nor an interface of this machine");
  }

  /**
   * The address at this moment.
   *
   * @throws InvalidOption when the requested address is not one of this machine
   */
  public IpAddress address(MachineAddresses machine, Collection<KnownManager> managers) {
    if (!requested.isEmpty()) {
      return machine.of(requested).or(() -> requested.equals(LOOPBACK_INTERFACE) ? Optional.of(IpAddress.LOOPBACK)
          : Optional.empty())
          .or(() -> resolved(requested).filter(address -> address.isLoopback() || machine.has(address)))
          .orElseThrow(() -> unknown(requested));
    }
    Stream<IpAddress> reaching = managers.stream().flatMap(manager -> host(manager).stream())
        .filter(address -> !address.isLoopback()).flatMap(address -> machine.towards(address).stream());
    return Stream.concat(known(machine), reaching).findFirst().or(machine::outward).orElse(IpAddress.LOOPBACK);
  }

  /** Whether {@link #address} follows from a flag, and not from the routes of the moment. */
  public boolean isConfigured(MachineAddresses machine) {
    return !requested.isEmpty() || known(machine).findAny().isPresent();
  }

  private Stream<IpAddress> known(MachineAddresses machine) {
    return own.stream().flatMap(address -> resolved(address.host()).stream()).filter(machine::has);
  }

  private static Optional<IpAddress> host(KnownManager manager) {
    try {
      return resolved(HostAndPort.parse(manager.address()).host());
    } catch (IdentityException odd) {
      return Optional.empty();
    }
  }

  private static Optional<IpAddress> resolved(String host) {
    return IpAddress.parse(host).or(() -> {
      try {
        return IpAddress.parse(InetAddress.getByName(host).getHostAddress());
      } catch (UnknownHostException unknown) {
        return Optional.empty();
      }
    });
  }
}
