package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.api.v1.EvacuationProgress.State;
import io.swarmd.api.v1.EvacuationRequest;
import io.swarmd.api.v1.EvacuationsGrpc.AsyncService;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.plan.PlansService;
import io.swarmd.identity.Caller;
import io.swarmd.leader.evacuation.EvacuationsFeature;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.scheduler.waiting.DrainPreview;
import io.swarmd.simulation.DeployedStack.Program;
import io.swarmd.simulation.advice.SimulatedSwarmctl;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.store.Table;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.image.SoleImages;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Drains, reboots and spreading, for a stack without health checks whose web server needs 30 s to listen. */
@Tag("longer")
class EvacuationsTest {

  private static final List<String> MANAGERS = List.of("manager-1", "manager-2", "manager-3");

  private final DeployedStack shop = new DeployedStack(1, 3);
  private final OutageCluster swarm = shop.swarm;

  @Test
  void aDrainMovesASingleReplicaWithoutAGapAndStopsGlobalTasksLast() {
    swarm.create("collector", ServiceSpec.Builder::getGlobalBuilder);
    deployOn("w1", web(1));
    swarm.setAvailability("w1", Availability.DRAIN);
    shop.advance(20);
    assertThat(nodesOf("collector")).contains("w1");

    awaitDone("w1");

    assertThat(shop.outages).isEmpty();
    assertThat(swarm.runningByNode().get("w1")).isEmpty();
    assertThat(node("w1").getStatus().hasEvacuation()).isFalse();
  }

  @Test
  void swarmctlShowsThePlanWaitsAndCanBeRepeated() {
    deployOn("w1", web(1), shop.spec("queue", 1, Program.WORKER), shop.spec("api", 1, Program.SLOW));

    assertThat(swarmctl(0, "node drain w1 --wait")).containsSubsequence("Moves 1 task without a gap: shop_web.1.",
        "without a gap for those that listen on a port: shop_api.1, shop_queue.1.", "shop_web.1 is being checked on manager-",
        "w1 is drained.").doesNotContain("Warning");

    assertThat(swarm.runningByNode().get("w1")).isEmpty();
    assertThat(shop.running()).containsExactly("api:1", "queue:1", "web:1");
    assertThat(swarmctl(0, "node drain w1 --wait")).isEqualTo("w1 is drained.\n");
  }

  @Test
  void onlyTasksThatListenRunTwice() {
    deployOn("w1", shop.spec("queue", 1, Program.WORKER), shop.spec("api", 1, Program.SLOW));
    swarm.setAvailability("w1", Availability.DRAIN);

    assertThat(runningCounts("shop_queue").getMax()).isOne();
    awaitDone("w1");
    assertThat(shop.outages).doesNotContainKey("api");
  }

  @Test
  void stopFirstReplicasMoveByTheirParallelism() {
    onlyOn("w1", () -> swarm.create("plain", spec -> spec.getReplicatedBuilder().setReplicas(3)));

    assertThat(swarmctl(0, "node drain w1")).isEmpty();

    assertThat(runningCounts("plain")).extracting(IntSummaryStatistics::getMin, IntSummaryStatistics::getMax)
        .containsExactly(2, 3);
    assertThat(nodesOf("plain")).isEqualTo(MANAGERS);
  }

