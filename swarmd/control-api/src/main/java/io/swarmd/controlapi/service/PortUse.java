package io.swarmd.controlapi.service;

import io.grpc.Status;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.port.PortConflict;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.access.VisibleObjects;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds conflicts between published ports of services (control sheet, 7.4). */
final class PortUse {

  private PortUse() {}

  /** Throws if another service than {@code ownId} publishes one of the spec's ports. */
  static void check(StoreView snapshot, ServiceSpec spec, String ownId) {
    List<String> ports = Index.portKeys(spec.getEndpoint().getPortsList());
    Map<String, Service> byId = new TreeMap<>();
    ports.forEach(port -> snapshot.find(Index.SERVICE_BY_PORT, port).forEach(other -> byId.put(other.getId(), other)));
    PortConflict.withOthers(spec.getEndpoint(), ownId, byId.values()).ifPresent(conflict -> {
      throw Refusal.of(Status.INVALID_ARGUMENT, ReasonCode.PORT_IN_USE, conflict);
    });
    List<Service> hidden =
        ports.stream().flatMap(port -> VisibleObjects.hidden(snapshot, Index.SERVICE_BY_PORT, port).stream()).toList();
    for (PortConfig port : spec.getEndpoint().getPortsList()) {
      if (PortConflict.withOthers(EndpointSpec.newBuilder().addPorts(port).build(), ownId, hidden).isPresent()) {
        throw Refusal.of(Status.INVALID_ARGUMENT, ReasonCode.PORT_IN_USE,
            "port '" + port.getPublishedPort() + "' " + ReasonCode.PORT_IN_USE + " by another service");
      }
    }
  }
}
