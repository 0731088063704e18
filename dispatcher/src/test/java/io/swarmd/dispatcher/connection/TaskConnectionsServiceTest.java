package io.swarmd.dispatcher.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.CommandEnd;
import io.swarmd.api.v1.ConnectionOpened;
import io.swarmd.api.v1.ConnectionRequest;
import io.swarmd.api.v1.ConnectionRequestsGrpc;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.ImageBytes;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImagesGrpc;
import io.swarmd.api.v1.ListenForConnectionsRequest;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.ReadImageRequest;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import io.swarmd.dispatcher.Samples;
import io.swarmd.dispatcher.service.Answers;
import io.swarmd.identity.Caller;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.store.fixture.GivenGroup;
import io.swarmd.store.simulated.StoreFixture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A user, a leading manager, and the nodes that are asked for connections, all in one thread. */
class TaskConnectionsServiceTest {

  private static final ConnectionLimits LIMITS =
      new ConnectionLimits(2, 2, Duration.ofSeconds(20), Duration.ofSeconds(10), Duration.ofHours(1));
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final OpenConnection IMAGE =
      OpenConnection.newBuilder().setNodeId("n1").setImage(ImageCall.getDefaultInstance()).build();

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final NodeCalls calls = new NodeCalls(environment, 1, LIMITS);
  private final List<Server> servers = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private TaskConnectionsService service;
  /** False makes the manager ask the leader over the channel, as a follower does. */
  private boolean leads = true;

