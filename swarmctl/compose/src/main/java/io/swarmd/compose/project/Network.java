package io.swarmd.compose.project;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A network of a project.
 *
 * @param name in the cluster, such as {@code shop_default}
 * @param external it exists already, and is neither created nor removed
 */
public record Network(String name, boolean external, Optional<String> driver, Map<String, String> driverOpts,
    boolean internal, boolean attachable, Optional<Boolean> enableIpv4, Optional<Boolean> enableIpv6, Optional<Ipam> ipam,
    Map<String, String> labels, Map<String, Object> extensions) {

  public record Ipam(Optional<String> driver, List<Pool> config, Map<String, String> options) {}

  public record Pool(Optional<String> subnet, Optional<String> ipRange, Optional<String> gateway,
      Map<String, String> auxAddresses) {}

  static Network read(Attributes network) {
    return new Network(network.text("name").orElseThrow(), network.flag("external"), network.text("driver"),
        network.map("driver_opts"), network.flag("internal"), network.flag("attachable"), network.optionalFlag("enable_ipv4"),
        network.optionalFlag("enable_ipv6"),
        network.object("ipam", ipam -> new Ipam(ipam.text("driver"), ipam.objects("config", pool -> new Pool(pool.text("subnet"),
            pool.text("ip_range"), pool.text("gateway"), pool.map("aux_addresses"))), ipam.map("options"))),
        network.map("labels"), network.extensions());
  }
}
