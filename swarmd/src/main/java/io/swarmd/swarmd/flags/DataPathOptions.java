package io.swarmd.swarmd.flags;

import io.swarmd.model.address.Subnet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** Flags for the traffic between tasks on different nodes. */
public final class DataPathOptions {

  @Option(names = "--data-path-addr", paramLabel = "HOST|INTERFACE",
      description = "Address or interface for traffic between tasks, or '" + DataPath.OFF
      + "' to disable overlay networks (default: this node's address as seen by other nodes)")
  public String address = "";

  @Option(names = "--data-path-allow", paramLabel = "SUBNET", split = ",",
      description = "Also accept overlay traffic from these subnets, for nodes that send from another address than they "
      + "advertise")
  List<String> allowed = new ArrayList<>();

  /** @throws InvalidOption when a value is no subnet */
  List<Subnet> allowedSenders() {
    return allowed.stream().map(text -> Subnet.parse(text).orElseThrow(() ->
        new InvalidOption("--data-path-allow: " + text + " is not a subnet, such as 192.0.2.7/32"))).toList();
  }

  /** @throws InvalidOption when the machine has no such address */
  void check() {
    allowedSenders();
    if (!address.isEmpty() && !address.equals(DataPath.OFF) && !isLocal(address)) {
      throw DataPath.unknown(address);
    }
  }

  private static boolean isLocal(String requested) {
    try {
      return NetworkInterface.getByName(requested) != null
          || NetworkInterface.getByInetAddress(InetAddress.getByName(requested)) != null;
    } catch (IOException | IllegalArgumentException unknown) {
      return false;
    }
  }
}
