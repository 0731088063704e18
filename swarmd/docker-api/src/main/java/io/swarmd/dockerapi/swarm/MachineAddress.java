package io.swarmd.dockerapi.swarm;

import io.swarmd.dockerapi.http.Failure;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the address that the first manager advertises when the user gave none: the machine must have exactly one. */
public final class MachineAddress {

  /**
   * A network interface that is up.
   *
   * @param isDevice whether it is hardware
   */
  record Nic(String name, boolean isDevice, List<InetAddress> addresses) {}

  private record NicAddress(String nic, InetAddress address) {}

  private static final Pattern ANY = Pattern.compile("(0\\.0\\.0\\.0|\\[?::]?|\\*)?(:\\d+)?");
  /** Interfaces that Docker Engine creates for containers. */
  private static final Pattern ENGINE_INTERFACES = Pattern.compile("docker0|docker_gwbridge|br-[0-9a-f]{12}");

  private MachineAddress() {}

  /**
   * Returns the address to advertise; empty when the listen address already gives it, or none was found.
   *
   * @throws Failure when there are several to choose from
   */
  public static String toAdvertise(NodeLife.Founding founding) {
    boolean isConfigured = !founding.advertiseAddress().isEmpty() || !ANY.matcher(founding.listenAddress()).matches();
    return isConfigured ? founding.advertiseAddress() : singleAddress(nics()).map(MachineAddress::text).orElse("");
  }

  /** Returns the first address that other machines can probably reach. */
  public static Optional<String> any() {
    return candidates(nics()).stream().map(each -> text(each.address())).findFirst();
  }

  /** Prefers hardware to virtual interfaces, and IPv4 to IPv6 on the same interface. */
  private static List<NicAddress> candidates(List<Nic> nics) {
    List<NicAddress> devices = nicAddresses(nics.stream().filter(Nic::isDevice).toList());
    return devices.isEmpty()
        ? nicAddresses(nics.stream().filter(nic -> !ENGINE_INTERFACES.matcher(nic.name()).matches()).toList()) : devices;
  }

  static Optional<InetAddress> singleAddress(List<Nic> nics) {
    List<NicAddress> all = candidates(nics);
    if (all.size() > 1) {
      throw Failure.invalid("could not choose an IP address to advertise since this system has multiple addresses on "
          + describeAmbiguity(all.get(0), all.get(1)));
    }
    return all.stream().map(NicAddress::address).findFirst();
  }

  private static List<NicAddress> nicAddresses(List<Nic> nics) {
    List<NicAddress> all = new ArrayList<>();
    for (Nic nic : nics) {
      List<InetAddress> reached = nic.addresses().stream()
          .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress()).toList();
      List<InetAddress> ipv4 = reached.stream().filter(Inet4Address.class::isInstance).toList();
      (ipv4.isEmpty() ? reached : ipv4).forEach(address -> all.add(new NicAddress(nic.name(), address)));
    }
    return all;
  }

  /** Removes the name of the interface, which Java appends to some IPv6 addresses. */
  private static String text(InetAddress address) {
    return address.getHostAddress().replaceAll("%.*", "");
  }

  private static String describeAmbiguity(NicAddress one, NicAddress other) {
    String first = text(one.address());
    String second = text(other.address());
    return one.nic().equals(other.nic()) ? "interface " + one.nic() + " (" + first + " and " + second + ")"
        : "different interfaces (" + first + " on " + one.nic() + " and " + second + " on " + other.nic() + ")";
  }

  private static List<Nic> nics() {
    try {
      List<Nic> nics = new ArrayList<>();
      for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        if (each.isUp() && !each.isLoopback()) {
          nics.add(new Nic(each.getName(), Files.exists(Path.of("/sys/class/net", each.getName(), "device")),
              Collections.list(each.getInetAddresses())));
        }
      }
      return nics;
    } catch (SocketException unknown) {
      return List.of();
    }
  }
}
