package io.swarmd.stacks.verify;

import io.swarmd.api.Node;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.port.UnavailablePorts;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.route.HaproxyInstallation;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.RouteTable;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/** Finds why no proxy can serve a service's routes. Nodes that are down or drained count as usable, since that passes. Pure. */
final class ProxyCheck {

  private ProxyCheck() {}

  static Optional<String> obstacle(ServiceSpec spec, StoreView view) {
    if (Route.of(spec.getAnnotations()).isEmpty()) {
      return Optional.empty();
    }
    return UnreadableRecordException.skipping(() -> RouteTable.proxySpec(view))
        .flatMap(proxy -> lackOfNodes(proxy, view).or(() -> lackOfPorts(proxy, view)));
  }

  private static Optional<String> lackOfNodes(ServiceSpec proxy, StoreView view) {
    List<Node> nodes = view.all(Table.NODE).stream().filter(ServiceConstraints.of(proxy.getTask())::met).toList();
    if (nodes.isEmpty()) {
      return Optional.of("its routes need a proxy, and no node meets the constraints of service " + RouteProxy.NAME);
    }
    if (nodes.stream().anyMatch(ProxyCheck::mayRunProxy)) {
      return Optional.empty();
    }
    return nodes.stream().filter(HaproxyInstallation::isKnownToLack)
        .flatMap(node -> HaproxyInstallation.problemOf(node).stream()).sorted().findFirst();
  }

  private static boolean mayRunProxy(Node node) {
    return NetworkCarrier.of(node) != NetworkCarrier.DOCKER_ENGINE && !HaproxyInstallation.isKnownToLack(node);
  }

  private static Optional<String> lackOfPorts(ServiceSpec proxy, StoreView view) {
    return UnavailablePorts.onAllNodes(proxy, view.all(Table.NODE), EnumSet.allOf(UnavailablePorts.Holder.class))
        .map(why -> "its routes need a proxy, and " + why);
  }
}
