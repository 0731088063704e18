package io.swarmd.scheduler.waiting;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.QuotaUse;
import io.swarmd.model.access.TeamNodes;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.scheduler.filter.ReadyFilter;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import java.util.List;
import java.util.Optional;

/**
 * Warns about a service whose tasks will stay pending for its team's nodes or quota (docs/reference/teams/quotas.md, section 7).
 */
final class TeamAdvice {

  private TeamAdvice() {}

  static Optional<String> of(Service service, StoreView view) {
    return Teams.of(service, view).flatMap(team -> {
      ServiceConstraints own = ServiceConstraints.of(service.getSpec().getTask());
      List<Node> allowed = view.all(Table.NODE).stream().filter(ReadyFilter::ready).filter(own::met).toList();
      long nodes = allowed.stream().filter(new ServiceConstraints(TeamNodes.constraints(team))::met).count();
      return nodes == 0 && !allowed.isEmpty() ? Optional.of(onNodes(team, allowed)) : onQuota(team, service, nodes, view);
    });
  }

  private static String onNodes(Team team, List<Node> allowed) {
    boolean processes = allowed.stream().allMatch(node -> NetworkCarrier.runsProcesses(node.getDescription()));
    return "team " + team.getName() + ": no node for this service, as its tasks need one with Docker Engine"
        + (processes ? "" : " that meets " + String.join(" and ", team.getNodesList()));
  }

  private static Optional<String> onQuota(Team team, Service service, long nodes, StoreView view) {
    ServiceSpec spec = EffectiveService.of(service).getSpec();
    long sets = service.getRollout().getNextSet() != 0 ? 2 : 1;
    long tasks = switch (spec.getModeCase()) {
      case REPLICATED -> spec.getReplicated().getReplicas() * sets;
      case REPLICATED_JOB -> Math.min(spec.getReplicatedJob().getMaxConcurrent(), spec.getReplicatedJob().getTotalCompletions());
      case GLOBAL, GLOBAL_JOB -> EffectiveService.isStopped(spec) ? 0 : nodes;
      case MODE_NOT_SET -> 0;
    };
    if (tasks == 0 || !QuotaUse.isLimited(team)) {
      return Optional.empty();
    }
    return Teams.use(team, other -> !other.getId().equals(service.getId()), view)
        .rejection(team, QuotaUse.of(spec.getTask()).times(tasks))
        .map(why -> why + (sets > 1 ? " for both sets of blue-green" : "") + "; tasks of this service wait until there is room");
  }
}
