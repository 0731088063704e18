package io.swarmd.swarmd.flags;

import io.swarmd.dockerapi.swarm.MachineAddress;
import io.swarmd.identity.transport.HostAndPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts listen addresses into addresses that others can connect to. */
public final class ListenAddress {

  private static final Logger log = LoggerFactory.getLogger(ListenAddress.class);

  private ListenAddress() {}

  /** Whether other machines cannot connect to this host. */
  public static boolean isWildcardOrLoopback(HostAndPort address) {
    try {
      InetAddress resolved = InetAddress.getByName(address.host());
      return resolved.isAnyLocalAddress() || resolved.isLoopbackAddress();
    } catch (UnknownHostException unknown) {
      return false;
    }
  }

  /**
   * The address to advertise to other managers: the given one, or the listen address. Other machines would resolve a wildcard to
   * themselves, so it is replaced by the machine's own address (docs/reference/identity/members.md, 13.5).
   *
   * @param boundPort the actual port, which replaces a port 0
   */
  public static HostAndPort advertised(HostAndPort listened, String advertised, int boundPort) {
    if (!advertised.isEmpty()) {
      return HostAndPort.parse(advertised);
    }
    return new HostAndPort(isWildcard(listened.host()) ? ownHost() : listened.host(), boundPort);
  }

  /**
   * The address with a port that is free now, so that a port in use is reported before anything else is done. A worker listens
   * only after its promotion; until then it works even if the address no longer belongs to its machine.
   *
   * @throws InvalidOption when the address is not available but a manager needs it
   */
  public static HostAndPort claim(HostAndPort wanted, boolean isWorker) {
    try {
      return probe(wanted, wanted.port());
    } catch (InvalidOption unusable) {
      if (!isWorker) {
        throw unusable;
      }
      log.warn("this worker will not be able to become a manager: {}", unusable.getMessage());
      return wanted;
    }
  }

  /**
   * Like {@link #claim}, but accepts a port in use. A joining node learns only from its certificate whether it will listen.
   *
   * @throws InvalidOption when the host is not this machine
   */
  public static HostAndPort checkHost(HostAndPort wanted) {
    HostAndPort free = probe(wanted, 0);
    return wanted.port() == 0 ? free : wanted;
  }

  private static HostAndPort probe(HostAndPort wanted, int port) {
    InetSocketAddress address = new InetSocketAddress(wanted.host(), port);
    if (address.isUnresolved()) {
      throw new InvalidOption("failed to listen on remote API address: " + wanted + ": the host name is not known");
    }
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(address);
      return new HostAndPort(wanted.host(), probe.getLocalPort());
    } catch (IOException unusable) {
      boolean isElsewhere = !isWildcard(wanted.host()) && !KnownAddress.isLocal(wanted.host());
      throw new InvalidOption("failed to listen on remote API address: " + wanted + ": " + (isElsewhere
          ? "this machine does not have that address: give one of its own with --listen-remote-api"
          : "bind: " + String.valueOf(unusable.getMessage()).toLowerCase(Locale.ROOT)));
    }
  }

  public static InetSocketAddress socketAddress(HostAndPort address) {
    return new InetSocketAddress(address.host(), address.port());
  }

  /** Whether the host is a wildcard for all addresses of the machine. */
  public static boolean isWildcard(String host) {
    return host.equals("0.0.0.0") || host.equals("::") || host.equals("*");
  }

  private static String ownHost() {
    Optional<InetAddress> named = Optional.empty();
    try {
      named = Optional.of(InetAddress.getLocalHost());
    } catch (UnknownHostException unnamed) {
      log.debug("this machine's name has no address");
    }
    return addressForOthers(named, MachineAddress::any);
  }

  /**
   * Many systems give the machine's name a loopback address in {@code /etc/hosts}: others cannot use that one.
   *
   * @param named the address of the machine's name
   */
  static String addressForOthers(Optional<InetAddress> named, Supplier<Optional<String>> any) {
    return named.filter(address -> !address.isLoopbackAddress()).map(InetAddress::getHostAddress).or(any)
        .orElseGet(() -> InetAddress.getLoopbackAddress().getHostAddress());
  }
}
