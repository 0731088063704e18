package io.swarmd.dockerapi.local;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.ConnectionOpened;
import io.swarmd.api.v1.EngineCall;
import io.swarmd.api.v1.FindTaskRequest;
import io.swarmd.api.v1.FindTaskResponse;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.http.UnixRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests about containers of other nodes, with fake managers and Engines. */
@Timeout(TEST_SECONDS)
class TaskProxyTest {

  private static final String NAME = "web.1.t1";

  private final FakeManagers played = new FakeManagers();
  private Path directory;
  private FakeEngine own;
  private Server server;
  private ManagedChannel channel;
  private HttpEndpoint endpoint;

  /** Knows one task, whose Engine gives the same response to everything. */
  private static final class FakeManagers extends TaskConnectionsGrpc.TaskConnectionsImplBase {

    private final List<OpenConnection> opened = new CopyOnWriteArrayList<>();
    private final List<EngineCall> calls = new CopyOnWriteArrayList<>();
    private String answer = "{}";

    @Override
    public void findTask(FindTaskRequest request, StreamObserver<FindTaskResponse> observer) {
      if (List.of(NAME, "t1").contains(request.getReference())) {
        observer.onNext(FindTaskResponse.newBuilder().setTaskId("t1").setName(NAME).build());
        observer.onCompleted();
      } else {
        observer.onError(Status.NOT_FOUND.asRuntimeException());
      }
    }

    @Override
    public StreamObserver<ToTask> connect(StreamObserver<FromTask> client) {
      return new StreamObserver<>() {
        @Override
        public void onNext(ToTask message) {
          if (message.hasOpen() && message.getOpen().getTaskId().equals("elsewhere")) {
            client.onError(Status.FAILED_PRECONDITION.withDescription("it runs elsewhere").asRuntimeException());
          } else if (message.hasOpen()) {
            opened.add(message.getOpen());
            client.onNext(FromTask.newBuilder().setOpened(ConnectionOpened.newBuilder().setEngineApi("1.41")).build());
          } else if (message.hasCall()) {
            calls.add(message.getCall());
            client.onNext(FromTask.newBuilder().setOutput(ByteString.copyFromUtf8("HTTP/1.1 200 OK\r\nContent-Type: "
                + "application/json\r\nContent-Length: " + answer.length() + "\r\n\r\n" + answer)).build());
            client.onCompleted();
          }
        }

        @Override
        public void onError(Throwable left) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  @BeforeEach
  void start() throws IOException {
    directory = Files.createTempDirectory("api");
    own = new FakeEngine("1.51", Map.of("GET /containers/own/json", new FakeEngine.CannedResponse(200, "{\"Id\":\"own\"}")));
    String name = InProcessServerBuilder.generateName();
    server = InProcessServerBuilder.forName(name).addService(played).build().start();
    channel = InProcessChannelBuilder.forName(name).build();
    Routes routes = new Routes();
    routes.get("/containers/{id}/json", call -> new Reply.Empty(204));
    endpoint = HttpEndpoint.start(List.of(new HttpEndpoint.Listener.Unix(directory.resolve("s"), Optional.empty())), routes,
        Map.of(), new TaskProxy(own.asLocal(), new Managers(() -> channel)));
  }

  @AfterEach
  void stop() throws IOException {
    endpoint.close();
    channel.shutdownNow();
    server.shutdownNow();
    own.close();
    Files.deleteIfExists(directory.resolve("s"));
    Files.delete(directory);
  }

  private String request(String line) throws IOException {
    return new UnixRequest(directory.resolve("s")).ask(line);
  }

  @Test
  void taskEngineResponseIsUnchanged() throws IOException {
    played.answer = "{\"Id\":\"c0\"}";
    assertThat(request("GET /v1.51/containers/" + NAME + "/json")).startsWith("HTTP/1.1 200").endsWith(played.answer);
    assertThat(played.calls).singleElement().satisfies(call -> assertThat(call.getTarget())
        .isEqualTo("/v1.41/containers/" + NAME + "/json"));
    assertThat(played.opened).singleElement().satisfies(open -> {
      assertThat(open.getPurpose()).as("whoever only looks is not logged").isEmpty();
      assertThat(open.getCaller()).isEqualTo("the docker client of user " + System.getProperty("user.name"));
    });
  }

  @Test
  void localAndUnknownContainersAreNotForwarded() throws IOException {
    assertThat(request("GET /v1.51/containers/own/json")).startsWith("HTTP/1.1 204");
    assertThat(request("GET /v1.51/containers/nobody/json")).startsWith("HTTP/1.1 204");
    assertThat(played.opened).isEmpty();
  }

  @Test
  void execIdContainsItsTask() throws IOException {
    played.answer = "{\"Id\":\"abc\"}";
    String begun = new UnixRequest(directory.resolve("s")).ask("POST /v1.51/containers/t1/exec", "application/json",
        "{\"Cmd\":[\"psql\",\"--password=hush\"]}");
    assertThat(begun).endsWith("{\"Id\":\"abc.t1\"}");
    assertThat(played.opened.getFirst().getPurpose()).isEqualTo("docker exec psql");
    request("GET /v1.51/exec/abc.t1/json");
    assertThat(played.calls.getLast().getTarget()).isEqualTo("/v1.41/exec/abc/json");
    assertThat(played.opened.getLast().getTaskId()).isEqualTo("t1");
  }

  /** {@code docker inspect} looks for a container first, and would not look for the task if it found one. */
  @Test
  void taskIdIsNotAContainer() throws IOException {
    assertThat(request("GET /v1.51/containers/t1/json")).startsWith("HTTP/1.1 404").contains("its container is " + NAME);
  }

  @Test
  void unreachableTaskIsRejectedWithReason() throws IOException {
    assertThat(request("GET /v1.51/exec/abc.elsewhere/json")).startsWith("HTTP/1.1 409").contains("it runs elsewhere");
  }
}
