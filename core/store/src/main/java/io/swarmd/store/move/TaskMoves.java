package io.swarmd.store.move;

import io.swarmd.api.Meta;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.v1.TaskMove.Step;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.model.volume.RequestedVolume;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.data.Homes;
import io.swarmd.store.route.LastProxy;
import io.swarmd.store.rules.OverlapObstacles;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.rules.TaskVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;

/** Which tasks move to another node, and in which order (docs/reference/orchestration/evacuations.md). Pure. */
public final class TaskMoves {

  /** The time for the scheduler to use a node that has changed. */
  private static final Duration SCHEDULING_TIME = Duration.ofSeconds(2);
  private static final Duration MAX_SCHEDULING_TIME = Duration.ofSeconds(30);

  private TaskMoves() {}

  /** Whether the task goes on running on a node that is being evacuated, until its turn comes. */
  public static boolean awaitsMove(Task task, Node node, StoreView view) {
    return Evacuations.isMoving(node) && isMovable(task, node, view);
  }

  /** Whether its replacement can be created while it runs. Only a drain takes a task away from data that has no home. */
  public static boolean isMovable(Task task, Node node, StoreView view) {
    return TaskVerdict.asReported(task).runs() && view.get(Table.SERVICE, task.getServiceId()).map(EffectiveService::of)
        .filter(service -> ServiceMode.of(service) == ServiceMode.REPLICATED && TaskRole.of(service, task).getsTraffic())
        .filter(service -> !isBound(task, service) && !Homes.keepsData(task, view))
        .filter(_ -> NodeFitness.drained(node) || !ServiceTraits.hasData(task, view)).isPresent();
  }

  private static boolean isBound(Task task, Service service) {
    return RestartRule.of(task.getSpec()).condition() == RestartCondition.NONE || PlacementGroup.key(task).isPresent()
        || NodeLoss.of(service.getSpec().getAnnotations()) != NodeLoss.REPLACE || !RequestedVolume.of(task.getSpec()).isEmpty()
        || FixedAddresses.areSet(task.getServiceAnnotations());
  }

  /** Whether another node may run the task, whatever runs there now. Reads all nodes. */
  public static boolean hasDestination(Task task, StoreView view) {
    Predicate<Node> canRun = view.get(Table.SERVICE, task.getServiceId())
        .map(service -> NodeRules.canRun(SlotVersions.of(service, task), Teams.of(service, view))).orElse(_ -> false);
    return view.all(Table.NODE).stream().filter(node -> !node.getId().equals(task.getNodeId()) && isAvailable(node))
        .anyMatch(canRun);
  }

  /** Whether it takes tasks, or will once it has connected to a new leader. */
  public static boolean isAvailable(Node node) {
    return node.hasDescription() && NodeFitness.holdsGlobalTasks(node) && !NodeFitness.paused(node)
        && !Evacuations.isStopping(node);
  }

  /** The order in which a deploy would replace a task on this node. */
  public static Step firstStep(Service service, Node source, StoreView view) {
    ServiceSpec spec = service.getSpec();
    if (UpdateRule.of(service).order() == UpdateOrder.START_FIRST
        || RolloutPolicy.of(spec).filter(RolloutPolicy::blueGreen).isPresent()) {
      return Step.VERIFYING;
    }
    ServiceTraits traits = new ServiceTraits(service, view);
    if (!traits.isVerified() || traits.chosenOrder().isPresent()
        || OverlapObstacles.ofSpec(spec, view).or(() -> OverlapObstacles.ofNode(source)).isPresent()) {
      return Step.STOP_FIRST;
    }
    return traits.declaredPorts().isEmpty() ? Step.UNDECIDED : Step.VERIFYING;
  }

  /** Whether no node takes the task. After a change of the leader, that is known only once the nodes have connected. */
  public static boolean isBlocked(Task task, StoreView view, Instant now) {
    if (!TaskStates.unassigned(task) || task.getStatus().getErr().isEmpty()) {
      return false;
    }
    return !isWithin(MAX_SCHEDULING_TIME, task.getMeta(), now) || view.all(Table.NODE).stream().filter(TaskMoves::isAvailable)
        .allMatch(node -> NodeFitness.takesTasks(node) && !isWithin(SCHEDULING_TIME, node.getMeta(), now));
  }

  private static boolean isWithin(Duration period, Meta changed, Instant now) {
    return Duration.between(WireTime.instant(changed.getUpdatedAt()), now).abs().compareTo(period) < 0;
  }

  /** The node as a service's plans should see it. Global services, such as log collectors, are the last to leave. */
  public static Node effectiveNode(Node node, Service service, StoreView view) {
    Node seen = LastProxy.effectiveNode(node, service, view);
    if (!NodeFitness.drained(seen) || !Evacuations.isMoving(seen) || ServiceMode.of(service) != ServiceMode.GLOBAL) {
      return seen;
    }
    return seen.toBuilder().setSpec(seen.getSpec().toBuilder().setAvailability(NodeSpec.Availability.PAUSE)).build();
  }
}
