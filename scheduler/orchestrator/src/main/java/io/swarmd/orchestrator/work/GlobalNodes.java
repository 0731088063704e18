package io.swarmd.orchestrator.work;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import java.util.List;

/** Finds the nodes on which a global service is expected to run. Pure. */
public final class GlobalNodes {

  private GlobalNodes() {}

  /**
   * A global service also has a task on a node that lacks its platform, an Engine or a device. That task stays pending forever,
   * so its node is excluded, unless no node can run the service.
   */
  public static List<Node> of(Service service, StoreView view) {
    ServiceConstraints constraints = ServiceConstraints.of(service.getSpec().getTask()).and(Teams.constraints(service, view));
    List<Node> allowed =
        view.all(Table.NODE).stream().filter(node -> NodeFitness.holdsGlobalTasks(node) && constraints.met(node)).toList();
    List<Node> able = allowed.stream().filter(NodeRules.canRun(service, Teams.of(service, view))).toList();
    return able.isEmpty() ? allowed : able;
  }
}
