package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.LogMessage;
import io.swarmd.api.LogStream;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.GetStackHistoryRequest;
import io.swarmd.api.v1.RollBackStackRequest;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StacksGrpc;
import java.util.Collections;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(strings = {"/app/db/pool.rb:12:in `connect'", "\tfrom /app/config.ru:3", "\tat shop.Main.main(Main.java:3)",
      "    at Module._load (node:internal)"})
  void longStackTraceKeepsItsCause(String frame) {
    logs.sends(Status.OK, Stream.concat(Stream.of("no such table"), Collections.nCopies(40, frame).stream())
        .map(text -> FakeLogs.line("task-1", LogStream.LOG_STREAM_STDERR, cli.now, text + "\n")).toArray(LogMessage[]::new));

    assertThat(failureDetails().lines().toList()).contains("  no such table")
        .filteredOn(line -> line.contains(frame.strip())).hasSize(2);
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
