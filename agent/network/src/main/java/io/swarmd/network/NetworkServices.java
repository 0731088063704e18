package io.swarmd.network;

import io.swarmd.network.tunnel.TunnelSettings;
import java.util.Optional;

/**
 * The services that provide DNS, published ports and outbound connections.
 *
 * @param names answers DNS queries
 * @param ports publishes ports
 * @param outside connects processes to the outside world
 * @param listener also receives the managers' network state
 * @param tunnel how this node exchanges encrypted traffic with others
 */
public record NetworkServices(NameService names, PublishedPorts ports, OutsideLinks outside, Optional<NetworksListener> listener,
    TunnelSettings tunnel) {

  public NetworkServices(NameService names, PublishedPorts ports, OutsideLinks outside) {
    this(names, ports, outside, Optional.empty(), TunnelSettings.none("this node was started without tunnels"));
  }
}
