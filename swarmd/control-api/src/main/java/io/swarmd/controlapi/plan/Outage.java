package io.swarmd.controlapi.plan;

import io.swarmd.api.Service;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.RouteTable;
import java.util.stream.Collectors;

/** Warns that a service would have no running task. Pure. */
final class Outage {

  private final RouteTable routes;

  Outage(StoreView view) {
    this.routes = RouteTable.of(view);
  }

  String of(Service service, String until) {
    String offline = routes.served().stream()
        .filter(entry -> entry.service().getId().equals(service.getId()) && entry.route().redirect().isEmpty())
        .map(entry -> entry.route().name()).collect(Collectors.joining(", "));
    return "Downtime: " + Table.SERVICE.objectName(service) + " is down until " + until + "."
        + (offline.isEmpty() ? "" : " Routes offline meanwhile: " + offline + ".");
  }
}
