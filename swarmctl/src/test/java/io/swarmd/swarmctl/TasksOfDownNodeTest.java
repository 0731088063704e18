package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A task that should stop, and that last ran on a node that is down. */
class TasksOfDownNodeTest {

  private final CommandLineFixture line = new CommandLineFixture();

  @BeforeEach
  void aTaskThatShouldStop() {
    Service.Builder service = Service.newBuilder().setId("s1");
    service.getSpecBuilder().getAnnotationsBuilder().setName("shop_web").putLabels("com.docker.stack.namespace", "shop");
    line.control.services.add(service.build());
    Task.Builder task = Task.newBuilder().setId("t1").setServiceId("s1").setNodeId("n1").setSlot(1)
        .setServiceAnnotations(service.getSpec().getAnnotations()).setDesiredState(TaskState.SHUTDOWN);
    task.getStatusBuilder().setState(TaskState.RUNNING);
    line.control.tasks.add(task.build());
  }

  @AfterEach
  void close() {
    line.close();
  }

  private void nodeIs(NodeStatus.State state) {
    Node.Builder node = Node.newBuilder().setId("n1");
    node.getDescriptionBuilder().setHostname("w1");
    node.getStatusBuilder().setState(state);
    line.control.nodes.clear();
    line.control.nodes.add(node.build());
  }

  @ParameterizedTest
  @ValueSource(strings = {"service ps shop_web", "--no-resolve service ps shop_web", "node ps w1", "stack ps shop",
      "task ls --all --format wide", "task inspect t1"})
  void itStopsOnlyWhileItsNodeIsUp(String typed) {
    nodeIs(NodeStatus.State.READY);
    assertThat(line.shows(typed.split(" "))).contains("stopping").doesNotContain("its node is down");
    nodeIs(NodeStatus.State.DOWN);
    assertThat(line.shows(typed.split(" "))).contains("its node is down").doesNotContain("stopping");
  }
}
