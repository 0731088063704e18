package io.swarmd.scheduler.filter;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus.State;
import io.swarmd.api.Task;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.scheduler.host.Host;
import java.util.Locale;

/** The node is up and active. */
public final class ReadyFilter implements Filter {

  private final boolean allowsDrained;

  /** The orchestrator creates a proxy for a drained node only to replace the last one. */
  public ReadyFilter(Task task) {
    this.allowsDrained = RouteProxy.is(task);
  }

  public boolean allows(Node node) {
    return ready(node) || (allowsDrained && NodeFitness.drained(node) && node.getStatus().getState() == State.READY);
  }

  public static boolean ready(Node node) {
    return NodeFitness.takesTasks(node);
  }

  @Override
  public boolean passes(Host host) {
    return allows(host.node());
  }

  @Override
  public String detail(Host host) {
    if (Evacuations.isStopping(host.node()) && !NodeFitness.down(host.node())) {
      return "stopping";
    }
    State state = host.node().getStatus().getState();
    return (state == State.READY ? host.node().getSpec().getAvailability().name() : state.name())
        .toLowerCase(Locale.ROOT);
  }

  @Override
  public String explain(int refusedNodes) {
    return (refusedNodes == 1 ? "1 node" : refusedNodes + " nodes") + " not available for new tasks";
  }
}
