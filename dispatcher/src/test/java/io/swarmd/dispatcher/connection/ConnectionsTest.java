package io.swarmd.dispatcher.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.ToTask;
import io.swarmd.loop.SimulatedEnvironment;
import org.junit.jupiter.api.Test;

class ConnectionsTest {

  private static final class SilentClient implements Connection.End<FromTask> {

    @Override
    public void send(FromTask message, Runnable next) {}

    @Override
    public void end(Status status) {}
  }

  @Test
  void aCallThatHasEndedLeavesNoTimer() {
    SimulatedEnvironment environment = new SimulatedEnvironment(1);
    Connections connections = new Connections(environment, environment.newLoop("connections"), ConnectionLimits.standard());
    String id = connections.begin("node", Connections.NODE_CALLS, ToTask.getDefaultInstance(), new SilentClient()).orElseThrow();
    assertThat(environment.untilNext()).isEqualTo(ConnectionLimits.standard().idle());

    connections.end(id, Status.OK);
    assertThat(environment.untilNext()).isNull();
  }
}