  @BeforeEach
  void setUp() {
    Node.Builder node = Samples.node("n1", NodeStatus.State.READY).toBuilder();
    node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "process");
    store.commit(node.build(), Samples.task("t1", "n1", TaskState.RUNNING));
    String leader = UUID.randomUUID().toString();
    ManagedChannel toLeader = InProcessChannelBuilder.forName(leader).directExecutor().build();
    channels.add(toLeader);
    service = new TaskConnectionsService(environment, store.store(), new GivenGroup(GivenGroup.member(1, "m1")),
        () -> Optional.of(calls).filter(_ -> leads), toLeader, LIMITS);
    serve(leader, "m1");
  }

  @AfterEach
  void tearDown() {
    channels.forEach(ManagedChannel::shutdownNow);
    servers.forEach(Server::shutdownNow);
  }

  /** Sets the caller, as the authorisation does. */
  private record As(String nodeId) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      Caller caller = new Caller(nodeId, Set.of(Caller.MANAGER), "cluster-1", "", Optional.empty());
      return Contexts.interceptCall(Context.current().withValue(Caller.KEY, caller), call, headers, next);
    }
  }

  private void serve(String name, String caller) {
    try {
      servers.add(InProcessServerBuilder.forName(name).directExecutor().intercept(new As(caller)).addService(service)
          .addService(new ConnectionRequestsService(() -> Optional.of(calls), Runnable::run)).build().start());
    } catch (IOException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private ManagedChannel as(String caller) {
    String name = UUID.randomUUID().toString();
    serve(name, caller);
    ManagedChannel channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    channels.add(channel);
    return channel;
  }

  /** A user who wants a connection. */
  private final class User {
    final Answers<FromTask> answers = new Answers<>();
    final StreamObserver<ToTask> input = TaskConnectionsGrpc.newStub(channels.getFirst()).connect(answers);

    User connect() {
      input.onNext(ToTask.newBuilder().setOpen(OpenConnection.newBuilder().setTaskId("t1").setPort(80)).build());
      environment.runDue();
      return this;
    }
  }

  private Answers<ConnectionRequest> listen(String nodeId) {
    Answers<ConnectionRequest> requests = new Answers<>();
    ConnectionRequestsGrpc.newStub(as(nodeId)).listen(ListenForConnectionsRequest.getDefaultInstance(), requests);
    environment.runDue();
    return requests;
  }

  private static ToTask data(String text) {
    return ToTask.newBuilder().setData(ByteString.copyFromUtf8(text)).build();
  }

  private static FromTask output(String text) {
    return FromTask.newBuilder().setOutput(ByteString.copyFromUtf8(text)).build();
  }

  private StreamObserver<FromTask> openFromNode(String nodeId, String connectionId, Answers<ToTask> answers) {
    StreamObserver<FromTask> input = TaskConnectionsGrpc.newStub(as(nodeId)).carry(answers);
    input.onNext(FromTask.newBuilder().setConnectionId(connectionId).build());
    environment.runDue();
    return input;
  }

  @Test
  void nodeConnectsAndDataFlowsBothWays() {
    Answers<ConnectionRequest> requests = listen("n1");
    User user = new User().connect();
    assertThat(requests.messages).singleElement().satisfies(request -> {
      assertThat(request.getTaskId()).isEqualTo("t1");
      assertThat(request.getManagerId()).isEqualTo("m1");
    });
    Answers<ToTask> answers = new Answers<>();
    StreamObserver<FromTask> node = openFromNode("n1", requests.messages.getFirst().getConnectionId(), answers);
    assertThat(answers.messages).singleElement().satisfies(first -> assertThat(first.getOpen().getPort()).isEqualTo(80));
    user.input.onNext(data("question"));
    node.onNext(output("answer"));
    user.input.onCompleted();
    assertThat(answers.messages.subList(1, 3)).containsExactly(data("question"), ToTask.newBuilder().setEnd(true).build());
    assertThat(answers.completed).as("it may go on").isFalse();
    node.onNext(output("more"));
    node.onCompleted();
    assertThat(user.answers.messages).containsExactly(output("answer"), output("more"));
    assertThat(user.answers.completed).isTrue();
    assertThat(answers.completed).isTrue();
  }

  @Test
  void noOtherNodeMayConnect() {
    Answers<ConnectionRequest> requests = listen("n1");
    User user = new User().connect();
    Answers<ToTask> answers = new Answers<>();
    openFromNode("n2", requests.messages.getFirst().getConnectionId(), answers);
    assertThat(answers.failure()).isEqualTo("NOT_FOUND: nobody waits for this connection");
    assertThat(answers.messages).isEmpty();
    Answers<ToTask> own = new Answers<>();
    openFromNode("n1", requests.messages.getFirst().getConnectionId(), own).onNext(
        FromTask.newBuilder().setRefusal("the task does not run").build());
    assertThat(user.answers.failure()).isEqualTo("FAILED_PRECONDITION: the task does not run");
    assertThat(List.of(new User().connect(), new User().connect())).as("it counts no more")
        .allSatisfy(next -> assertThat(next.answers.status.isOk()).isTrue());
  }

  @Test
  void waitsForLateNodeAndTimesOutOnAbsentOne() {
    User first = new User().connect();
    environment.runFor(Duration.ofSeconds(5));
    assertThat(listen("n1").messages).hasSize(1);
    environment.runFor(LIMITS.opening());
    assertThat(first.answers.failure()).startsWith("UNAVAILABLE: the node did not open the connection");
    Answers<ConnectionRequest> again = listen("n1");
    again.messages.clear();
    assertThat(new User().connect().answers.status.isOk()).isTrue();
    assertThat(again.messages).hasSize(1);
  }

  @Test
  void repeatsRequestThatWasSentToReplacedSession() {
    listen("n1");
    User user = new User().connect();
    Answers<ConnectionRequest> requests = listen("n1");
    environment.runFor(Duration.ofSeconds(2));
    assertThat(requests.messages).hasSize(1);

    openFromNode("n1", requests.messages.getFirst().getConnectionId(), new Answers<>()).onNext(output("answer"));
    environment.runFor(LIMITS.opening());
    assertThat(user.answers.messages).containsExactly(output("answer"));
    assertThat(requests.messages).hasSize(1);
  }

  @Test
  void nodeThatConnectsTwiceRunsTheCommandOnce() {
    Answers<ConnectionRequest> requests = listen("n1");
    User user = new User().connect();
    String id = requests.messages.getFirst().getConnectionId();
    StreamObserver<FromTask> first = openFromNode("n1", id, new Answers<>());
    Answers<ToTask> second = new Answers<>();
    openFromNode("n1", id, second).onCompleted();
    assertThat(second.messages).isEmpty();

    first.onNext(output("answer"));
    assertThat(user.answers.messages).containsExactly(output("answer"));
  }

  @Test
  void nodeWithoutSessionTimesOut() {
    User user = new User().connect();
    environment.runFor(LIMITS.connecting());
    assertThat(user.answers.failure()).startsWith("FAILED_PRECONDITION: the node has no session with the leader");
  }

  @Test
  void rejectsExcessAndClosesIdleConnections() {
    Answers<ConnectionRequest> requests = listen("n1");
    List<User> users = List.of(new User().connect(), new User().connect());
    requests.messages.forEach(request -> openFromNode("n1", request.getConnectionId(), new Answers<>()));
    assertThat(new User().connect().answers.failure()).startsWith("RESOURCE_EXHAUSTED: too many connections");
    environment.runFor(LIMITS.idle().plusSeconds(1));
    assertThat(users).allSatisfy(user -> assertThat(user.answers.failure()).contains("no data was sent"));
    assertThat(new User().connect().answers.status.isOk()).isTrue();
  }

  @Test
  void aNodeCallsItsStorageDriverForTheLeader() {
    Answers<ConnectionRequest> requests = listen("n1");
    DriverCall call = DriverCall.newBuilder().setDriver("d").setMethod("CreateVolume").build();
    CompletableFuture<ByteString> made =
        service.rpc().call(OpenConnection.newBuilder().setNodeId("n1").setDriver(call).build(), TIMEOUT);
    CompletableFuture<ByteString> refused =
        service.rpc().call(OpenConnection.newBuilder().setNodeId("n1").setDriver(call).build(), TIMEOUT);
    environment.runDue();
    Answers<ToTask> answers = new Answers<>();
    StreamObserver<FromTask> node = openFromNode("n1", requests.messages.getFirst().getConnectionId(), answers);
    assertThat(answers.messages).singleElement()
        .satisfies(first -> assertThat(first.getOpen().getDriver()).isEqualTo(call));
    DriverAnswer answer = DriverAnswer.newBuilder().setCode(11).setMessage("too large").build();
    node.onNext(FromTask.newBuilder().setOpened(ConnectionOpened.getDefaultInstance()).build());
    node.onNext(FromTask.newBuilder().setOutput(answer.toByteString()).build());
    node.onCompleted();
    assertThat(made).isCompletedWithValue(answer.toByteString());
    openFromNode("n1", requests.messages.getLast().getConnectionId(), new Answers<>())
        .onNext(FromTask.newBuilder().setRefusal("an earlier release").build());
    assertThat(Status.fromThrowable(refused.exceptionNow()).getDescription()).isEqualTo("an earlier release");
  }

  private CompletableFuture<ByteString> call() {
    CompletableFuture<ByteString> answer = service.rpc().call(IMAGE, TIMEOUT);
    environment.runDue();
    return answer;
  }

  private static String failure(CompletableFuture<?> call) {
    return call.exceptionNow().getMessage();
  }

  @Test
  void onlyFollowerCallsLeaderOverChannel() {
    Answers<ConnectionRequest> requests = listen("n1");
    leads = false;
    call();
    assertThat(requests.messages).hasSize(1);
    channels.getFirst().shutdownNow();
    assertThat(failure(call())).startsWith("UNAVAILABLE");
    leads = true;
    call();
    assertThat(requests.messages).hasSize(2);
  }

  @Test
  void usersAndCallsToNodesHaveALimitEach() {
    listen("n1");
    CompletableFuture<ByteString> first = call();
    assertThat(List.of(new User().connect(), new User().connect()))
        .allSatisfy(user -> assertThat(user.answers.status.isOk()).isTrue());
    assertThat(List.of(first, call())).noneMatch(CompletableFuture::isDone);
    assertThat(failure(call())).startsWith("RESOURCE_EXHAUSTED: too many calls to nodes");
    assertThat(new User().connect().answers.failure()).startsWith("RESOURCE_EXHAUSTED: too many connections");
  }

  @Test
  void aCallEndsAtItsTimeoutOrWithItsContext() throws Exception {
    Answers<ConnectionRequest> requests = listen("n1");
    CompletableFuture<ByteString> late = call();
    Answers<ToTask> toLate = new Answers<>();
    Answers<ToTask> toCancelled = new Answers<>();
    CompletableFuture<ByteString> cancelled;
    try (Context.CancellableContext context = Context.current().withCancellation()) {
      cancelled = context.call(() -> service.rpc().call(IMAGE, TIMEOUT));
      environment.runDue();
      openFromNode("n1", requests.messages.getFirst().getConnectionId(), toLate);
      openFromNode("n1", requests.messages.getLast().getConnectionId(), toCancelled);
    }
    environment.runDue();
    assertThat(failure(cancelled)).startsWith("CANCELLED");
    assertThat(List.of(toLate.completed, toCancelled.completed)).containsExactly(false, true);
    environment.runFor(TIMEOUT);
    assertThat(failure(late)).isEqualTo("DEADLINE_EXCEEDED: the node did not respond within 60 s");
    assertThat(toLate.completed).isTrue();
  }

  @Test
  void aFollowUpCallOutlivesTheConnectionOfTheFirst() {
    Answers<ConnectionRequest> requests = listen("n1");
    CompletableFuture<ByteString> second = call().thenCompose(_ -> service.rpc().call(IMAGE, TIMEOUT));
    for (String answer : List.of("first", "second")) {
      StreamObserver<FromTask> node = openFromNode("n1", requests.messages.getLast().getConnectionId(), new Answers<>());
      node.onNext(output(answer));
      node.onCompleted();
      environment.runDue();
    }
    assertThat(second).isCompletedWithValue(ByteString.copyFromUtf8("second"));
  }

  @Test
  void aStreamIsReadFromTheNodeOnlyAsFastAsItsReaderTakesIt() throws IOException {
    Answers<ConnectionRequest> requests = listen("n1");
    List<CompletableFuture<Void>> relays = new ArrayList<>();
    String name = UUID.randomUUID().toString();
    servers.add(InProcessServerBuilder.forName(name).directExecutor().addService(new ImagesGrpc.ImagesImplBase() {
      @Override
      public void read(ReadImageRequest request, StreamObserver<ImageBytes> reader) {
        relays.add(service.rpc().stream(IMAGE, (ServerCallStreamObserver<ImageBytes>) reader, status -> status).start());
      }
    }).build().start());
    channels.add(InProcessChannelBuilder.forName(name).directExecutor().build());
    ClientCall<ReadImageRequest, ImageBytes> reader = channels.getLast().newCall(ImagesGrpc.getReadMethod(), CallOptions.DEFAULT);
    List<String> read = new ArrayList<>();
    reader.start(new ClientCall.Listener<>() {
      @Override
      public void onMessage(ImageBytes message) {
        read.add(message.getData().toStringUtf8());
      }
    }, new Metadata());
    reader.sendMessage(ReadImageRequest.getDefaultInstance());
    reader.halfClose();
    environment.runDue();
    Answers<ToTask> toNode = new Answers<>();
    ClientCallStreamObserver<FromTask> node =
        (ClientCallStreamObserver<FromTask>) openFromNode("n1", requests.messages.getFirst().getConnectionId(), toNode);
    node.onNext(output("a"));
    assertThat(node.isReady()).isFalse();
    reader.request(2);
    assertThat(read).containsExactly("a");
    assertThat(node.isReady()).isTrue();
    reader.cancel("enough", null);
    environment.runDue();
    assertThat(toNode.completed).isTrue();
    assertThat(relays.getFirst()).isDone();
  }

  @Test
  void aScheduledCommandReportsItsExitCodeAndOutput() {
    Answers<ConnectionRequest> requests = listen("n1");
    CompletableFuture<CommandEnd> end = service.rpc().exec("t1", "backup", TaskCommand.getDefaultInstance());
    CompletableFuture<CommandEnd> missing = service.rpc().exec("t2", "backup", TaskCommand.getDefaultInstance());
    environment.runDue();
    StreamObserver<FromTask> node = openFromNode("n1", requests.messages.getFirst().getConnectionId(), new Answers<>());
    node.onNext(output("disk full"));
    node.onNext(FromTask.newBuilder().setExitCode(3).build());
    node.onCompleted();
    assertThat(end).isCompletedWithValue(CommandEnd.newBuilder().setExitCode(3).setOutput("disk full").build());
    assertThat(missing.resultNow().getError()).isEqualTo("task t2 not found");
  }

  @Test
  void stoppingManagerNotifiesClients() {
    listen("n1");
    User user = new User().connect();
    service.endStreams();
    assertThat(user.answers.failure()).isEqualTo("UNAVAILABLE: this manager is stopping");
  }
}
