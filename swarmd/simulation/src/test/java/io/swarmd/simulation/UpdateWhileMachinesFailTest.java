package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.controlapi.ControlService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A working version is rolled out while machines lose power, restart, are drained or removed. The update always completes, and
 * all tasks have the new version. {@code -Dsimulation.seed=7} runs a single seed.
 */
@Tag("longer")
class UpdateWhileMachinesFailTest {

  private static final int SEEDS = 50;
  private static final int WORKERS = 6;
  private static final int REPLICAS = 8;
  private static final String NEW = "registry.example/app:2";
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private CheckedCluster cluster;
  private SimulatedEnvironment environment;
  private Random random;

  @Test
  @Tag(Seeds.TAG)
  void updateCompletesDespiteMachineFaults() {
    List<String> failures = new ArrayList<>();
    for (long seed : Seeds.first(SEEDS)) {
      try {
        run(seed);
      } catch (AssertionError failure) {
        failures.add("seed " + seed + ": " + failure.getMessage());
      }
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void stopFirstUpdateLeavesTasksOnTheirNodes() {
    start(1);
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getReplicatedBuilder().setReplicas(WORKERS);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/app:1");
    control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), new Answers().then(done -> { }));
    advance(Duration.ofSeconds(30));
    Map<Long, String> before = nodeBySlot();

    update();
    advance(Duration.ofMinutes(1));

    assertThat(service().getUpdateStatus().getState()).isEqualTo(UpdateState.COMPLETED);
    assertThat(nodeBySlot()).isEqualTo(before);
  }

  private Map<Long, String> nodeBySlot() {
    return view().all(Table.TASK).stream().filter(TaskStates::wanted).collect(Collectors.toMap(Task::getSlot, Task::getNodeId));
  }

  private void run(long seed) {
    random = new Random(seed);
    start(seed);
    create();
    advance(Duration.ofSeconds(30));
    update();
    for (int faults = 1 + random.nextInt(4); faults > 0; faults--) {
      advance(Duration.ofMillis(random.nextInt(8_000)));
      fail(cluster.workers().get(random.nextInt(cluster.workers().size())));
    }
    advance(Duration.ofMillis(random.nextInt(30_000)));
    cluster.workers().forEach(cluster::start);
    long began = environment.monotonicNanos();
    while (service().getUpdateStatus().getState() == UpdateState.UPDATING
        && environment.monotonicNanos() - began < TIMEOUT.toNanos()) {
      advance(Duration.ofSeconds(5));
    }
    advance(Duration.ofSeconds(30));
    assertThat(service().getUpdateStatus().getState()).as(service().getUpdateStatus().getMessage())
        .isEqualTo(UpdateState.COMPLETED);
    List<Task> tasks = view().all(Table.TASK).stream().filter(TaskStates::wanted).toList();
    assertThat(tasks).isNotEmpty()
        .allSatisfy(task -> assertThat(task.getSpec().getContainer().getImage()).isEqualTo(NEW));
    if (service().getSpec().hasReplicated()) {
      assertThat(tasks).hasSize(REPLICAS);
    }
  }

  private void start(long seed) {
    environment = new SimulatedEnvironment(seed);
    cluster = new CheckedCluster(environment, WORKERS, LogFaults.NONE);
    cluster.network().conditions(Conditions.GOOD);
    cluster.workers().forEach(worker -> worker.machine().behavior(TaskBehavior.CALM));
    cluster.start();
    advance(Duration.ofSeconds(5));
  }

  private void create() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    if (random.nextInt(3) == 0) {
      spec.getGlobalBuilder();
    } else {
      spec.getReplicatedBuilder().setReplicas(REPLICAS);
    }
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/app:1");
    spec.setUpdate(UpdateConfig.newBuilder().setParallelism(random.nextInt(3))
        .setDelay(WireTime.span(Duration.ofSeconds(random.nextInt(3))))
        .setMonitor(WireTime.span(Duration.ofSeconds(5 + random.nextInt(60))))
        .setFailureAction(random.nextBoolean() ? FailureAction.PAUSE : FailureAction.ROLLBACK)
        .setOrder(random.nextBoolean() ? UpdateOrder.START_FIRST : UpdateOrder.STOP_FIRST));
    control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), new Answers().then(done -> { }));
  }

  private void update() {
    ServiceSpec.Builder spec = service().getSpec().toBuilder();
    spec.getTaskBuilder().getContainerBuilder().setImage(NEW);
    control().updateService(UpdateServiceRequest.newBuilder().setServiceId(service().getId())
        .setServiceVersion(service().getMeta().getVersion()).setSpec(spec).build(), new Answers().then(done -> { }));
  }

  private void fail(SimulatedWorker worker) {
    switch (random.nextInt(5)) {
      case 0 -> cluster.crash(worker, true);
      case 1 -> {
        cluster.crash(worker, true);
        advance(Duration.ofMillis(random.nextInt(5_000)));
        cluster.start(worker);
      }
      case 2 -> drain(worker.nodeId());
      case 3 -> {
        cluster.crash(worker, false);
        advance(Duration.ofMillis(random.nextInt(20_000)));
        cluster.start(worker);
      }
      default -> evictNode(worker);
    }
  }

  private void drain(String nodeId) {
    view().get(Table.NODE, nodeId).ifPresent(node -> control().updateNode(UpdateNodeRequest.newBuilder()
        .setNodeId(nodeId).setNodeVersion(node.getMeta().getVersion())
        .setSpec(node.getSpec().toBuilder().setAvailability(Availability.DRAIN)).build(),
        new Answers().then(done -> { })));
  }

  private void evictNode(SimulatedWorker worker) {
    if (cluster.workers().size() > 2) {
      cluster.remove(worker, true);
      advance(Duration.ofMillis(random.nextInt(20_000)));
      control().removeNode(RemoveNodeRequest.newBuilder().setNodeId(worker.nodeId()).setForce(true).build(),
          new Answers().then(done -> { }));
    }
  }

  private void advance(Duration span) {
    environment.runFor(span);
    cluster.violations().throwIfAny();
  }

  private ControlService control() {
    return cluster.leader().flatMap(SimulatedManager::control).orElseThrow();
  }

  private Service service() {
    return view().all(Table.SERVICE).iterator().next();
  }

  private StoreView view() {
    return cluster.leader().flatMap(SimulatedManager::store).orElseThrow().view();
  }
}
