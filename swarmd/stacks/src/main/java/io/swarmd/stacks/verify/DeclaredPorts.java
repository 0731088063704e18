package io.swarmd.stacks.verify;

import com.google.common.collect.Sets;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.store.rules.ServiceTraits;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Compares the ports that a service declares with those on which its task listens. Pure. */
public final class DeclaredPorts {

  private record RouteTarget(String route, int port) {}

  private DeclaredPorts() {}

  /** Whether a route gets another port or name, or is removed. */
  public static boolean changesRoute(ServiceTraits old, ServiceTraits next) {
    return !targets(next).containsAll(targets(old));
  }

  /** For a service that keeps its tasks: a failure if a route that works is replaced by one that cannot. */
  public static Optional<DeployFailure> brokenRoute(ServiceTraits old, ServiceTraits next, Set<Integer> listening) {
    if (Collections.disjoint(ports(Sets.difference(targets(old), targets(next))), listening)) {
      return Optional.empty();
    }
    String name = Specs.name(next.spec());
    return firstMissing(ports(Sets.difference(targets(next), targets(old))), listening)
        .map(port -> DeployFailure.newBuilder().setReason(DeployFailure.Reason.NOT_SERVING).setService(name).setDeclaredPort(port)
            .setMessage("service " + name + " cannot serve its new route: it " + Expectation.notListening(port, listening))
            .build());
  }

  /** A task without any port is most likely starting. Unused published ports are common, such as 443 next to 80. */
  static Optional<String> warning(ServiceTraits version, Set<Integer> listening) {
    if (listening.isEmpty()) {
      return Optional.empty();
    }
    Set<Integer> declared = version.declaredPorts();
    Set<Integer> needed = Collections.disjoint(declared, listening) ? declared : ports(targets(version));
    return firstMissing(needed, listening).map(port ->
        Expectation.notListening(port, listening) + ": unless it is still starting, change the port in its ports or route");
  }

  private static Optional<Integer> firstMissing(Set<Integer> needed, Set<Integer> listening) {
    return Sets.difference(needed, listening).stream().sorted().findFirst();
  }

  private static Set<RouteTarget> targets(ServiceTraits version) {
    return version.routes().stream().map(route -> new RouteTarget(route.name(), version.portOf(route)))
        .collect(Collectors.toSet());
  }

  private static Set<Integer> ports(Set<RouteTarget> targets) {
    return targets.stream().map(RouteTarget::port).collect(Collectors.toSet());
  }
}
