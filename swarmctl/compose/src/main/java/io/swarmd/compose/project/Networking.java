package io.swarmd.compose.project;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The network settings of a service.
 *
 * @param networks by their keys in the project
 * @param extraHosts {@code name=address}
 */
public record Networking(
    Optional<String> networkMode,
    Map<String, Attachment> networks,
    List<Port> ports,
    List<String> expose,
    List<String> links,
    List<String> externalLinks,
    List<String> extraHosts,
    List<String> dns,
    List<String> dnsSearch,
    List<String> dnsOpt,
    Optional<String> macAddress) {

  public record Attachment(List<String> aliases, Map<String, String> driverOpts, Optional<String> ipv4Address,
      Optional<String> ipv6Address, List<String> linkLocalIps, Optional<String> macAddress, Optional<String> interfaceName,
      Optional<Long> priority, Optional<Long> gwPriority) {

    static Attachment read(Attributes network) {
      return new Attachment(network.texts("aliases"), network.map("driver_opts"), network.text("ipv4_address"),
          network.text("ipv6_address"), network.texts("link_local_ips"), network.text("mac_address"),
          network.text("interface_name"),
          network.number("priority"), network.number("gw_priority"));
    }
  }

  /** @param published a port or a range such as {@code 9000-9005}; absent where any will do */
  public record Port(int target, Optional<String> published, String protocol, String mode, Optional<String> hostIp,
      Optional<String> name, Optional<String> appProtocol) {

    static Port read(Attributes port) {
      return new Port(port.number("target").orElseThrow().intValue(), port.text("published"), port.text("protocol").orElseThrow(),
          port.text("mode").orElseThrow(), port.text("host_ip"), port.text("name"), port.text("app_protocol"));
    }
  }

  static Networking read(Attributes service) {
    return new Networking(
        service.text("network_mode"),
        service.named("networks", (_, network) -> Attachment.read(network)),
        service.objects("ports", Port::read),
        service.texts("expose"),
        service.texts("links"),
        service.texts("external_links"),
        service.texts("extra_hosts"),
        service.texts("dns"),
        service.texts("dns_search"),
        service.texts("dns_opt"),
        service.text("mac_address"));
  }
}
