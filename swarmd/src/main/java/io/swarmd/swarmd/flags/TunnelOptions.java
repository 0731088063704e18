package io.swarmd.swarmd.flags;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.tunnel.TunnelSettings;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Flags for the encrypted traffic between nodes. */
public final class TunnelOptions {

  /** The value for a node without encrypted traffic. */
  public static final String OFF = "none";

  private static final String ADDRESS = "--tunnel-addr";
  private static final int MAX_PORT = 65_535;

  @Option(names = ADDRESS, paramLabel = "HOST[:PORT]",
      description = "External address for encrypted traffic from other sites, such as a router that forwards the UDP port, or '"
      + OFF + "' to disable encrypted traffic (default: this node's address, if the managers see it there)")
  public String address = "";

  @Option(names = "--tunnel-port", paramLabel = "PORT",
      description = "UDP port of this node for encrypted traffic (default ${DEFAULT-VALUE})")
  public int port = TunnelSettings.DEFAULT_PORT;

  public boolean isOff() {
    return address.equals(OFF);
  }

  /**
   * Returns this node's address for nodes at other sites; empty if not configured.
   *
   * @throws InvalidOption if the address is unusable
   */
  public Optional<HostAndPort> external() {
    if (address.isEmpty() || isOff()) {
      return Optional.empty();
    }
    boolean withoutPort = IpAddress.parse(address.replaceAll("^\\[(.*)]$", "$1")).isPresent() || address.indexOf(':') < 0;
    String host = address.indexOf(':') >= 0 && !address.startsWith("[") && withoutPort ? "[" + address + "]" : address;
    try {
      HostAndPort external = HostAndPort.parse(withoutPort ? host + ":" + port : address);
      if (ListenAddress.isWildcard(external.host()) || external.port() == 0) {
        throw new InvalidOption(
            ADDRESS + ": other nodes cannot send to " + external + ": specify the address and port of this node's router");
      }
      return Optional.of(external);
    } catch (IdentityException malformed) {
      throw new InvalidOption(ADDRESS + ": " + malformed.getMessage() + ", or only a host");
    }
  }

  void check() {
    if (port < 1 || port > MAX_PORT) {
      throw new InvalidOption("--tunnel-port must be from 1 to " + MAX_PORT);
    }
    external();
  }
}
