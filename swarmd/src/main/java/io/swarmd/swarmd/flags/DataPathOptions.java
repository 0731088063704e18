package io.swarmd.swarmd.flags;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import picocli.CommandLine.Option;

/** Flags for the traffic between tasks on different nodes. */
public final class DataPathOptions {

  @Option(names = "--data-path-addr", paramLabel = "HOST|INTERFACE",
      description = "Address or interface for traffic between tasks, or '" + DataPath.OFF
      + "' to disable overlay networks (default: this node's address as seen by other nodes)")
  public String address = "";

  /** @throws InvalidOption when the machine has no such address */
  void check() {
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
