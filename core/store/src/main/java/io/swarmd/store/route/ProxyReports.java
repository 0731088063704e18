package io.swarmd.store.route;

import io.swarmd.api.v1.ProxyChecks;
import io.swarmd.api.v1.RouteStatus;
import java.util.Optional;

/** What the nodes of proxies have recently reported to this manager. Thread-safe. */
public interface ProxyReports {

  ProxyReports NONE = new ProxyReports() {
    @Override
    public Optional<ProxyChecks> checks(String proxyId) {
      return Optional.empty();
    }

    @Override
    public RouteStatus addTo(RouteStatus route) {
      return route;
    }
  };

  /** @param proxyId the id of the proxy's task */
  Optional<ProxyChecks> checks(String proxyId);

  /** Adds the rates of a route and, if it has no problem, that of a proxy of release 0.4. */
  RouteStatus addTo(RouteStatus route);
}
