package io.swarmd.store.route;

import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.stream.Stream;

/** A drained node keeps its proxy until one runs on a node that is not drained (docs/reference/routes.md, 2.1). Pure. */
public final class LastProxy {

  private LastProxy() {}

  /** The node as a service's plans should see it: active, if it is drained but has to keep that service's proxy. */
  public static Node effectiveNode(Node node, Service service, StoreView view) {
    if (!NodeFitness.drained(node) || !RouteProxy.is(service.getSpec().getAnnotations()) || !isOn(node.getId(), view)) {
      return node;
    }
    Node.Builder active = node.toBuilder().setSpec(node.getSpec().toBuilder().setAvailability(NodeSpec.Availability.ACTIVE));
    if (NodeFitness.mayReturn(active.build()) && !anyServes(view)) {
      // Its task stays, as the only record that this node is to run the proxy when it returns.
      active.getStatusBuilder().setState(NodeStatus.State.UNKNOWN);
    }
    return active.build();
  }

  private static boolean anyServes(StoreView view) {
    return proxies(view).filter(RouteProxy::isOpen).flatMap(proxy -> view.get(Table.NODE, proxy.getNodeId()).stream())
        .anyMatch(node -> !NodeFitness.down(node));
  }

  /** Whether the node has a proxy that a drain leaves running. One that has crashed counts, so that it is restarted. */
  public static boolean isOn(String nodeId, StoreView view) {
    return proxies(view).anyMatch(proxy -> proxy.getNodeId().equals(nodeId))
        && proxies(view).filter(proxy -> RouteProxy.isOpen(proxy) && !proxy.getNodeId().equals(nodeId))
            .allMatch(other -> NodeFitness.losesTasks(view.get(Table.NODE, other.getNodeId())));
  }

  /** The proxies that drained nodes still have. */
  public static Stream<Task> onDrainedNodes(StoreView view) {
    return proxies(view).filter(proxy -> view.get(Table.NODE, proxy.getNodeId()).filter(NodeFitness::drained).isPresent());
  }

  public static String drainWarning(Node node, StoreView view) {
    return "node " + NodeName.of(node) + " keeps the last proxy until another one runs, and all routes fail if it stops; "
        + advice(view);
  }

  /** How to get more proxies. */
  public static String advice(StoreView view) {
    boolean managersOnly = RouteTable.proxy(view).stream()
        .anyMatch(proxy -> proxy.getSpec().getTask().getPlacement().getConstraintsList().contains(RouteProxy.MANAGERS_ONLY));
    return managersOnly
        ? "to run proxies on workers too, which gives them the routes' private keys: docker service update --constraint-rm "
            + RouteProxy.MANAGERS_ONLY + " " + RouteProxy.NAME
        : "check the constraints and tasks of service " + RouteProxy.NAME;
  }

  private static Stream<Task> proxies(StoreView view) {
    return RouteTable.proxy(view).stream().flatMap(service -> view.find(Index.TASK_BY_SERVICE, service.getId()).stream())
        .filter(TaskStates::wanted);
  }
}
