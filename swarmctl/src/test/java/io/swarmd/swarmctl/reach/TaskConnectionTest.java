package io.swarmd.swarmctl.reach;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import org.junit.jupiter.api.Test;

class TaskConnectionTest {

  /** The thread that copies the input outlives the command. */
  @Test
  void inputAfterTheEndIsDropped() {
    ManagedChannel channel = InProcessChannelBuilder.forName("none").directExecutor().build();
    try {
      TaskConnection connection = new TaskConnection(TaskConnectionsGrpc.newBlockingV2Stub(channel).connect());
      connection.close();

      assertThat(connection.send(ToTask.newBuilder().setEnd(true).build())).isFalse();
    } finally {
      channel.shutdownNow();
    }
  }
}
