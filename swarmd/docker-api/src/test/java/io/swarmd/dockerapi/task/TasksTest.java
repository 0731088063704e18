package io.swarmd.dockerapi.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListNodesResponse;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.model.task.ShownTask;
import io.swarmd.model.time.WireTime;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TasksTest {

  @Test
  void removedNodeAndStoppingTaskAreAdapted() {
    Task.Builder task = Task.newBuilder().setNodeId("2jq1n3d7h0").setDesiredState(TaskState.SHUTDOWN);
    task.getStatusBuilder().setState(TaskState.RUNNING);
    task.getMetaBuilder().setUpdatedAt(WireTime.timestamp(Instant.now()));
    assertThat(Tasks.shown(task.build(), node -> false).at("/NodeID").asText()).isEqualTo("2jq1n3d7h0");
    assertThat(Tasks.shown(task.build(), node -> false).at("/Status/Err").asText()).startsWith("stopping, killed in ");
    assertThat(Tasks.shown(ShownTask.ofRemovedNode(task.build(), "w1"), node -> false).at("/NodeID").asText())
        .isEqualTo("w1");
  }

  @Test
  void taskShowsDownNodeWithOneManagerQuery() throws IOException {
    AtomicInteger asked = new AtomicInteger();
    String name = InProcessServerBuilder.generateName();
    Server server = InProcessServerBuilder.forName(name).directExecutor().addService(new ControlGrpc.ControlImplBase() {
      @Override
      public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> answer) {
        asked.incrementAndGet();
        ListNodesResponse.Builder nodes = ListNodesResponse.newBuilder();
        nodes.addNodesBuilder().setId("down").getStatusBuilder().setState(NodeStatus.State.DOWN);
        nodes.addNodesBuilder().setId("up").getStatusBuilder().setState(NodeStatus.State.READY);
        answer.onNext(nodes.build());
        answer.onCompleted();
      }
    }).build().start();
    ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
    try {
      Tasks.DownNodes down = new Tasks.DownNodes(new Managers(() -> channel));
      Task.Builder task = Task.newBuilder().setNodeId("up").setDesiredState(TaskState.RUNNING);
      task.getStatusBuilder().setState(TaskState.RUNNING);
      Tasks.shown(task.build(), down);
      assertThat(asked).as("a task that simply runs costs no call").hasValue(0);

      task.setDesiredState(TaskState.SHUTDOWN);
      assertThat(Tasks.shown(task.build(), down).at("/Status/Err").asText()).startsWith("stopping");
      assertThat(Tasks.shown(task.setNodeId("down").build(), down).at("/Status/Err").asText()).isEqualTo("its node is down");
      assertThat(asked).hasValue(1);
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }
}
