package io.swarmd.agent.docker.plugin;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.model.Network;
import com.github.dockerjava.core.DockerClientConfig;
import io.grpc.Status;
import io.swarmd.agent.exec.TemporaryFailure;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TEST_SECONDS)
class AddressRequestsTest {

  private Network network;

  @BeforeEach
  void read() throws Exception {
    network = DockerClientConfig.getDefaultObjectMapper()
        .readValue("{\"Name\":\"back\",\"Options\":{\"swarmd.network\":\"id1\"}}", Network.class);
  }

  private String answer(Status... refusals) {
    Iterator<Status> next = List.of(refusals).iterator();
    return AddressRequests.await(network, "a manager to answer", () -> next.hasNext()
        ? CompletableFuture.failedFuture(next.next().asRuntimeException()) : CompletableFuture.completedFuture("task"));
  }

  @Test
  void theyAreAskedAgainWhileNoneCanBeReached() {
    assertThat(answer(Status.UNAVAILABLE.withDescription("this node has no session with a manager, try again")))
        .isEqualTo("task");
    Iterator<Boolean> known = List.of(false, true).iterator();
    assertThat(AddressRequests.await(network, "a manager to answer", () -> {
      if (!known.next()) {
        throw new TemporaryFailure("this node has no connection to the managers yet");
      }
      return CompletableFuture.completedFuture("task");
    })).isEqualTo("task");
  }

  @Test
  void aRefusalIsToldAsDockerDoes() {
    assertThatThrownBy(() -> answer(Status.PERMISSION_DENIED.withDescription("network id1 not manually attachable")))
        .hasMessage("Could not attach to network back: rpc error: code = PermissionDenied desc = network back not manually "
            + "attachable");
  }
}
