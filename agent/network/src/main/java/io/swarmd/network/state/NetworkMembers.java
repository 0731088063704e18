package io.swarmd.network.state;

import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkService;
import java.util.Map;
import java.util.Optional;

/**
 * A network and its members.
 *
 * @param network empty while only its members are known
 * @param endpoints by task id
 * @param services by service id
 */
public record NetworkMembers(
    Optional<CarriedNetwork> network, Map<String, NetworkEndpoint> endpoints, Map<String, NetworkService> services) {

  static final NetworkMembers EMPTY = new NetworkMembers(Optional.empty(), Map.of(), Map.of());

  boolean isEmpty() {
    return network.isEmpty() && endpoints.isEmpty() && services.isEmpty();
  }
}
