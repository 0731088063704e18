package io.swarmd.agent.docker.plugin;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.swarmd.agent.exec.TemporaryFailure;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TEST_SECONDS)
class AddressRequestsTest {

  private final ClusterNetwork network = new ClusterNetwork("id1", "back");
  private final CompletableFuture<Void> never = new CompletableFuture<>();

  private String awaitResponse(Status... refusals) {
    Iterator<Status> next = List.of(refusals).iterator();
    return AddressRequests.await(network, "a manager to respond", never, () -> next.hasNext()
        ? CompletableFuture.failedFuture(next.next().asRuntimeException()) : CompletableFuture.completedFuture("task"));
  }

  @Test
  void retriesWhileManagersAreUnreachable() {
    assertThat(awaitResponse(Status.UNAVAILABLE.withDescription("this node has no session with a manager, try again")))
        .isEqualTo("task");
    Iterator<Boolean> known = List.of(false, true).iterator();
    assertThat(AddressRequests.await(network, "a manager to respond", never, () -> {
      if (!known.next()) {
        throw new TemporaryFailure("this node has no connection to the managers yet");
      }
      return CompletableFuture.completedFuture("task");
    })).isEqualTo("task");
  }

  @Test
  void reportsRejectionInDockerFormat() {
    assertThatThrownBy(() -> awaitResponse(Status.PERMISSION_DENIED.withDescription("network id1 not manually attachable")))
        .hasMessage("Could not attach to network back: rpc error: code = PermissionDenied desc = network back not manually "
            + "attachable");
  }
}
