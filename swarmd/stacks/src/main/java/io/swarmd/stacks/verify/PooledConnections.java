package io.swarmd.stacks.verify;

import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.store.Index;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.stack.TaskProbes.Served;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the old tasks that other services still have connections to. A proxy such as Caddy sends all requests over those, so the
 * new version would get none while it is watched.
 */
final class PooledConnections {

  /** Most requests that were in flight at the switch have ended by then. */
  private static final Duration DELAY = Duration.ofSeconds(10);
  /** Nobody wants to return to the version that a rollback replaces. */
  private static final Duration ROLLBACK_DELAY = Duration.ofSeconds(1);

  private final CheckContext context;
  /** By task. Old tasks get no new connections, so one result is enough. */
  private final Map<String, AsyncCall<Optional<Served>>> probes = new HashMap<>();

  PooledConnections(CheckContext context) {
    this.context = context;
  }

  /** Returns a service whose old tasks have to stop now. */
  Optional<DeployStep> find(Pass pass) {
    Duration delay = pass.revision().getRollbackTo() == 0 ? DELAY : ROLLBACK_DELAY;
    return switched(pass).filter(step -> !pass.now().isBefore(WireTime.instant(step.getDoneAt()).plus(delay)))
        .filter(step -> pass.tasks(step).filter(tasks -> keepsOldTasks(tasks) && isUsedByOthers(tasks, pass.now())).isPresent())
        .findFirst();
  }

  /** A service whose old tasks were told to stop for that reason, and still run. */
  static Optional<DeployStep> stopping(Pass pass) {
    return switched(pass).filter(step -> pass.tasks(step)
        .filter(tasks -> !keepsOldTasks(tasks) && !tasks.runningOldTasks().isEmpty()).isPresent()).findFirst();
  }

  private static Stream<DeployStep> switched(Pass pass) {
    return pass.servers(Progress.DONE).stream().filter(DeployStep::getOverlaps);
  }

  private static boolean keepsOldTasks(ServiceTasks tasks) {
    return tasks.service().getRollout().getOfDeploy();
  }

  private boolean isUsedByOthers(ServiceTasks tasks, Instant now) {
    Set<IpAddress> clients = tasks.runningOldTasks().stream().flatMap(task -> clients(task, now).stream())
        .flatMap(address -> IpAddress.parse(address).stream()).collect(Collectors.toSet());
    return !clients.isEmpty() && addressesOfOthers(tasks).anyMatch(clients::contains);
  }

  private Set<String> clients(Task task, Instant now) {
    AsyncCall<Optional<Served>> probe = probes.computeIfAbsent(task.getId(), _ -> context.newCall().apply(TaskCheck.POLICY));
    if (probe.result().orElse(null) instanceof CallResult.Succeeded(Optional<Served> served)) {
      return served.map(Served::clients).orElse(Set.of());
    }
    if (probe.isReady()) {
      probe.start(now, () -> context.probes().probe(task, List.of()));
    }
    return Set.of();
  }

  /** The swarm's own proxies send no further request over such a connection. */
  private static Stream<IpAddress> addressesOfOthers(ServiceTasks tasks) {
    return tasks.runningOldTasks().stream().flatMap(task -> task.getNetworksList().stream())
        .filter(attachment -> !NetworkTraits.ingress(attachment.getNetwork())).map(attachment -> attachment.getNetwork().getId())
        .distinct().flatMap(network -> tasks.view().find(Index.TASK_BY_NETWORK, network).stream())
        .filter(task -> TaskStates.onAgent(task) && !task.getServiceId().equals(tasks.service().getId()) && !RouteProxy.is(task))
        .flatMap(task -> task.getNetworksList().stream()).flatMap(attachment -> attachment.getAddressesList().stream())
        .flatMap(address -> Subnet.parseAddress(address).stream());
  }
}