  @Test
  void aDrainStopsATaskThatNoOtherNodeTakesAndWarns() {
    swarm.create("bound", spec -> spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==w1"));
    swarm.converge();

    assertThat(swarmctl(0, "node drain w1 --wait"))
        .contains("Downtime: bound", "Warning: bound.1 is pending: node.hostname==w1");
    assertThat(nodesOf("bound")).isEmpty();
  }

  @Test
  void aTaskWhoseReplacementsFailServesUntilTheDeadline() {
    deployOn("w1", web(1));
    MANAGERS.forEach(id -> swarm.node(id).machine().exitWhen(_ -> Program.CRASHES.exit()));
    swarmctl(0, "node drain w1");
    shop.advance(60);
    assertThat(shop.outages).isEmpty();

    assertThat(swarmctl(255, "node drain w1 --wait --timeout 5s")).contains("the evacuation of w1 timed out");
    swarm.advance(15);
    assertThat(swarm.runningByNode().get("w1")).isEmpty();
  }

  @Test
  void activatingTheNodeCancelsItsMoves() {
    deployOn("w1", web(1));
    Map<String, Set<String>> before = swarm.runningByNode();
    swarm.setAvailability("w1", Availability.DRAIN);
    shop.advance(10);
    assertThat(nodesOf("shop_web")).hasSize(2);

    swarm.setAvailability("w1", Availability.ACTIVE);
    shop.advance(60);

    assertThat(swarm.runningByNode()).isEqualTo(before);
    assertThat(shop.outages).isEmpty();
  }

  @Test
  void afterAFailedUpdateTheWorkingVersionMoves() {
    ServiceSpec.Builder web = web(3);
    web.getUpdateBuilder().setParallelism(1).getDelayBuilder().setSeconds(10);
    deployOn("w1", web);
    swarm.update("shop_web", spec -> spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/app:2-CRASHES"));
    shop.advance(30);

    swarm.setAvailability("w1", Availability.DRAIN);
    awaitDone("w1");

    assertThat(shop.running()).filteredOn("web:1"::equals).hasSize(2);
  }

  @Test
  void allNodesRebootInTurnWithoutAGapAndDataStays() {
    deployOn("manager-1", web(1), shop.spec("db", 1, Program.GOOD));
    assertThat(call(AsyncService::planEvacuation, "manager-1").getChangesList()).contains(
        "Another manager becomes the leader first.",
        "Leaves 1 task with data on the node, to stop cleanly with it: shop_db.1.");

    for (String id : List.of("manager-1", "manager-2", "manager-3", "w1")) {
      call(AsyncService::startEvacuation, id);
      awaitDone(id);
      assertThat(swarm.cluster.leader().orElseThrow().place()).isNotEqualTo(id);
      assertThat(nodesOf("shop_db")).containsExactly("manager-1");
      reboot(id);
    }

    assertThat(shop.outages).containsOnlyKeys("db");
    assertThat(swarm.tasks("shop_db")).extracting(Task::getNodeId).isSubsetOf("manager-1", "");
  }

  @Test
  void aSecondManagerMayNotRebootUntilAnAbandonedEvacuationEnds() {
    call(AsyncService::startEvacuation, "manager-2");

    assertThatThrownBy(() -> call(AsyncService::startEvacuation, "manager-3"))
        .hasMessageContaining("Without manager-3 the managers have no quorum, because manager-2 is about to reboot.");
    swarm.create("plain", spec -> spec.getReplicatedBuilder().setReplicas(4));
    swarm.advance(130);

    assertThat(nodesOf("plain")).hasSize(4).doesNotContain("manager-2");
    assertThat(call(AsyncService::startEvacuation, "manager-3").getState()).isEqualTo(State.MOVING);
  }

  @Test
  void aRebootLeavesATaskRunningThatHasNoRoomElsewhere() {
    swarm.create("full", spec -> {
      spec.getReplicatedBuilder().setReplicas(4);
      spec.getTaskBuilder().getPlacementBuilder().setMaxReplicas(1);
    });
    swarm.converge();
    call(AsyncService::startEvacuation, "w1");

    awaitDone("w1");

    assertThat(call(AsyncService::getEvacuation, "w1").getWarningsList())
        .singleElement().asString().contains("stays on w1: at most 1 per node");
    assertThat(nodesOf("full")).hasSize(4);
    call(AsyncService::endEvacuation, "w1");
    swarm.converge();
  }

  @Test
  void aWorkerCannotEvacuateAnotherNode() {
    Caller worker = new Caller("w1", Set.of(Caller.WORKER), "", "", Optional.empty());

    assertThatThrownBy(() -> Context.current().withValue(Caller.KEY, worker)
        .run(() -> call(AsyncService::startEvacuation, "manager-2")))
        .hasMessageContaining("PERMISSION_DENIED");
  }

  @Test
  void replicasOnOneNodeSpreadOutIfThatLeavesNoGap() {
    ServiceSpec.Builder queue = shop.spec("queue", 1, Program.WORKER);
    ServiceSpec.Builder fixed = shop.spec("fixed", 1, Program.GOOD);
    Stream.of(queue, fixed).forEach(spec -> spec.getReplicatedBuilder().setReplicas(2));
    fixed.getAnnotationsBuilder().putLabels(ServiceOption.REBALANCE.label(), "false");
    deployOn("w1", web(3), queue, fixed);

    shop.advance(120);

    assertThat(nodesOf("shop_web")).hasSize(3).doesNotHaveDuplicates();
    assertThat(swarm.tasks("shop_queue")).extracting(Task::getNodeId).containsExactly("w1", "w1");
    assertThat(nodesOf("shop_fixed")).containsExactly("w1", "w1");
    assertThat(shop.outages).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 15, 34, 36})
  void aNewLeaderAndADeployDuringADrainCostNoRequest(int seconds) {
    deployOn("w1", web(2));
    swarm.setAvailability("w1", Availability.DRAIN);
    swarm.environment.runFor(Duration.ofMillis(200));
    shop.advance(seconds);
    swarm.cluster.group().elect(1);
    shop.advance(5);

    assertThat(shop.deploy(shop.spec("web", 2, Program.SLOW)).getState()).isEqualTo(StackRevision.State.SUCCEEDED);

    awaitDone("w1");
    assertThat(shop.outages).isEmpty();
    assertThat(shop.running()).containsExactly("web:2");
  }

  @Test
  void aShutdownJustAfterADeployDoesNotUndoIt() {
    deployOn("w1", shop.spec("db", 1, Program.GOOD));
    shop.submit(shop.request(shop.spec("db", 2, Program.GOOD)));
    shop.await(() -> shop.newest().getState() == StackRevision.State.WATCHING);

    reboot("w1");

    assertThat(shop.outcome().getState()).isEqualTo(StackRevision.State.SUCCEEDED);
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("evacuation.seeds", 3));
  }

