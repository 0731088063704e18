package io.swarmd.scheduler.filter;

import io.swarmd.api.Node;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.TeamNodes;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.scheduler.host.Host;
import java.util.function.Predicate;

/** The node is one that the task's team may use (teams sheet, 7.2). */
record TeamFilter(Team team, Predicate<Node> allowed) implements Filter {

  static TeamFilter of(Team team) {
    return new TeamFilter(team,
        TeamNodes.constraints(team).stream().map(Constraint::asPredicate).reduce(Predicate::and).orElseThrow());
  }

  @Override
  public boolean passes(Host host) {
    return allowed.test(host.node());
  }

  @Override
  public String cause(Host host) {
    return NetworkCarrier.runsProcesses(host.node().getDescription()) ? "no Docker Engine" : "";
  }

  @Override
  public String detail(Host host) {
    return cause(host).isEmpty() ? "the team has " + String.join(", ", team.getNodesList()) : cause(host);
  }

  @Override
  public String explain(int refusedNodes) {
    return Filter.onNodes("team " + team.getName() + " may not run", refusedNodes);
  }
}
