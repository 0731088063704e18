package io.swarmd.controlapi.service;

import io.swarmd.api.EndpointSpec;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.port.PortConflict;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.VisibleObjects;
import java.util.List;

/** Finds conflicts between published ports of services (control sheet, 7.4). Reads all services, so it needs a snapshot. */
final class PortUse {

  private PortUse() {}

  /** Throws if another service than {@code ownId} publishes one of the spec's ports. */
  static void check(StoreView snapshot, ServiceSpec spec, String ownId) {
    if (spec.getEndpoint().getPortsCount() == 0) {
      return; // a member's view would check the owner of every service
    }
    PortConflict.withOthers(spec.getEndpoint(), ownId, snapshot.all(Table.SERVICE)).ifPresent(conflict -> {
      throw Refusal.invalidArgument(conflict);
    });
    List<Service> hidden = VisibleObjects.hidden(snapshot, Table.SERVICE);
    for (PortConfig port : spec.getEndpoint().getPortsList()) {
      if (PortConflict.withOthers(EndpointSpec.newBuilder().addPorts(port).build(), ownId, hidden).isPresent()) {
        throw Refusal.invalidArgument("port '" + port.getPublishedPort() + "' is already in use by another service");
      }
    }
  }
}