  /** One node always stays active, so that every task has a place to go. */
  @ParameterizedTest
  @MethodSource("seeds")
  void overlappingOperationsCostNoRequest(long seed) {
    Random random = new Random(seed);
    deployOn("w1", shop.spec("web", 1, Program.GOOD));
    for (int step = 0; step < 25; step++) {
      String id = List.of("manager-2", "manager-3", "w1").get(random.nextInt(3));
      switch (random.nextInt(10)) {
        case 0, 1, 2 -> swarm.setAvailability(id, Availability.DRAIN);
        case 3, 4 -> swarm.setAvailability(id, Availability.ACTIVE);
        case 5 -> call(AsyncService::startEvacuation, "w1");
        case 6 -> call(AsyncService::endEvacuation, "w1");
        case 7 -> swarm.cluster.group().elect(random.nextInt(3));
        case 8 -> swarm.update("shop_web", spec -> spec.getReplicatedBuilder().setReplicas(1 + random.nextInt(4)));
        default -> shop.submit(shop.request(shop.spec("web", 2 + step, Program.GOOD)));
      }
      shop.advance(2 + random.nextInt(5));
    }

    assertThat(shop.outcome().getState()).isEqualTo(StackRevision.State.SUCCEEDED);
    shop.advance(130);
    swarm.converge();
    assertThat(shop.outages).isEmpty();
    assertThat(swarm.view().all(Table.NODE)).noneMatch(node -> node.getStatus().hasEvacuation());
  }

  private void reboot(String id) {
    swarm.node(id).stopTasks();
    shop.advance(2);
    swarm.crash(id, true);
    shop.advance(60);
    swarm.start(id);
    shop.await(() -> NodeFitness.takesTasks(node(id)));
    shop.advance(20);
  }

  private ServiceSpec.Builder web(int replicas) {
    ServiceSpec.Builder spec = shop.spec("web", 1, Program.SLOW);
    spec.getReplicatedBuilder().setReplicas(replicas);
    return spec;
  }

  private void deployOn(String id, ServiceSpec.Builder... specs) {
    onlyOn(id, () -> shop.deploy(specs));
    shop.outages.clear();
  }

  private void onlyOn(String id, Runnable create) {
    List<String> others = swarm.runningByNode().keySet().stream().filter(other -> !other.equals(id)).toList();
    swarm.advance(2);
    others.forEach(other -> swarm.setAvailability(other, Availability.PAUSE));
    swarm.advance(1);
    create.run();
    swarm.advance(30);
    others.forEach(other -> swarm.setAvailability(other, Availability.ACTIVE));
    swarm.advance(3);
  }

  /** How many tasks run, over ten seconds. */
  private IntSummaryStatistics runningCounts(String service) {
    IntSummaryStatistics counts = new IntSummaryStatistics();
    for (int step = 0; step < 5000; step++) {
      counts.accept(swarm.running(service).size());
      swarm.environment.runFor(Duration.ofMillis(2));
    }
    return counts;
  }

  private List<String> nodesOf(String service) {
    return swarm.running(service).stream().map(Task::getNodeId).sorted().toList();
  }

  private Node node(String id) {
    return swarm.view().get(Table.NODE, id).orElseThrow();
  }

  private void awaitDone(String id) {
    shop.advance(2);
    shop.await(() -> call(AsyncService::getEvacuation, id).getState() != State.MOVING);
    assertThat(call(AsyncService::getEvacuation, id).getState()).isEqualTo(State.DONE);
  }

  private interface Call<R> {
    void send(AsyncService api, EvacuationRequest request, StreamObserver<R> observer);
  }

  private <R> R call(Call<R> call, String id) {
    EvacuationRequest request = EvacuationRequest.newBuilder().setNodeId(id).setCause(Evacuation.Cause.REBOOT).build();
    return shop.<R>call((_, observer) -> call.send((AsyncService) evacuations(), request, observer));
  }

  private ManagerContext leader() {
    SimulatedManager leader = swarm.cluster.leader().orElseThrow();
    return new ManagerContext(swarm.environment, leader.store().orElseThrow(), leader.members(), Runnable::run);
  }

  private BindableService evacuations() {
    return new EvacuationsFeature(SoleImages.NONE).services(leader()).getFirst();
  }

  private String swarmctl(int code, String line) {
    PlansService plans = new PlansService(leader(), ImageLookup.NONE, (_, _) -> List.of(), DrainPreview::of, SoleImages.NONE);
    BindableService homes = swarm.cluster.leader().orElseThrow().homes().orElseThrow();
    return new SimulatedSwarmctl(swarm.environment, List.of(swarm.control().orElseThrow(), homes, evacuations(), plans), null)
        .run(code, line.split(" "));
  }
}
