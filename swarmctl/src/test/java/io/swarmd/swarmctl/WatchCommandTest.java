package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.HealthCheckRequest;
import io.swarmd.api.HealthCheckResponse;
import io.swarmd.api.HealthCheckResponse.ServingStatus;
import io.swarmd.api.HealthGrpc;
import io.swarmd.api.TaskState;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.api.WatchRequest.WatchEntry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The commands {@code watch} and {@code health}. */
class WatchCommandTest {

  private final List<WatchMessage> messages = new ArrayList<>(List.of(WatchMessage.getDefaultInstance()));
  private WatchRequest asked;
  private ServingStatus status = ServingStatus.SERVING;
  private Status quorumError = Status.NOT_FOUND;
  private final CommandLineFixture line = new CommandLineFixture(new WatchGrpc.WatchImplBase() {
    @Override
    public void watch(WatchRequest request, StreamObserver<WatchMessage> observer) {
      asked = request;
      messages.forEach(observer::onNext);
      observer.onCompleted();
    }
  }, new HealthGrpc.HealthImplBase() {
    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> observer) {
      if (request.getService().equals("Quorum")) {
        observer.onError(quorumError.asRuntimeException());
        return;
      }
      observer.onNext(HealthCheckResponse.newBuilder().setStatus(status).build());
      observer.onCompleted();
    }
  });

  @AfterEach
  void close() {
    line.close();
  }

  private void change(WatchActionKind action, io.swarmd.api.Object.Builder object) {
    WatchMessage.Builder message = WatchMessage.newBuilder();
    message.addEventsBuilder().setAction(action).setObject(object);
    message.getVersionBuilder().setIndex(41 + messages.size());
    messages.add(message.build());
  }

  private static io.swarmd.api.Object.Builder secret() {
    io.swarmd.api.Object.Builder object = io.swarmd.api.Object.newBuilder();
    object.getSecretBuilder().setId("s1").getSpecBuilder().setData(ByteString.copyFromUtf8("hidden"))
        .getAnnotationsBuilder().setName("key");
    return object;
  }

  @Test
  void eachChangeIsALine() {
    io.swarmd.api.Object.Builder task = io.swarmd.api.Object.newBuilder();
    task.getTaskBuilder().setId("t1").setSlot(2).getServiceAnnotationsBuilder().setName("web");
    task.getTaskBuilder().getStatusBuilder().setState(TaskState.RUNNING);
    change(WatchActionKind.WATCH_ACTION_UPDATE, task);
    change(WatchActionKind.WATCH_ACTION_REMOVE, secret());

    assertThat(line.shows("watch")).isEqualTo("""
        2026-11-21T03:12:00Z 42 task update t1 web.2 RUNNING
        2026-11-21T03:12:00Z 43 secret remove s1 key
        """);
    assertThat(asked.getEntriesList()).hasSize(9).allMatch(entry -> entry.getActionValue() == 7);
  }

  @Test
  void jsonContainsNoSecrets() {
    change(WatchActionKind.WATCH_ACTION_CREATE, secret());
    assertThat(line.shows("watch", "--format", "json")).isEqualTo("{\"events\":[{\"action\":\"WATCH_ACTION_CREATE\","
        + "\"object\":{\"secret\":{\"id\":\"s1\",\"spec\":{\"annotations\":{\"name\":\"key\"}}}}}],"
        + "\"version\":{\"index\":\"42\"}}\n");
  }

  @Test
  void unknownPayloadsAreAccepted() {
    io.swarmd.api.Object.Builder object = io.swarmd.api.Object.newBuilder();
    object.getResourceBuilder().setId("r1").getPayloadBuilder().setTypeUrl("example/gadget");
    change(WatchActionKind.WATCH_ACTION_CREATE, object);
    assertThat(line.shows("watch", "--resource", "gadget", "--format", "json")).contains("\"id\":\"r1\"");
  }

  @Test
  void flagsSelectKindsActionsAndStart() {
    line.shows("watch", "node", "--resource", "gadget", "--action", "create,remove", "--filter", "name=a",
        "--resume-from", "7");
    WatchEntry.Builder entry = WatchEntry.newBuilder().setKind("node").setActionValue(5);
    entry.addFiltersBuilder().setNamePrefix("a");
    assertThat(asked.getEntriesList()).containsExactly(entry.build(), entry.setKind("gadget").build());
    assertThat(asked.getResumeFrom().getIndex()).isEqualTo(7);
    assertThat(line.run("watch", "nodes")).isEqualTo(255);
    assertThat(line.err).startsWith("Error: unknown kind nodes: valid kinds are node, service");
    line.fails("invalid argument \"made\" for \"--action\" flag: must be create, update or remove",
        "watch", "--action", "made");
  }

  @Test
  void healthReportsWhetherAManagerServes() {
    assertThat(line.shows("health")).isEqualTo("SERVING\n");
    quorumError = Status.UNKNOWN.withDescription("no leader");
    line.fails("no leader", "health");
    assertThat(line.shows("health", "ControlAPI")).isEqualTo("SERVING\n");
    status = ServingStatus.NOT_SERVING;
    assertThat(line.fails("ControlAPI is not serving yet: see the manager's log", "health")).isEmpty();
    assertThat(line.out).isEqualTo("NOT_SERVING\n");
  }
}
