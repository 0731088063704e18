package io.swarmd.network.state;

import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkService;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A network and its members.
 *
 * @param network empty while only its members are known
 * @param endpoints by task id
 * @param services by service id
 * @param suspects ids of the tasks that this node cannot reach properly. They are serving only if their service has no better one
 */
public record NetworkMembers(
    Optional<CarriedNetwork> network, Map<String, NetworkEndpoint> endpoints, Map<String, NetworkService> services,
    Set<String> suspects) {

  static final NetworkMembers EMPTY = new NetworkMembers(Optional.empty(), Map.of(), Map.of(), Set.of());

  boolean isEmpty() {
    return network.isEmpty() && endpoints.isEmpty() && services.isEmpty();
  }
}
