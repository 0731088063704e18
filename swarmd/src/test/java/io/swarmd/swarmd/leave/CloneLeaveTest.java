package io.swarmd.swarmd.leave;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.swarmd.api.v1.LeaveSwarmRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CloneLeaveTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cloneLeavesWithoutTellingTheManagers(boolean isManager) {
    List<String> steps = new ArrayList<>();
    new LeaveCoordinator(new Leaving("n1", isManager, true, Optional.empty()), null)
        .leaveAndRemove(LeaveSwarmRequest.newBuilder().setForce(true).build(), progress -> steps.add(progress.text()));

    assertThat(steps)
        .containsExactly("stopping the tasks of this node", "erasing the state of this node", "Node left the swarm.");
  }

  private record Leaving(String nodeId, boolean isManager, boolean isClone, Optional<Channel> manager) implements LeavingNode {

    @Override
    public CompletableFuture<Void> becomesWorker() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean beginEnd() {
      return true;
    }

    @Override
    public CompletableFuture<Void> endTasks() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void erase() {}

    @Override
    public void end(Optional<String> failure) {}
  }
}
