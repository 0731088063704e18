package io.swarmd.network.mesh;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.model.port.PortRange;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The conntrack entries of connections to published ports. */
@Tag("longer")
class TrackedConnectionsTest extends MeshMachines {

  @Test
  void connectionToAnAvoidedNodePicksAnotherTarget() throws IOException {
    Machine entry = node(1);
    entry.apply(Samples.networks(2, Map.of(2, 1)));
    CompletableFuture<String> response =
        CompletableFuture.supplyAsync(() -> call(client, "192.0.2.1", 8080), Thread::startVirtualThread);
    await().until(() -> entry.kernel().own().trackedDestinations().contains(Samples.address("198.18.0.2")));

    start(entry, "local", PublishMode.INGRESS, 8080);
    entry.apply(Samples.networks(2, Map.of(1, 1)));
    entry.mesh().retryUnanswered(Map.of(new PortRange(PortConfig.Protocol.TCP, 8080), Set.of("n2")));
    assertThat(response.join()).startsWith("local ");
  }

  @Test
  void halfClosedConnectionsAreTrackedForAnHour() {
    Machine entry = node(1);
    entry.apply(Samples.networks(1, Map.of()));
    assertThat(entry.kernel().own().setting("netfilter/nf_conntrack_tcp_timeout_close_wait")).isEqualTo("3600");
  }
}
