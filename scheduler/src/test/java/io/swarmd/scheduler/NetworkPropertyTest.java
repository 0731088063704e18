package io.swarmd.scheduler;

import static io.swarmd.scheduler.Samples.memory;
import static io.swarmd.scheduler.Samples.moved;
import static io.swarmd.scheduler.Samples.node;
import static io.swarmd.scheduler.Samples.on;
import static io.swarmd.scheduler.Samples.pending;
import static io.swarmd.scheduler.Samples.service;
import static io.swarmd.scheduler.Samples.swarmd;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus.State;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Outcome;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.LoopOnState;
import io.swarmd.store.state.StoreState;
import java.time.Duration;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Random histories of a cluster with nodes of all kinds, whose tasks use a few networks. */
@Tag("longer")
class NetworkPropertyTest {

  private static final int STEPS = 120;
  private static final int SERVICES = 6;
  private static final int NODES = 6;
  private static final String[][] NETWORKS = {{}, {"a"}, {"a", "b"}, {"b", "ingress"}, {"ingress"}, {"c"}};

  @Property(tries = 200)
  void everyTaskIsOnANodeWithItsNetworksAndANewLeaderChangesNothing(@ForAll long seed) {
    Random random = new Random(seed);
    LoopOnState cluster = new LoopOnState(new Scheduler()).start();
    for (int s = 0; s < SERVICES; s++) {
      cluster.put(Table.SERVICE, service("s" + s, 1));
    }
    for (int step = 0; step < STEPS; step++) {
      change(cluster, random);
      progress(cluster, random);
      assertNetworksCarried(cluster.state());
    }
    cluster.settle().pass(Duration.ofMillis(100)).settle();
    assertNetworksCarried(cluster.state());
    assertThat(new LoopOnState(new Scheduler(), cluster.state()).start().proposed())
        .as("one that starts now has nothing to add").isEmpty();
  }

  private static void change(LoopOnState cluster, Random random) {
    switch (random.nextInt(8)) {
      case 0, 1 -> cluster.put(Table.NODE, randomNode(random));
      case 2, 3, 4 -> cluster.put(Table.TASK, randomTasks(cluster.state(), random));
      case 5 -> cluster.state().all(Table.TASK).stream().filter(TaskStates::onAgent).skip(random.nextInt(5)).findFirst()
          .ifPresent(task -> cluster.put(Table.TASK, moved(task, TaskState.FAILED)));
      case 6 -> {
        // Deletes all tasks of a service, so that some networks have none.
        String serviceId = "s" + random.nextInt(SERVICES);
        cluster.put(Table.TASK, cluster.state().all(Table.TASK).stream()
            .filter(task -> task.getServiceId().equals(serviceId) && TaskStates.wanted(task))
            .map(task -> task.toBuilder().setDesiredState(TaskState.SHUTDOWN).build()).toArray(Task[]::new));
      }
      default -> cluster.state().all(Table.TASK).stream().skip(random.nextInt(9)).findFirst()
          .ifPresent(task -> cluster.delete(Table.TASK, task.getId()));
    }
  }

  /** The kind of a node never changes, because its tasks would have to change too. */
  private static Node randomNode(Random random) {
    int number = random.nextInt(NODES);
    Node.Builder node = (number % 2 == 0 ? node("n" + number) : swarmd("n" + number)).toBuilder();
    if (number == 0) {
      node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "process");
    }
    node.getStatusBuilder().setState(random.nextInt(4) == 0 ? State.DOWN : State.READY);
    node.getDescriptionBuilder().getResourcesBuilder().setMemoryBytes(10);
    return node.build();
  }

  private static Task[] randomTasks(StoreState state, Random random) {
    Task[] tasks = new Task[1 + random.nextInt(4)];
    int service = random.nextInt(SERVICES);
    for (int i = 0; i < tasks.length; i++) {
      Task task = on(pending("t" + state.version() + "-" + i, "s" + service, memory(service % 3)), NETWORKS[service]);
      tasks[i] = random.nextInt(4) == 0 ? task.toBuilder().setNodeId("n" + random.nextInt(NODES)).build() : task;
    }
    return tasks;
  }

  private static void progress(LoopOnState cluster, Random random) {
    for (int i = random.nextInt(8); i > 0 && !cluster.proposed().isEmpty(); i--) {
      switch (random.nextInt(8)) {
        case 0 -> cluster.conflictNext();
        case 1 -> cluster.failNext(new Outcome.Unknown("lost"));
        default -> cluster.writeNext();
      }
    }
    if (random.nextInt(4) == 0) {
      cluster.pass(Duration.ofMillis(100));
    }
  }

  private static void assertNetworksCarried(StoreState state) {
    assertThat(state.all(Table.TASK)).filteredOn(task -> TaskStates.onAgent(task) && TaskStates.wanted(task))
        .filteredOn(task -> task.getNetworksCount() > 0)
        .allSatisfy(task -> assertThat(NetworkCarrier.of(state.get(Table.NODE, task.getNodeId()).orElseThrow()))
            .isNotEqualTo(NetworkCarrier.NOBODY));
  }
}
