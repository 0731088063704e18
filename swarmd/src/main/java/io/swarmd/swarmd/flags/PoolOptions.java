package io.swarmd.swarmd.flags;

import io.swarmd.model.address.Subnet;
import java.util.List;
import picocli.CommandLine.Option;

/** The address pools for a new cluster's networks; cannot be changed later. */
public final class PoolOptions {

  private static final int LEAST_PORT = 1024;
  private static final int MOST_PORT = 49151;
  private static final int LONGEST_MASK = 29;

  @Option(names = "--default-addr-pool", paramLabel = "SUBNET", split = ",",
      description = "Address pool for the subnets of a new cluster's networks (default 10.0.0.0/8); may be repeated")
  public List<String> addressPool = List.of();

  @Option(names = "--default-addr-pool-mask-length", paramLabel = "BITS",
      description = "Prefix length of subnets from the address pool (default 24)")
  public int maskLength;

  @Option(names = "--data-path-port", paramLabel = "PORT",
      description = "UDP port of a new cluster's overlay traffic (default 4789)")
  public int dataPathPort;

  void check() {
    for (String pool : addressPool) {
      Subnet subnet = Subnet.parse(pool).filter(Subnet::isIpv4).orElseThrow(() -> new InvalidOption(
          "--default-addr-pool: '" + pool + "' is not an IPv4 subnet such as 10.1.0.0/16"));
      int mask = subnet.prefixLength();
      if (maskLength != 0 && maskLength < mask) {
        throw new InvalidOption("--default-addr-pool-mask-length: " + subnet + " holds no subnet of " + maskLength
            + " bits");
      }
    }
    if (maskLength < 0 || maskLength > LONGEST_MASK) {
      throw new InvalidOption("--default-addr-pool-mask-length must be from 1 to " + LONGEST_MASK);
    }
    if (dataPathPort != 0 && (dataPathPort < LEAST_PORT || dataPathPort > MOST_PORT)) {
      throw new InvalidOption("--data-path-port must be from " + LEAST_PORT + " to " + MOST_PORT);
    }
  }
}
