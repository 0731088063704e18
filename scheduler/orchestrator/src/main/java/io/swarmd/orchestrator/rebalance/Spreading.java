package io.swarmd.orchestrator.rebalance;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.v1.TaskMove.Step;
import io.swarmd.model.release.Release;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.service.Stack;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.move.TaskMoves;
import io.swarmd.store.rules.OverlapObstacles;
import io.swarmd.store.rules.TaskVerdict;
import java.util.List;

/** Which services spread out without being asked to (docs/reference/orchestration/evacuations.md). Pure. */
final class Spreading {

  /** Larger services hardly run on one node, and checking them after each change would be costly. */
  private static final int MAX_REPLICAS = 100;

  private Spreading() {}

  /** What the spec alone shows. */
  static boolean mayApply(Service service) {
    ServiceSpec spec = service.getSpec();
    long replicas = spec.getReplicated().getReplicas();
    if (replicas < 2 || replicas > MAX_REPLICAS || ServiceOption.REBALANCE.value(spec.getAnnotations()).isPresent()) {
      return false;
    }
    return spec.getUpdate().getOrder() == UpdateOrder.START_FIRST || !Stack.of(spec.getAnnotations()).isEmpty()
        || RolloutPolicy.of(spec).isPresent();
  }

  /** Whether its replicas share one node or have begun to spread, and can move without a gap. */
  static boolean applies(Service service, StoreView view) {
    List<Task> tasks = view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> TaskVerdict.asReported(task).runs()).toList();
    boolean isDue = tasks.stream().map(Task::getNodeId).distinct().count() == 1
        || tasks.stream().anyMatch(task -> task.getMove().getSpreads());
    return isDue && OverlapObstacles.ofSpec(service.getSpec(), view).isEmpty()
        && tasks.stream().allMatch(task -> view.get(Table.NODE, task.getNodeId()).filter(node -> switchesTraffic(node)
            && TaskMoves.isMovable(task, node, view) && TaskMoves.firstStep(service, node, view) != Step.STOP_FIRST).isPresent());
  }

  static boolean switchesTraffic(Node node) {
    return OverlapObstacles.ofNode(node).isEmpty() && Release.isSupported(node);
  }
}
