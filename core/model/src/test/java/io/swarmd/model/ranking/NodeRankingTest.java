package io.swarmd.model.ranking;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeStatus.State;
import io.swarmd.api.Service;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.ranking.NodeRanking.Rank;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeRankingTest {

  private static Node node(String zone) {
    Node.Builder node = Node.newBuilder();
    node.getStatusBuilder().setState(State.READY);
    node.getSpecBuilder().setAvailability(Availability.ACTIVE).getAnnotationsBuilder().putLabels("zone", zone);
    node.getDescriptionBuilder().getPlatformBuilder().setOs("linux").setArchitecture("x86_64");
    return node.build();
  }

  private static NodeRanking ranking(Map<String, String> labels) {
    return NodeRanking.of(service(labels));
  }

  private static Service service(Map<String, String> labels) {
    Service.Builder service = Service.newBuilder();
    service.getSpecBuilder().getAnnotationsBuilder().putAllLabels(labels);
    service.getSpecBuilder().getTaskBuilder().getPlacementBuilder().setMaxReplicas(2)
        .addConstraints("node.labels.zone!=west")
        .addPlatforms(io.swarmd.api.Platform.newBuilder().setArchitecture("amd64"))
        .addPreferencesBuilder().getSpreadBuilder().setSpreadDescriptor("node.labels.zone");
    return service.build();
  }

  @Test
  void nodesThatDoNotFitAreExcluded() {
    Predicate<Node> canRun = NodeRules.canRun(service(Map.of()), Optional.empty());
    assertThat(canRun).accepts(node("east")).rejects(node("west"));
    assertThat(NodeRules.canRun(service(Map.of("swarmd.update", "blue-green")), Optional.empty()))
        .as("a stock Engine").rejects(node("east"));
    Node.Builder other = node("east").toBuilder();
    other.getDescriptionBuilder().getPlatformBuilder().setArchitecture("aarch64");
    assertThat(canRun.test(other.build())).as("of another platform").isFalse();
  }

  @Test
  void nodesWithoutTheLabelAreLastOnlyWhereTheServiceWantsIt() {
    NodeRanking.Level usual = ranking(Map.of()).levels().getFirst();
    assertThat(List.of(usual.isLast(usual.branchOf(node(""))), usual.isLast(usual.branchOf(node("east")))))
        .containsExactly(false, false);
    NodeRanking.Level last = ranking(Map.of("swarmd.unlabelled-last", "true")).levels().getFirst();
    assertThat(List.of(last.isLast(last.branchOf(node(""))), last.isLast(last.branchOf(node("east")))))
        .containsExactly(true, false);
  }

  @ParameterizedTest
  @CsvSource({
    "zone, true", "zone=east, true", "zone==EAST, true", "node.labels.zone, true", "node.labels.zone == east, true",
    "zone=west, false", "disk, false", "engine.labels.zone, false", "engine.labels.executor=docker, true",
  })
  void avoidedNodesAreThoseWithTheLabel(String avoid, boolean avoided) {
    Node.Builder node = node("east").toBuilder();
    node.getDescriptionBuilder().getEngineBuilder().putLabels("executor", "docker");
    NodeRanking.Level first = ranking(Map.of("swarmd.avoid", avoid)).levels().getFirst();
    assertThat(first.isLast(first.branchOf(node.build()))).isEqualTo(avoided);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "true", "a b", "zone=", "zone!=east", "node.role==manager", "node.labels.", "a,b"})
  void invalidLabelAvoidsNothing(String avoid) {
    assertThat(NodeRanking.Avoided.parse(avoid)).isEmpty();
    assertThat(ranking(Map.of("swarmd.avoid", avoid)).levels()).isEqualTo(ranking(Map.of()).levels());
  }

  @ParameterizedTest
  @CsvSource({
    "0, 9, 9, 0.9,  5, 0, 0, 0",
    "0, 1, 9, 0.9,  0, 2, 0, 0",
    "0, 1, 3, 0.9,  0, 1, 4, 0",
    "0, 1, 3, 0.1,  0, 1, 3, 0.2",
  })
  void theFirstDifferenceDecides(int failures, int ofService, int tasks, double reserved,
      int otherFailures, int otherOfService, int otherTasks, double otherReserved) {
    Rank better = new Rank(failures, ofService, tasks, reserved);
    assertThat(better).isLessThan(new Rank(otherFailures, otherOfService, otherTasks, otherReserved));
    assertThat(Rank.bestWith(tasks)).isLessThanOrEqualTo(better);
  }
}
