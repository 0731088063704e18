package io.swarmd.swarmd.stuck;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.swarmd.api.HealthCheckRequest;
import io.swarmd.api.HealthGrpc;
import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.StatusesGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StuckStoreGateTest {
  private volatile Optional<String> reason = Optional.empty();

  /** A call that passes the gate is unimplemented. */
  @Test
  void refusesUsersOnlyWhileTheStoreIsStuck() throws IOException {
    Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
        .addService(new StatusesGrpc.StatusesImplBase() {}).addService(new HealthGrpc.HealthImplBase() {})
        .intercept(new StuckStoreGate(() -> reason)).build().start();
    ManagedChannel channel = Grpc.newChannelBuilder("127.0.0.1:" + server.getPort(), InsecureChannelCredentials.create()).build();
    try {
      assertThatThrownBy(() -> listStatuses(channel)).hasMessageStartingWith("UNIMPLEMENTED");

      reason = Optional.of("no progress");

      assertThatThrownBy(() -> listStatuses(channel)).hasMessage("UNAVAILABLE: no progress");
      assertThatThrownBy(() -> HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()))
          .hasMessageStartingWith("UNIMPLEMENTED");
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  private static void listStatuses(ManagedChannel channel) {
    var _ = StatusesGrpc.newBlockingStub(channel).listStatuses(ListStatusesRequest.getDefaultInstance());
  }
}
