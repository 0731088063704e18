package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.task.TaskStates;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader's machine loses its power: its tasks are replaced as fast as those of any other machine. */
@Tag("longer")
class LostMachineTest {

  private static final int SEEDS = 40;
  private static final int WORKERS = 6;
  private static final int REPLICAS = 18;
  /** Three heartbeat periods of maximum length, and the time to start tasks elsewhere. */
  private static final Duration MAX_REPLACEMENT_TIME = Duration.ofMillis(3 * 5500).plusSeconds(4);
  /** Within this time all live nodes have connected to the new leader. */
  private static final Duration SETTLE_TIME = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private CheckedCluster cluster;
  private SimulatedEnvironment environment;
  private final Set<String> down = new TreeSet<>();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag(Seeds.TAG)
  void tasksAreReplacedInTimeAndOtherNodesStayUp(boolean leaders) {
    for (long seed : Seeds.first(SEEDS)) {
      start(seed);
      int leader = cluster.leader().orElseThrow().member();
      String lost = leaders ? cluster.leader().orElseThrow().place() : cluster.workers().getFirst().nodeId();
      assertThat(tasks()).extracting(Task::getNodeId).contains(lost);
      cluster.loseMachine(lost);
      long began = environment.monotonicNanos();
      if (leaders) {
        advance(Duration.ofMillis(1000 + environment.random().nextInt(2000)));
        cluster.group().elect((leader + 1) % cluster.managers().size());
      }
      while (tasks().size() < REPLICAS || tasks().stream().anyMatch(task -> task.getNodeId().equals(lost))) {
        advance(POLL_INTERVAL);
        assertThat(Duration.ofNanos(environment.monotonicNanos() - began)).as("seed " + seed).isLessThan(MAX_REPLACEMENT_TIME);
      }
      advance(SETTLE_TIME);
      assertThat(down).as("nodes that were down, seed " + seed).containsExactly(lost);
    }
  }

  private void start(long seed) {
    environment = new SimulatedEnvironment(seed);
    cluster = new CheckedCluster(environment, WORKERS, LogFaults.NONE).withAgentsOfManagers();
    cluster.network().conditions(Conditions.GOOD);
    cluster.workers().forEach(worker -> worker.machine().behavior(TaskBehavior.CALM));
    cluster.start();
    down.clear();
    advance(Duration.ofSeconds(5));
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getReplicatedBuilder().setReplicas(REPLICAS);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/app:1");
    cluster.leader().flatMap(SimulatedManager::control).orElseThrow().createService(
        CreateServiceRequest.newBuilder().setSpec(spec).build(), new Answers().then(created -> { }));
    advance(Duration.ofSeconds(20));
    assertThat(tasks()).hasSize(REPLICAS);
  }

  private void advance(Duration span) {
    for (long end = environment.monotonicNanos() + span.toNanos(); environment.monotonicNanos() < end;) {
      environment.runFor(POLL_INTERVAL);
      cluster.violations().throwIfAny();
      view().all(Table.NODE).stream().filter(node -> node.getStatus().getState() == NodeStatus.State.DOWN)
          .map(Node::getId).forEach(down::add);
    }
  }

  /** The running tasks that should run. */
  private Set<Task> tasks() {
    return view().all(Table.TASK).stream().filter(task -> TaskStates.onAgent(task) && TaskStates.wanted(task))
        .collect(Collectors.toSet());
  }

  /** The state of a remaining manager. */
  private StoreView view() {
    return cluster.managers().stream().flatMap(manager -> manager.store().stream())
        .max((one, other) -> Long.compare(one.view().version(), other.view().version())).orElseThrow().view();
  }
}
