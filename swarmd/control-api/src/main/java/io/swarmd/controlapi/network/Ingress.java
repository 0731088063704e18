package io.swarmd.controlapi.network;

import io.swarmd.api.EndpointSpec;
import io.swarmd.api.Network;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Optional;

/**
 * Finds the ingress network, which publishes ports on every node, and the services that need it (control sheet, section 8). Pure.
 */
public final class Ingress {

  private Ingress() {}

  /** Checks the spec, and for old networks name and label. */
  public static boolean is(Network network) {
    return NetworkTraits.ingress(network);
  }

  /** Checks all networks, as there are few. */
  public static Optional<Network> find(StoreView view) {
    return view.all(Table.NETWORK).stream().filter(Ingress::is).findFirst();
  }

  /** Whether the endpoint publishes a port in ingress mode. */
  public static boolean neededBy(EndpointSpec endpoint) {
    return NetworkTraits.needsIngress(endpoint);
  }
}
