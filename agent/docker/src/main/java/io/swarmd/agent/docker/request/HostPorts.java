package io.swarmd.agent.docker.request;

import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.InternetProtocol;
import com.github.dockerjava.api.model.Ports;
import io.swarmd.api.Annotations;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortStatus;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.HostAddresses;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Ports published on the node itself (dispatch sheet, 5.5.2). Ports of the routing mesh are not published by the container. */
public final class HostPorts {

  private HostPorts() {}

  static List<PortConfig> of(List<PortConfig> ports) {
    return ports.stream().filter(port -> port.getPublishMode() == PortConfig.PublishMode.HOST).toList();
  }

  static ExposedPort exposed(PortConfig port) {
    return new ExposedPort(port.getTargetPort(), InternetProtocol.valueOf(port.getProtocol().name()));
  }

  /**
   * The port bindings. The Engine chooses a port where none is set.
   *
   * @param service its labels may limit ports to some addresses
   */
  static Ports bindings(List<PortConfig> hostPorts, Annotations service) {
    Ports bindings = new Ports();
    for (PortConfig port : hostPorts) {
      String number = port.getPublishedPort() == 0 ? null : Integer.toString(port.getPublishedPort());
      List<IpAddress> addresses = HostAddresses.of(service, port);
      if (addresses.isEmpty()) {
        bindings.bind(exposed(port), new Ports.Binding(null, number));
      }
      addresses.forEach(address -> bindings.bind(exposed(port), new Ports.Binding(address.toString(), number)));
    }
    return bindings;
  }

  /**
   * The ports that are actually published, with the names from the spec. A port bound to an IPv4 and an IPv6 address counts once.
   */
  public static PortStatus actual(List<PortConfig> wanted, Map<ExposedPort, Ports.Binding[]> bound) {
    Set<PortConfig> actual = new LinkedHashSet<>();
    for (PortConfig port : HostPorts.of(wanted)) {
      Ports.Binding[] bindings = bound.get(exposed(port));
      if (bindings != null) {
        publishedPorts(bindings).stream()
            .filter(published -> port.getPublishedPort() == 0 || port.getPublishedPort() == published)
            .forEach(published -> actual.add(port.toBuilder().setPublishedPort(published).build()));
      }
    }
    return PortStatus.newBuilder().addAllPorts(actual).build();
  }

  private static List<Integer> publishedPorts(Ports.Binding[] bindings) {
    List<Integer> ports = new ArrayList<>();
    for (Ports.Binding binding : bindings) {
      if (binding.getHostPortSpec() != null && !binding.getHostPortSpec().isEmpty()) {
        ports.add(Integer.parseInt(binding.getHostPortSpec()));
      }
    }
    return ports;
  }
}
