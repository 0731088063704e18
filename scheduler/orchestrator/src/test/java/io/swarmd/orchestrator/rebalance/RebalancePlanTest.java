package io.swarmd.orchestrator.rebalance;

import static io.swarmd.orchestrator.TestObjects.node;
import static io.swarmd.orchestrator.TestObjects.replicated;
import static io.swarmd.orchestrator.TestObjects.running;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.service.ServiceOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RebalancePlanTest {

  private static Node zoned(String id, String zone) {
    Node.Builder node = node(id).toBuilder();
    node.getSpecBuilder().getAnnotationsBuilder().putLabels("zone", zone);
    return node.build();
  }

  private static Service spread(ServiceOption... options) {
    Service.Builder service = replicated("s", 8).toBuilder();
    service.getSpecBuilder().getTaskBuilder().getPlacementBuilder().addPreferencesBuilder().getSpreadBuilder()
        .setSpreadDescriptor("node.labels.zone");
    for (ServiceOption option : options) {
      service.getSpecBuilder().getAnnotationsBuilder().putLabels(option.label(), "true");
    }
    return service.build();
  }

  private static Service avoiding(String label) {
    Service.Builder service = spread().toBuilder();
    service.getSpecBuilder().getAnnotationsBuilder().putLabels(ServiceOption.AVOID.label(), label);
    service.getSpecBuilder().getUpdateBuilder().setParallelism(0);
    return service.build();
  }

  /** The target nodes of a service that runs on one node in each of two zones. */
  private static List<String> targets(Service service, Node... more) {
    List<Task> tasks = IntStream.rangeClosed(1, 8).mapToObj(i -> running(service, "t" + i, i, i % 2 == 0 ? "a" : "b"))
        .toList();
    List<Node> nodes = new ArrayList<>(List.of(zoned("a", "1"), zoned("b", "2")));
    nodes.addAll(List.of(more));
    return RebalancePlan.of(service, tasks, nodes, new TaskDrift(service, id -> Optional.empty()),
        NodeRules.canRun(service, Optional.empty()))
        .moves().stream().map(RebalancePlan.Move::target).toList();
  }

  @Test
  void nodesWithoutTheLabelAreABranchLikeOthers() {
    assertThat(targets(spread(), node("bare"))).contains("bare");
  }

  @Test
  void nothingMovesToNodesThatAreUsedLast() {
    assertThat(targets(spread(ServiceOption.UNLABELLED_LAST), node("bare"))).isEmpty();
    assertThat(targets(spread(ServiceOption.UNLABELLED_LAST), node("bare"), zoned("c", "3"))).containsOnly("c");
  }

  @Test
  void allTasksLeaveAvoidedNodesAndNoneGoesThere() {
    assertThat(targets(avoiding("zone=2"))).as("of four on each node").containsExactly("a", "a", "a", "a");
    assertThat(targets(avoiding("zone=2"), zoned("c", "3"))).containsExactly("c", "c", "c", "c");
    assertThat(targets(avoiding("zone=3"), zoned("c", "3"))).isEmpty();
    assertThat(targets(avoiding("zone"), zoned("c", "3"))).as("while all nodes are avoided").isEmpty();
  }
}
