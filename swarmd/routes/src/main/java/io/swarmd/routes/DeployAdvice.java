package io.swarmd.routes;

import io.swarmd.api.Service;
import io.swarmd.api.v1.RouteCheck;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.text.VisibleText;
import io.swarmd.routes.certificate.CertificateStatus;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.RouteTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Warnings about the routes of a service that was just written. Pure. */
final class DeployAdvice {

  private DeployAdvice() {}

  static List<String> of(Service service, StoreView view) {
    RouteTable table = RouteTable.of(view);
    List<String> warnings = new ArrayList<>(table.warnings(service));
    table.unreadable().forEach((other, why) -> {
      if (other.getId().equals(service.getId())) {
        warnings.add("the Traefik routers of " + name(service) + " are not served: " + why);
      }
    });
    List<RouteTable.Entry> own = table.entries().stream().filter(entry -> entry.service().getId().equals(service.getId()))
        .toList();
    List<RouteTable.Entry> shared = table.sharedInStack(service.getId());
    shared.forEach(copy -> warnings.add(name(copy.service()) + " gets no requests for " + copy.route().name()
        + " while an older service of the stack has that route too"));
    own.stream().filter(entry -> !entry.problem().isEmpty() && !shared.contains(entry))
        .forEach(entry -> warnings.add("route " + entry.route().name() + " is not served: " + entry.problem()));
    List<Route> served = own.stream().filter(entry -> entry.problem().isEmpty() && !table.isReleased(entry.route()))
        .map(RouteTable.Entry::route).toList();
    if (!served.isEmpty()) {
      warnings.addAll(ofServed(served, table, view));
    }
    return warnings.stream().distinct().map(VisibleText::message).toList();
  }

  private static String name(Service service) {
    return "service " + service.getSpec().getAnnotations().getName();
  }

  private static List<String> ofServed(List<Route> routes, RouteTable table, StoreView view) {
    List<String> warnings = new ArrayList<>(ProxyHealth.obstacles(view));
    RouteCheck ports = PublishedPortCheck.of(RouteProxy.ports(table.settings()), view);
    if (ports.getState() == RouteCheck.State.FAILED) {
      warnings.add(ports.getDetail());
    }
    for (Route route : routes) {
      warnings.addAll(CertificateStatus.warnings(table.hosts().get(route.host())));
    }
    if (isFirstOrder(routes, table, view)) {
      warnings.add(
          "certificates are ordered from Let's Encrypt; by using it you accept its terms: https://letsencrypt.org/repository/");
    }
    return warnings;
  }

  private static boolean isFirstOrder(List<Route> routes, RouteTable table, StoreView view) {
    return table.settings().getAcmeUrl().isEmpty()
        && routes.stream().map(Route::host)
            .anyMatch(host -> table.hosts().get(host).hasManagedCertificate() && !HostNames.isLocal(host))
        && view.byIdPrefix(Table.SECRET, ProxySecrets.HOST_PREFIX).stream()
            .allMatch(stored -> ProxySecrets.certificate(Optional.of(stored)).getIssued().getAcmeUrl().isEmpty());
  }
}
