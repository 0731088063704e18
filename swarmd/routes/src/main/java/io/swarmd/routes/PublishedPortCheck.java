package io.swarmd.routes;

import io.swarmd.api.Node;
import io.swarmd.api.PortConfig;
import io.swarmd.api.v1.RouteCheck;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.port.PortRange;
import io.swarmd.model.port.UnavailablePorts;
import io.swarmd.model.route.RouteChecks;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.RouteTable;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Whether the nodes hold the published ports of the proxies (docs/reference/route-status.md, 1). Pure. */
final class PublishedPortCheck {

  private static final int MAX_NAMES = 5;

  private PublishedPortCheck() {}

  static RouteCheck of(List<Integer> ports, StoreView view) {
    List<Node> nodes = view.all(Table.NODE).stream()
        .filter(node -> !NodeFitness.down(node) && NetworkCarrier.of(node) == NetworkCarrier.SWARMD).toList();
    List<String> conflicts = ports.stream()
        .flatMap(port -> names(nodes, node -> isBusy(node, port)).map(where -> "port " + port + " on " + where).stream())
        .toList();
    if (!conflicts.isEmpty()) {
      return RouteChecks.failed("another program or container uses " + String.join(" and ", conflicts)
          + ": stop it, or give routes other ports with \"swarmctl cluster update default --route-ports HTTP,HTTPS\"");
    }
    List<Integer> published = RouteTable.proxy(view).stream().flatMap(proxy -> proxy.getEndpoint().getPortsList().stream())
        .map(PortConfig::getPublishedPort).toList();
    if (!published.containsAll(ports)) {
      return RouteChecks.unknown("the ports of the proxies are not published yet");
    }
    Optional<String> firewall = nodes.stream().filter(node -> !label(node, NetworkLabels.PORTS_MISSING).isEmpty()).findFirst()
        .map(node -> "node " + NodeName.of(node) + ": " + label(node, NetworkLabels.PORTS_MISSING));
    return firewall.map(RouteChecks::unknown).orElseGet(() -> RouteChecks.ok(
        ports.stream().map(String::valueOf).collect(Collectors.joining(" and ")) + " on " + names(nodes, _ -> true).orElse("")));
  }

  private static boolean isBusy(Node node, int port) {
    return UnavailablePorts.reportedBy(node).contains(new PortRange(PortConfig.Protocol.TCP, port));
  }

  private static String label(Node node, String name) {
    return node.getDescription().getEngine().getLabelsOrDefault(name, "");
  }

  private static Optional<String> names(List<Node> nodes, Predicate<Node> condition) {
    List<String> names = nodes.stream().filter(condition).map(NodeName::of).sorted().toList();
    String shown = names.stream().limit(MAX_NAMES).collect(Collectors.joining(", "));
    String more = names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "";
    return names.isEmpty() ? Optional.empty() : Optional.of((names.size() == 1 ? "node " : "nodes ") + shown + more);
  }
}
