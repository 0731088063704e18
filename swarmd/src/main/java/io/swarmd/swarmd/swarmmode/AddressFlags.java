package io.swarmd.swarmd.swarmmode;

import static io.swarmd.swarmd.swarmmode.RememberedAddresses.ADVERTISE;
import static io.swarmd.swarmd.swarmmode.RememberedAddresses.DATA_PATH;
import static io.swarmd.swarmd.swarmmode.RememberedAddresses.LISTEN;
import static io.swarmd.swarmd.swarmmode.RememberedAddresses.hostOf;

import io.swarmd.dockerapi.http.Failure;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.text.PastedText;
import io.swarmd.swarmd.flags.EngineApiOptions;
import io.swarmd.swarmd.flags.KnownAddress;
import io.swarmd.swarmd.flags.ListenAddress;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The listen and advertised addresses of a node, as requested by {@code docker swarm init} and {@code join}. */
final class AddressFlags {

  private static final String PORT = ":2377";
  private static final String ANY_IPV4 = "0.0.0.0";

  private final RememberedAddresses remembered;
  private final Map<String, String> daemonFlags;
  private Map<String, String> chosen;

  /** @param daemonFlags the addresses on the daemon's own command line, by their flags */
  AddressFlags(Path directory, Map<String, String> daemonFlags) {
    this.remembered = new RememberedAddresses(directory, InterfaceAddresses::ofThisMachine);
    this.daemonFlags = daemonFlags;
    this.chosen = remembered.effective(daemonFlags);
  }

  /** The addresses as flags of the daemon; they take precedence over its command line. */
  synchronized List<String> flags() {
    return RememberedAddresses.toArguments(chosen);
  }

  /**
   * Takes the addresses that a client requests: hosts or interfaces, with a port or the default one. A node with an advertised
   * IPv6 address that listens on all addresses also listens on IPv6.
   *
   * @param dataPath in the form of the daemon's flag; empty to use the daemon's own value
   * @throws Failure when an interface has no address
   */
  synchronized List<String> choose(String listen, String advertise, String dataPath) {
    String requested = withPort(listen.isEmpty() ? ANY_IPV4 : host(PastedText.trimmed(listen)), PORT);
    String advertised = advertise.isEmpty() ? "" : withPort(host(PastedText.trimmed(advertise)), portOf(requested));
    // Docker sends this when the user gave no address.
    String listened = requested.equals(ANY_IPV4 + PORT) ? defaultListenAddress(advertised) : requested;
    Map<String, String> taken = new LinkedHashMap<>(Map.of(LISTEN, listened));
    if (!advertised.isEmpty()) {
      taken.put(ADVERTISE, advertised);
    }
    if (!dataPath.isEmpty()) {
      taken.put(DATA_PATH, dataPath);
    }
    chosen = taken;
    return flags();
  }

  /**
   * The address of {@code --swarm-default-advertise-addr}; empty if that is not set. An interface may appear after the daemon's
   * start, so it is looked up only now.
   */
  static String resolveDefault(String addressOrInterface) {
    if (addressOrInterface.isEmpty()) {
      return "";
    }
    String host = host(addressOrInterface);
    if (IpAddress.parse(host).isEmpty()) {
      throw Failure.invalid(EngineApiOptions.INVALID_DEFAULT_ADDRESS + ": this machine has no interface " + addressOrInterface);
    }
    return host;
  }

  /** The listen address when the client gave none: a daemon started with a single address does not listen on all of them. */
  private String defaultListenAddress(String advertised) {
    String own = daemonFlags.getOrDefault(LISTEN, ANY_IPV4);
    if (advertised.isEmpty() && daemonFlags.keySet().containsAll(Set.of(LISTEN, ADVERTISE))) {
      return own;
    }
    if (ListenAddress.isWildcard(hostOf(own))) {
      return (advertised.startsWith("[") ? "[::]" : ANY_IPV4) + PORT;
    }
    return withPort(!advertised.isEmpty() && KnownAddress.isLocal(hostOf(advertised)) ? hostOf(advertised) : hostOf(own), PORT);
  }

  private static String portOf(String address) {
    return address.substring(address.lastIndexOf(':'));
  }

  /** Saves them for the next start of the daemon. */
  synchronized void remember() {
    remembered.write(chosen, daemonFlags);
  }

  /** Restores the addresses of the previous start, when those of the client did not work. */
  synchronized List<String> restore() {
    chosen = remembered.effective(daemonFlags);
    return flags();
  }

  /** Saves the addresses again after a start that no client requested, if there are any. */
  synchronized void rememberAgain() {
    if (!chosen.isEmpty()) {
      remember();
    }
  }

  /** Whether the daemon's command line sets the advertised address. */
  boolean isSetByDaemon() {
    return daemonFlags.containsKey(ADVERTISE) || !ListenAddress.isWildcard(hostOf(daemonFlags.getOrDefault(LISTEN, ANY_IPV4)));
  }

  /** The advertised host of this node, without a port. */
  synchronized String advertisedHost() {
    return hostOf(chosen.getOrDefault(ADVERTISE, chosen.getOrDefault(LISTEN, "")));
  }

  /** Adds the default port if there is none; an IPv6 address may have no brackets. */
  static String withPort(String address) {
    return withPort(PastedText.trimmed(address), PORT);
  }

  private static String withPort(String address, String port) {
    if (IpAddress.parse(address).filter(plain -> !plain.isIpv4()).isPresent()) {
      return "[" + address + "]" + port;
    }
    return address.matches(".*[^:]:\\d+") ? address : address + port;
  }

  /** Replaces an interface's name by its address. */
  private static String host(String given) {
    String name = given.replaceAll(":\\d+$", "");
    try {
      NetworkInterface card = NetworkInterface.getByName(name);
      if (card == null) {
        return given;
      }
      String port = given.substring(name.length());
      return Collections.list(card.getInetAddresses()).stream().filter(address -> !address.isLinkLocalAddress())
          .min(Comparator.comparing(address -> !(address instanceof Inet4Address)))
          .map(address -> address.getHostAddress().replaceAll("%.*", ""))
          .map(address -> port.isEmpty() ? address : withPort(address, port))
          .orElseThrow(() -> Failure.invalid("interface " + name + " has no address that other nodes can reach"));
    } catch (SocketException none) {
      return given;
    }
  }
}
