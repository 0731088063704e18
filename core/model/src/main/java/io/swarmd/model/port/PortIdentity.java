package io.swarmd.model.port;

import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.Protocol;

/** Identifies a port of an endpoint across updates, independent of the number it is published at. */
public record PortIdentity(String name, Protocol protocol, int targetPort) {

  public static PortIdentity of(PortConfig port) {
    return new PortIdentity(port.getName(), port.getProtocol(), port.getTargetPort());
  }
}
