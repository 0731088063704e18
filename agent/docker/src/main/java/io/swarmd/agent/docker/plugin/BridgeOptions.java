package io.swarmd.agent.docker.plugin;

import io.swarmd.agent.network.BridgePolicy;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the driver options of an Engine's bridge network. */
final class BridgeOptions {

  private static final String PREFIX = "com.docker.network.bridge.";
  /** As Go parses booleans. */
  private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "False", "FALSE");

  private BridgeOptions() {}

  /** @param isDefaultGateway whether it is {@code docker_gwbridge}. On other bridges, links make exceptions to isolation */
  static BridgePolicy policy(Map<String, String> options, boolean isDefaultGateway) {
    boolean routed = Stream.of("gateway_mode_ipv4", "gateway_mode_ipv6")
        .anyMatch(mode -> !options.getOrDefault(PREFIX + mode, "nat").equals("nat"));
    if (routed || isOff(options, "enable_ip_masquerade") || options.containsKey(PREFIX + "trusted_host_interfaces")) {
      return BridgePolicy.CUSTOM;
    }
    return isDefaultGateway && isOff(options, "enable_icc") ? BridgePolicy.ISOLATED : BridgePolicy.NAT;
  }

  private static boolean isOff(Map<String, String> options, String name) {
    return FALSE.contains(options.getOrDefault(PREFIX + name, ""));
  }
}
