package io.swarmd.dispatcher.assignment;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.task.DockerSocketMount;
import io.swarmd.store.simulated.StoreFixture;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The socket that tasks on a Docker Engine get if they mount Docker's. */
class DockerSocketTest {

  private final StoreFixture fixture = StoreFixture.leading(new SimulatedEnvironment(1));

  private static Task task(String node) {
    Task.Builder task = Task.newBuilder().setId("task-" + node).setNodeId(node);
    task.getStatusBuilder().setState(TaskState.ASSIGNED);
    task.getSpecBuilder().getContainerBuilder().addMounts(
        Mount.newBuilder().setType(Mount.Type.BIND).setSource("/var/run/docker.sock").setTarget("/var/run/docker.sock"));
    return task.build();
  }

  private String mounted(String node) {
    AssignmentSet assignments = new AssignmentSet((task, secret) -> Optional.empty());
    assignments.put(task(node), fixture.view());
    return assignments.take(1).getFirst().getAssignment().getTask().getSpec().getContainer().getMounts(0).getSource();
  }

  @Test
  void usesSocketOfCoLocatedManager() {
    Node.Builder manager = Node.newBuilder().setId("manager");
    manager.getDescriptionBuilder().getEngineBuilder().putLabels(DockerSocketMount.LABEL, "/run/swarmd-docker.sock");
    Node silent = Node.newBuilder().setId("silent").build();
    fixture.commit(manager.build(), silent,
        Node.newBuilder().setId("beside").setSwarmdBeside("manager").setManagerBeside(true).build(),
        Node.newBuilder().setId("beside-silent").setSwarmdBeside("silent").setManagerBeside(true).build(),
        Node.newBuilder().setId("beside-worker").setSwarmdBeside("manager").build(),
        Node.newBuilder().setId("alone").build());
    assertThat(mounted("beside")).isEqualTo("/run/swarmd-docker.sock");
    assertThat(List.of("beside-silent", "beside-worker", "alone")).allSatisfy(
        node -> assertThat(mounted(node)).isEqualTo("/var/run/docker.sock"));
  }
}
