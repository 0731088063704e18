package io.swarmd.controlapi.service;

import io.grpc.Status;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.port.PortConflict;
import io.swarmd.model.port.PortLimits;
import io.swarmd.model.port.UnavailablePorts;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.VisibleObjects;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Checks a service's published ports against the limits, the tunnel and other services (docs/reference/control/api.md, 7.4). */
final class PortUse {

  private PortUse() {}

  /** Throws if the spec has too many ports, or if the tunnel or another service than {@code ownId} has one of them. */
  static void check(StoreView snapshot, ServiceSpec spec, String ownId) {
    if (spec.getEndpoint().getPortsCount() == 0) {
      return;
    }
    Collection<Node> nodes = snapshot.unfiltered().all(Table.NODE);
    PortLimits.validate(spec).or(() -> PortLimits.validate(spec, nodes)).ifPresent(why -> {
      throw Refusal.invalidArgument(why);
    });
    // Every node keeps its tunnel open, because any swarm needs it once a node joins from elsewhere.
    UnavailablePorts.onAllNodes(spec, nodes, Set.of(UnavailablePorts.Holder.TUNNEL)).ifPresent(why -> {
      throw Refusal.of(Status.INVALID_ARGUMENT, ReasonCode.PORT_IN_USE, why);
    });
    List<String> ports = Index.portKeys(spec.getEndpoint().getPortsList());
    Map<String, Service> byId = new TreeMap<>();
    ports.forEach(port -> snapshot.find(Index.SERVICE_BY_PORT, port).forEach(other -> byId.put(other.getId(), other)));
    PortConflict.withOthers(spec.getEndpoint(), ownId, byId.values()).ifPresent(conflict -> {
      throw Refusal.of(Status.INVALID_ARGUMENT, ReasonCode.PORT_IN_USE, conflict);
    });
    Map<String, Service> hidden = new TreeMap<>();
    ports.forEach(port ->
        VisibleObjects.hidden(snapshot, Index.SERVICE_BY_PORT, port).forEach(other -> hidden.put(other.getId(), other)));
    PortConflict.firstCollision(spec.getEndpoint(), ownId, hidden.values()).ifPresent(collision -> {
      throw Refusal.of(Status.INVALID_ARGUMENT, ReasonCode.PORT_IN_USE,
          "port '" + collision.port() + "' " + ReasonCode.PORT_IN_USE + " by another service");
    });
  }
}
