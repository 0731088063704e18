package io.swarmd.swarmctl.service;

import io.swarmd.api.ServiceSpec;
import io.swarmd.model.port.HostAddresses;
import io.swarmd.model.port.PortLimits;
import io.swarmd.swarmctl.command.CurrentManagers;
import io.swarmd.swarmctl.command.Invocation;

/** Keeps large ranges of ports from managers of the previous release, which accept them and exhaust the nodes' memory. */
final class PortRanges {

  private PortRanges() {}

  /** Asks the manager only if the ports change, and are such a range. */
  static void requireSupport(Invocation in, ServiceSpec before, ServiceSpec spec) {
    boolean isSame = before.getEndpoint().equals(spec.getEndpoint()) && addresses(before).equals(addresses(spec));
    if (PortLimits.needsCurrentRelease(spec) && !isSame) {
      CurrentManagers.query(in).requireFor("publishing this range of ports");
    }
  }

  private static String addresses(ServiceSpec spec) {
    return spec.getAnnotations().getLabelsOrDefault(HostAddresses.LABEL, "");
  }
}
