package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.RemoveTaskRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.controlapi.ControlService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.task.TaskStates;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Slots that keep their data. The cluster continuously checks that no slot has two writers or loses a write. */
@Tag("longer")
class StickySlotsTest {

  private static final Duration SETTLE_TIME = Duration.ofMinutes(2);
  /** Tasks take up to an hour to stop. */
  private static final TaskBehavior SLOW_TO_STOP = new TaskBehavior(Duration.ofSeconds(1), Duration.ofSeconds(1),
      Duration.ofHours(1), 0, 0, 0, 0, 0, Duration.ofSeconds(1), Duration.ofSeconds(1), 0);

  private SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private CheckedCluster cluster = new CheckedCluster(environment, 4, LogFaults.NONE);
  private final Answers answers = new Answers();

  @Test
  @Tag("automation-36")
  void slotsReturnToTheirNodes() {
    start("true", 3);
    Map<Long, String> first = running();
    assertThat(first).hasSize(3);

    change(spec -> spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/db:2"));
    assertThat(running()).isEqualTo(first);
    change(spec -> spec.getReplicatedBuilder().setReplicas(1));
    assertThat(running()).isEqualTo(Map.of(1L, first.get(1L)));
    change(spec -> spec.getReplicatedBuilder().setReplicas(0));
    cluster.group().elect(1);
    advance(SETTLE_TIME);
    change(spec -> spec.getReplicatedBuilder().setReplicas(3));
    assertThat(running()).isEqualTo(first);
    change(spec -> spec.getAnnotationsBuilder().putLabels("swarmd.stopped", "true"));
    assertThat(running()).isEmpty();
    change(spec -> spec.getAnnotationsBuilder().removeLabels("swarmd.stopped"));
    cluster.crash(worker(first.get(2L)), true);
    advance(SETTLE_TIME);
    cluster.start(worker(first.get(2L)));
    advance(SETTLE_TIME);

    assertThat(running()).isEqualTo(first);
    assertThat(cluster.commits().sticky().returns()).isEqualTo(10);
  }

  @Test
  @Tag("automation-37")
  void slotWaitsForItsNodeAndReportsWhy() {
    start("true", 1);
    String home = task().getNodeId();
    String waits = "waits for host-" + home + ", which has volume data-1: ";

    setNode(home, node -> node.setAvailability(Availability.DRAIN));
    advance(SETTLE_TIME);
    assertThat(task().getStatus().getErr()).isEqualTo(waits + "it is drained");
    setNode(home, node -> node.setAvailability(Availability.ACTIVE));
    change(spec -> spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.id!=" + home));
    assertThat(task().getStatus().getErr()).startsWith(waits + "scheduling constraints not satisfied (node.id");
    change(spec -> spec.getTaskBuilder().clearPlacement());
    assertThat(running()).containsEntry(1L, home);
    cluster.crash(worker(home), true);
    advance(SETTLE_TIME);
    assertThat(task().getStatus().getErr()).isEqualTo(waits + "it is down");
    control().removeNode(RemoveNodeRequest.newBuilder().setNodeId(home).build(), answers.then(removed -> { }));
    advance(SETTLE_TIME);
    assertThat(task().getStatus().getErr()).isEqualTo(waits + "it was removed from the swarm");

    cluster.leader().flatMap(SimulatedManager::homes).orElseThrow()
        .setHome(SetHomeRequest.newBuilder().setServiceId(service().getId()).setSlot(1).build(), answers.then(_ -> { }));
    advance(SETTLE_TIME);
    assertThat(running().get(1L)).isNotEqualTo(home).isEqualTo(home());
  }

  @Test
  void newTaskWaitsHoweverLongTheOldOneRuns() {
    start("true", 1);
    Task old = task();
    worker(old.getNodeId()).machine().behavior(SLOW_TO_STOP);

    control().removeTask(RemoveTaskRequest.newBuilder().setTaskId(old.getId()).build(), answers.then(removed -> { }));
    advance(SETTLE_TIME);
    assertThat(worker(old.getNodeId()).machine().running()).containsExactly(old.getId());
    assertThat(task().getStatus().getState()).isEqualTo(TaskState.PENDING);
    advance(Duration.ofHours(1));
    assertThat(running()).containsEntry(1L, old.getNodeId());
  }

  @Test
  @Tag("longer")
  void nodeThatWasCutOffForDaysStopsItsTaskFirst() {
    start("true", 1);
    Task old = task();
    worker(old.getNodeId()).machine().behavior(SLOW_TO_STOP);

    cluster.cutOff(old.getNodeId());
    advance(Duration.ofHours(25));
    change(spec -> spec.getTaskBuilder().setForceUpdate(1));
    assertThat(worker(old.getNodeId()).machine().running()).containsExactly(old.getId());
    cluster.network().healAll();
    advance(Duration.ofMinutes(65));
    assertThat(running()).containsEntry(1L, old.getNodeId());
    assertThat(cluster.commits().sticky().returns()).isEqualTo(1);
  }

  @Test
  void addingLabelKeepsNodesAndRemovingItDropsHomes() {
    start("false", 6);
    change(spec -> spec.getTaskBuilder().getContainerBuilder().clearMounts());
    Map<Long, String> first = running();

    change(spec -> {
      spec.getAnnotationsBuilder().putLabels(Sticky.LABEL, "true");
      spec.getUpdateBuilder().setParallelism(0);
      spec.getTaskBuilder().setForceUpdate(1);
    });
    assertThat(running()).isEqualTo(first);
    assertThat(Homes.all(view())).filteredOn(home -> !home.hasFiles()).hasSize(6);
    change(spec -> spec.getAnnotationsBuilder().removeLabels(Sticky.LABEL));
    assertThat(Homes.all(view())).allMatch(Home::hasFiles);
  }

  @Test
  @Tag("automation-38")
  void drainMovesData() {
    String source = beginMove();
    assertThat(home()).isEqualTo(source);
    advance(SETTLE_TIME);

    assertThat(running().get(1L)).isNotEqualTo(source).isEqualTo(home());
    assertThat(worker(home()).machine().data().all()).containsEntry("data-1", 3L);
  }

  @Test
  @Tag("automation-39")
  void anotherTargetIsChosenWhenOneDiesAndTheSourceIsWaitedFor() {
    String source = beginMove();
    String target = Homes.named("data-1", view()).orElseThrow().movesTo();

    cluster.crash(worker(target), true);
    cluster.crash(worker(source), true);
    advance(SETTLE_TIME);
    assertThat(home()).isEqualTo(source);
    assertThat(running()).isEmpty();
    assertThat(task().getStatus().getErr()).endsWith("which has volume data-1: it is down");
    assertThat(worker(source).machine().data().all()).containsEntry("data-1", 2L);
    cluster.start(worker(source));
    advance(SETTLE_TIME);
    assertThat(running().get(1L)).isNotIn(source, target).isEqualTo(home());
    assertThat(cluster.commits().sticky().moves()).isEqualTo(1);
  }

  @Test
  void moveIsCancelledWhenSourceIsReactivated() {
    String source = beginMove();

    setNode(source, node -> node.setAvailability(Availability.ACTIVE));
    advance(SETTLE_TIME);
    assertThat(running()).containsEntry(1L, source);
    assertThat(cluster.commits().sticky().returns()).isEqualTo(1);
  }

  /** The random workload has few moves, so this one has little else. {@code -Dsimulation.seeds=300} runs more. */
  @Test
  @Tag(Seeds.TAG)
  @Tag("longer")
  void noWriteIsLostWhileNodesAreDrainedUnderFaults() {
    int moves = 0;
    int returns = 0;
    for (long seed : Seeds.first(6)) {
      environment = new SimulatedEnvironment(seed);
      cluster = new CheckedCluster(environment, 4, LogFaults.NONE);
      try {
        drainUnderFaults(new Random(seed));
      } catch (RuntimeException | AssertionError failure) {
        throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
      }
      moves += cluster.commits().sticky().moves();
      returns += cluster.commits().sticky().returns();
    }
    System.out.println("sticky slots moved " + moves + " times, and returned " + returns + " times");
    if (!Seeds.isSingle()) {
      assertThat(moves).isPositive();
    }
  }

  private void drainUnderFaults(Random random) {
    start("move", 4);
    cluster.workers().forEach(worker -> worker.machine().behavior(TaskBehavior.ROUGH));
    cluster.network().conditions(random.nextBoolean() ? Conditions.GOOD : Conditions.BAD);
    cluster.group().behave(random.nextBoolean() ? LogFaults.NONE : LogFaults.WILD);
    Chaos chaos = new Chaos(cluster, random);
    for (int step = 0; step < 60; step++) {
      if (random.nextInt(3) == 0 || cluster.leader().isEmpty()) {
        chaos.act();
      } else if (random.nextInt(5) == 0) {
        request(spec -> spec.setReplicated(spec.getReplicatedBuilder().setReplicas(2 + random.nextInt(3)))
            .getTaskBuilder().setForceUpdate(random.nextInt(2)));
      } else {
        setNode(cluster.workers().get(random.nextInt(4)).nodeId(),
            node -> node.setAvailability(random.nextInt(5) < 2 ? Availability.DRAIN : Availability.ACTIVE));
      }
      advance(Duration.ofMillis(random.nextInt(12_000)));
    }
    chaos.stop();
    advance(SETTLE_TIME);
    cluster.workers().forEach(worker -> setNode(worker.nodeId(), node -> node.setAvailability(Availability.ACTIVE)));
    advance(SETTLE_TIME);
    assertThat(running()).hasSize((int) service().getSpec().getReplicated().getReplicas());
  }

  /** Returns the drained node, as soon as another copies from it. */
  private String beginMove() {
    start("move", 1);
    String source = task().getNodeId();
    setNode(source, node -> node.setAvailability(Availability.DRAIN));
    advanceUntil(() -> !Homes.named("data-1", view()).orElseThrow().moveId().isEmpty());
    return source;
  }

  private void start(String label, int replicas) {
    cluster.network().conditions(Conditions.GOOD);
    for (SimulatedWorker worker : cluster.workers()) {
      worker.machine().behavior(TaskBehavior.CALM);
      NodeDescription.Builder machine = worker.machine().describe().join().toBuilder();
      machine.getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "simulated");
      worker.changeHardware(machine.setHostname("host-" + worker.nodeId()).build());
    }
    cluster.start();
    advance(Duration.ofSeconds(10));
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("db").putLabels(Sticky.LABEL, label);
    spec.getReplicatedBuilder().setReplicas(replicas);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/db:1").addMountsBuilder().setType(Mount.Type.VOLUME)
        .setSource("data-{{.Task.Slot}}").setTarget("/data");
    control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), answers.then(created -> { }));
    advance(Duration.ofSeconds(30));
  }

  private Service service() {
    return view().all(Table.SERVICE).iterator().next();
  }

  private void change(Consumer<ServiceSpec.Builder> change) {
    ServiceSpec asked = request(change);
    advance(SETTLE_TIME);
    assertThat(service().getSpec()).isEqualTo(asked);
  }

  private ServiceSpec request(Consumer<ServiceSpec.Builder> change) {
    Service service = service();
    ServiceSpec.Builder spec = service.getSpec().toBuilder();
    change.accept(spec);
    control().updateService(UpdateServiceRequest.newBuilder().setServiceId(service.getId())
        .setServiceVersion(service.getMeta().getVersion()).setSpec(spec).build(), answers.then(updated -> { }));
    return spec.build();
  }

  private void setNode(String id, Consumer<NodeSpec.Builder> change) {
    Node node = view().get(Table.NODE, id).orElseThrow();
    NodeSpec.Builder spec = node.getSpec().toBuilder();
    change.accept(spec);
    control().updateNode(UpdateNodeRequest.newBuilder().setNodeId(id).setNodeVersion(node.getMeta().getVersion()).setSpec(spec)
        .build(), answers.then(updated -> { }));
  }

  private void advance(Duration span) {
    environment.runFor(span);
    cluster.violations().throwIfAny();
  }

  private void advanceUntil(BooleanSupplier reached) {
    for (int step = 0; !reached.getAsBoolean(); step++) {
      assertThat(step).as("steps of 10 ms").isLessThan(10_000);
      advance(Duration.ofMillis(10));
    }
  }

  /** The nodes on which slots really run. */
  private Map<Long, String> running() {
    return view().all(Table.TASK).stream().filter(task -> task.getStatus().getState() == TaskState.RUNNING
            && worker(task.getNodeId()).machine().running().contains(task.getId()))
        .collect(Collectors.toMap(Task::getSlot, Task::getNodeId));
  }

  /** The task of the only slot. */
  private Task task() {
    return view().all(Table.TASK).stream().filter(TaskStates::wanted).findFirst().orElseThrow();
  }

  private String home() {
    return Homes.of(task(), view()).getFirst().nodeId();
  }

  private SimulatedWorker worker(String nodeId) {
    return cluster.workers().stream().filter(worker -> worker.nodeId().equals(nodeId)).findFirst().orElseThrow();
  }

  private ControlService control() {
    return cluster.leader().flatMap(SimulatedManager::control).orElseThrow();
  }

  private StoreView view() {
    return cluster.leader().flatMap(SimulatedManager::store).orElseThrow().view();
  }
}
