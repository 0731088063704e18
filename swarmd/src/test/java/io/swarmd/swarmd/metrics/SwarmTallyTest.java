package io.swarmd.swarmd.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.StoreFixture;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Incrementally updated counts equal a full recount. */
class SwarmTallyTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final SwarmTally tally = SwarmTally.watch(store.store(), environment.newLoop("figures"));

  private static Service web(int replicas, UpdateState update) {
    Service.Builder web = Service.newBuilder().setId("s");
    web.getSpecBuilder().getAnnotationsBuilder().setName("web");
    web.getSpecBuilder().getReplicatedBuilder().setReplicas(replicas);
    web.getUpdateStatusBuilder().setState(update);
    return web.build();
  }

  private static Task task(String id, TaskState desired, TaskState state) {
    Task.Builder task = Task.newBuilder().setId(id).setServiceId("s").setSlot(1).setDesiredState(desired);
    task.getStatusBuilder().setState(state);
    return task.build();
  }

  private static Node node(NodeStatus.State state) {
    Node.Builder node = Node.newBuilder().setId("n");
    node.getStatusBuilder().setState(state);
    node.getDescriptionBuilder().setHostname("w1");
    return node.build();
  }

  private SwarmTally.Reading read() {
    environment.runDue();
    SwarmTally.Reading reading = tally.read();
    SwarmTally.Reading counted = SwarmTally.of(store.view()).read();
    assertThat(reading.tasks().entrySet().stream().filter(entry -> entry.getValue() != 0).toList())
        .containsExactlyElementsOf(counted.tasks().entrySet());
    assertThat(reading.down()).isEqualTo(counted.down());
    return reading;
  }

  @Test
  void aTaskThatFailsAndIsReplacedIsARestart() {
    store.commit(web(2, UpdateState.UNKNOWN), task("a", TaskState.RUNNING, TaskState.RUNNING));
    assertThat(read().services()).containsExactly(
        new ServiceTally.Reading("web", OptionalLong.of(2), Optional.empty(), 1, 0, 0, UpdateState.UNKNOWN));
    store.commit(task("a", TaskState.RUNNING, TaskState.FAILED));
    assertThat(read().services().getFirst().running()).isZero();
    assertThat(read().services().getFirst().failures()).isOne();
    store.commit(task("a", TaskState.SHUTDOWN, TaskState.FAILED), task("b", TaskState.READY, TaskState.NEW));
    assertThat(read().services().getFirst().restarts()).isOne();
    store.commit(task("b", TaskState.RUNNING, TaskState.RUNNING));
    assertThat(read().services().getFirst().running()).isOne();
    tally.onResync(store.view());
    assertThat(read().services().getFirst().restarts()).as("kept when everything is counted anew").isOne();
  }

  @Test
  void stoppedAndReplacedTaskIsNotARestart() {
    store.commit(web(1, UpdateState.UNKNOWN), task("a", TaskState.RUNNING, TaskState.RUNNING));
    store.commit(task("a", TaskState.SHUTDOWN, TaskState.RUNNING), task("b", TaskState.READY, TaskState.NEW));
    assertThat(read().services().getFirst().restarts()).isZero();
    store.commit(task("a", TaskState.SHUTDOWN, TaskState.FAILED));
    assertThat(read().services().getFirst().failures()).as("what managers stop may end with an error").isZero();
  }

  @Test
  void aTaskThatCompletesIsNoFailure() {
    store.commit(web(1, UpdateState.UNKNOWN), task("a", TaskState.RUNNING, TaskState.RUNNING));
    store.commit(task("a", TaskState.RUNNING, TaskState.COMPLETE));
    assertThat(read().services().getFirst().failures()).isZero();
  }

  @Test
  void nodesThatAreDownAreNamedUntilTheyAreBack() {
    store.commit(node(NodeStatus.State.DOWN));
    assertThat(read().down()).containsExactly("w1");
    store.commit(node(NodeStatus.State.READY));
    assertThat(read().down()).isEmpty();
    assertThat(read().nodes()).containsEntry(NodeStatus.State.READY, 1).containsEntry(NodeStatus.State.DOWN, 0);
  }

  @Test
  void aServiceThatIsGoneIsForgottenWithItsTasks() {
    store.commit(web(1, UpdateState.PAUSED), task("a", TaskState.RUNNING, TaskState.RUNNING));
    assertThat(read().services().getFirst().update()).isEqualTo(UpdateState.PAUSED);
    store.update(tx -> {
      tx.delete(Table.SERVICE, "s");
      return null;
    });
    assertThat(read().services()).isEmpty();
    store.commit(task("a", TaskState.REMOVE, TaskState.RUNNING));
    assertThat(read().services()).isEmpty();
  }
}
