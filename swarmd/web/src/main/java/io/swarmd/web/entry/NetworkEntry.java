package io.swarmd.web.entry;

import io.swarmd.api.IPAMConfig;
import io.swarmd.api.IPAMOptions;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.model.network.NetworkTraits;

/** A network and its subnets as JSON. */
public final class NetworkEntry {

  private NetworkEntry() {}

  public static String of(Network network) {
    NetworkSpec spec = network.getSpec();
    IPAMOptions addresses = network.hasIpam() ? network.getIpam() : spec.getIpam();
    return Entry.of(spec.getAnnotations())
        .text("driver", network.hasDriverState() ? network.getDriverState().getName() : spec.getDriverConfig().getName())
        .texts("subnets", addresses.getConfigsList().stream().map(IPAMConfig::getSubnet).toList())
        .texts("gateways", addresses.getConfigsList().stream().map(IPAMConfig::getGateway).toList())
        .flag("ingress", NetworkTraits.ingress(network))
        .flag("internal", spec.getInternal())
        .flag("attachable", spec.getAttachable())
        .time("made", network.getMeta().getCreatedAt())
        .toString();
  }
}
