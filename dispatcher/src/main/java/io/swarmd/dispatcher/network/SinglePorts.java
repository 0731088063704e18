package io.swarmd.dispatcher.network;

import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.model.port.PortRange;
import io.swarmd.model.port.PublishedRange;
import java.util.List;
import java.util.stream.Stream;

/** Replaces ranges of ports by their single ports, for nodes before 0.8. Pure. */
final class SinglePorts {

  private SinglePorts() {}

  static Stream<NetworkChange> of(NetworkChange change) {
    if (change.getPort().getLastPort() != 0) {
      return singles(change.getPort()).map(port -> change.toBuilder().setPort(port).build());
    }
    if (change.getShare().getLastPort() != 0) {
      return PortRange.of(change.getShare()).singles().map(port ->
          change.toBuilder().setShare(change.getShare().toBuilder().setPublishedPort(port.first()).clearLastPort()).build());
    }
    List<IngressPort> ports = change.getEndpoint().getIngressPortsList();
    if (ports.stream().anyMatch(port -> port.getLastPort() != 0)) {
      return Stream.of(change.toBuilder().setEndpoint(change.getEndpoint().toBuilder().clearIngressPorts()
          .addAllIngressPorts(ports.stream().flatMap(SinglePorts::singles).toList())).build());
    }
    return Stream.of(change);
  }

  private static Stream<IngressPort> singles(IngressPort range) {
    return PublishedRange.of(range).singles().map(port -> port.toItem().toBuilder().setServiceId(range.getServiceId()).build());
  }
}
