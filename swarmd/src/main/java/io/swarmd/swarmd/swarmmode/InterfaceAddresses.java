package io.swarmd.swarmd.swarmmode;

import io.swarmd.model.address.IpAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The addresses of a machine at one time, each with the name of its interface. */
record InterfaceAddresses(Map<IpAddress, String> interfaces) {

  static InterfaceAddresses ofThisMachine() {
    Map<IpAddress, String> found = new TreeMap<>();
    try {
      NetworkInterface.networkInterfaces().forEach(link -> link.inetAddresses().filter(address -> !address.isLinkLocalAddress())
          .flatMap(address -> IpAddress.parse(address.getHostAddress().replaceAll("%.*", "")).stream())
          .forEach(address -> found.put(address, link.getName())));
    } catch (SocketException none) {
      // No address is followed then.
    }
    return new InterfaceAddresses(found);
  }

  /** Skips damaged lines. */
  static InterfaceAddresses parse(String text) {
    Map<IpAddress, String> found = new TreeMap<>();
    text.lines().map(line -> line.split(" ", -1)).filter(words -> words.length == 2)
        .forEach(words -> IpAddress.parse(words[0]).ifPresent(address -> found.put(address, words[1])));
    return new InterfaceAddresses(found);
  }

  String text() {
    return interfaces.entrySet().stream().map(one -> one.getKey() + " " + one.getValue() + "\n").collect(Collectors.joining());
  }

  boolean has(IpAddress address) {
    return interfaces.containsKey(address);
  }

  /**
   * The only new address on the interface that has lost this one. Other interfaces never count: while a private network is down,
   * its traffic must not move to the public one.
   */
  Optional<IpAddress> successor(IpAddress lost, InterfaceAddresses now) {
    List<IpAddress> added = now.interfaces.keySet().stream().filter(address -> !has(address)
        && address.family() == lost.family() && now.interfaces.get(address).equals(interfaces.get(lost))).toList();
    return added.size() == 1 && !now.has(lost) ? Optional.of(added.getFirst()) : Optional.empty();
  }
}
