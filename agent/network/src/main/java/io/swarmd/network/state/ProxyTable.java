package io.swarmd.network.state;

import io.swarmd.api.v1.DoorCertificate;
import io.swarmd.api.v1.DoorConfig;
import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.NetworkChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration that managers send to a proxy's node.
 *
 * @param config empty on other nodes
 * @param routes by name
 * @param certificates by host
 */
public record ProxyTable(Optional<DoorConfig> config, Map<String, DoorRoute> routes, Map<String, DoorCertificate> certificates) {

  static final ProxyTable NONE = new ProxyTable(Optional.empty(), Map.of(), Map.of());

  /** Returns the same instance if there are no changes. */
  ProxyTable after(List<NetworkChange> changes) {
    if (changes.isEmpty()) {
      return this;
    }
    Optional<DoorConfig> newConfig = config;
    Map<String, DoorRoute> newRoutes = new HashMap<>(routes);
    Map<String, DoorCertificate> newCertificates = new HashMap<>(certificates);
    for (NetworkChange change : changes) {
      boolean removed = change.getRemoved();
      if (change.hasRoute()) {
        newRoutes.compute(change.getRoute().getName(), (_, _) -> removed ? null : change.getRoute());
      } else if (change.hasCertificate()) {
        newCertificates.compute(change.getCertificate().getHost(), (_, _) -> removed ? null : change.getCertificate());
      } else {
        newConfig = removed ? Optional.empty() : Optional.of(change.getDoor());
      }
    }
    return new ProxyTable(newConfig, Map.copyOf(newRoutes), Map.copyOf(newCertificates));
  }

  /** Without the keys, as states may be logged. */
  @Override
  public String toString() {
    return "routes " + routes.keySet();
  }
}
