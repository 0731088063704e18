package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDependencies;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.api.Network;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.model.node.NetworkLabels;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NetworkedExecutorTest {

  /** Returns controllers that the tests never call. */
  private static final class Plain implements TaskExecutor {

    @Override
    public CompletableFuture<NodeDescription> describe() {
      return CompletableFuture.completedFuture(NodeDescription.getDefaultInstance());
    }

    @Override
    public TaskController controller(Task task, TaskDependencies dependencies) {
      return null;
    }
  }

  private final NetworkedExecutor executor = new NetworkedExecutor(new Plain(), new NoNetworks("tests need none"));

  private static Task on(String driver) {
    Network.Builder network = Network.newBuilder();
    network.getDriverStateBuilder().setName(driver);
    Task.Builder task = Task.newBuilder();
    task.addNetworksBuilder().setNetwork(network);
    return task.build();
  }

  private String missing() {
    return executor.describe().join().getEngine().getLabelsOrThrow(NetworkLabels.MISSING);
  }

  @Test
  void rejectsOverlaysWithReasonWithoutManagerState() {
    executor.controller(on("overlay"), null);

    executor.networksUnsupported();

    assertThat(missing()).startsWith("its managers send no network state");
    assertThatThrownBy(() -> executor.controller(on("overlay"), null))
        .hasMessageStartingWith("this node carries no networks: its managers send no network state");
    executor.controller(on("bridge"), null);

    executor.setNetworks(NetworksMessage.newBuilder().setComplete(true).setVersion(1).build());

    assertThat(missing()).isEqualTo("tests need none");
    executor.controller(on("overlay"), null);
  }
}
