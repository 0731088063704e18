package io.swarmd.routes;

import io.grpc.BindableService;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.routes.certificate.CertificateLoop;
import io.swarmd.routes.certificate.HostAuthorities;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.route.ProxyReports;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The managers' side of routes. */
public record RoutesFeature(HostAuthorities authorities, ProxyReports reports) implements ManagerFeature {

  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    return List.of(new LeaderLoop("doors", environment, () -> new ProxyService(environment.random())),
        new LeaderLoop(ProxyReplacement.NAME, environment, ProxyReplacement::new),
        new LeaderLoop("route-certificates", environment, () -> new CertificateLoop(authorities)));
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return List.of(new RoutesService(manager, reports));
  }

  @Override
  public Stream<ObjectStatus> statuses(StoreView all, StoreView visible, Instant now) {
    return new RouteHealth(all, now, reports).routes().stream().flatMap(route ->
        visible.get(Table.SERVICE, route.getServiceId()).map(service -> RouteStatuses.of(route, service)).stream());
  }
}
