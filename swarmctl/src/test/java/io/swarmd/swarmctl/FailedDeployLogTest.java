package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.LogStream;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.GetStackHistoryRequest;
import io.swarmd.api.v1.RollBackStackRequest;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StacksGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FailedDeployLogTest {

  private static final Status DISCONNECTED = Status.UNKNOWN.withDescription("node w2 disconnected unexpectedly");
  private static final StackRevision FAILED = StackRevision.newBuilder().setNumber(2).setState(StackRevision.State.FAILED)
      .setFailure(DeployFailure.newBuilder().setMessage("web failed").setService("shop_web").setTaskId("task-1")).build();

  private final FakeLogs logs = new FakeLogs();
  private final CommandLineFixture cli = new CommandLineFixture(logs, new FailingStacks());

  @AfterEach
  void close() {
    cli.close();
  }

  private String failureDetails() {
    Service.Builder web = Service.newBuilder().setId("service-1");
    web.getSpecBuilder().getAnnotationsBuilder().setName("shop_web").putLabels("com.docker.stack.namespace", "shop");
    cli.control.services.add(web.build());
    return cli.fails("web failed", "stack", "rollback", "shop");
  }

  @Test
  void showsTheLogOfANodeThatReconnects() {
    logs.sends(DISCONNECTED);
    logs.sends(Status.OK, FakeLogs.line("task-1", LogStream.LOG_STREAM_STDERR, cli.now, "no such file\n"));

    assertThat(failureDetails()).startsWith("Last log lines of shop_web:\n  no such file\n");
  }

  @Test
  void reportsTheSecondFailure() {
    logs.sends(DISCONNECTED);
    logs.sends(Status.UNKNOWN.withDescription("node w2 is not available"));

    assertThat(failureDetails()).startsWith("Its log is unavailable: node w2 is not available");
  }

  @Test
  void doesNotWaitForASecondTimeout() {
    logs.sends(Status.DEADLINE_EXCEEDED);

    assertThat(failureDetails()).startsWith("Its log is unavailable: ");
    assertThat(logs.requests).hasSize(1);
  }

  private final class FailingStacks extends StacksGrpc.StacksImplBase {

    @Override
    public void rollBackStack(RollBackStackRequest request, StreamObserver<ApplyStackResponse> client) {
      cli.control.answer(client, ApplyStackResponse.newBuilder().setRevision(FAILED).build());
    }

    @Override
    public void getStackHistory(GetStackHistoryRequest request, StreamObserver<StackHistory> client) {
      cli.control.answer(client, StackHistory.newBuilder().addRevisions(FAILED).build());
    }
  }
}
