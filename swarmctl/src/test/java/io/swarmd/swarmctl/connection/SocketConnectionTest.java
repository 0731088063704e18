package io.swarmd.swarmctl.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateConfigResponse;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListNodesResponse;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Node;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.RemoveNodeResponse;
import io.swarmd.api.RemoveTaskRequest;
import io.swarmd.api.RemoveTaskResponse;
import io.swarmd.identity.Role;
import io.swarmd.identity.authorization.Authorization;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.proto.ReasonTrailer;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects to a real control socket, like that of a manager. */
class SocketConnectionTest {

  private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  @TempDir private Path directory;

  @AfterEach
  void stop() {
    threads.shutdownGracefully();
  }

  private final NodeIdentity manager = new NodeIdentity(NodeCredentials.issue(CertificateAuthority.create(Instant.now()),
      new NodeSubject("m1", Role.MANAGER, "cluster"), CertificateAuthority.DEFAULT_EXPIRY, Instant.now()));
  private final ControlGrpc.ControlImplBase control = new ControlGrpc.ControlImplBase() {
    @Override
    public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> observer) {
      observer.onNext(ListNodesResponse.newBuilder().addNodes(Node.newBuilder().setId("n")).build());
      observer.onCompleted();
    }

    /** Returns the data it received, five times as long. */
    @Override
    public void createConfig(CreateConfigRequest request, StreamObserver<CreateConfigResponse> observer) {
      CreateConfigResponse.Builder answer = CreateConfigResponse.newBuilder();
      answer.getConfigBuilder().getSpecBuilder()
          .setData(ByteString.copyFrom(Collections.nCopies(5, request.getSpec().getData())));
      observer.onNext(answer.build());
      observer.onCompleted();
    }

    /** Refuses, with the received id as the reason. */
    @Override
    public void removeNode(RemoveNodeRequest request, StreamObserver<RemoveNodeResponse> observer) {
      observer.onError(Status.FAILED_PRECONDITION.withDescription(request.getNodeId()).asRuntimeException());
    }

    @Override
    public void removeTask(RemoveTaskRequest request, StreamObserver<RemoveTaskResponse> observer) {
      observer.onError(Status.NOT_FOUND.asRuntimeException(ReasonTrailer.of("OTHER")));
    }
  };

  private ControlSocket open(Path path) {
    return ControlSocket.open(path, manager, Authorization.controlSocket(() -> manager.current().asLocalCaller()),
        List.of(control));
  }

  private static void callThrough(String path) {
    ManagedChannel channel = (ManagedChannel) SocketConnection.connect(path);
    ControlGrpc.ControlBlockingStub stub = ControlGrpc.newBlockingStub(channel);
    for (ControlGrpc.ControlBlockingStub each : List.of(stub, stub.withDeadlineAfter(60, TimeUnit.SECONDS), stub)) {
      assertThat(each.listNodes(ListNodesRequest.getDefaultInstance()).getNodes(0).getId()).isEqualTo("n");
    }
    channel.shutdownNow();
    assertThat(channel.isShutdown()).isTrue();
  }

  /**
   * Runs the same calls with gRPC's transport and with the simple one, with and without a deadline; the results must not differ.
   */
  private static final class Ways implements AutoCloseable {

    private final ManagedChannel prompt;
    private final ManagedChannel usual;

    Ways(Path path) {
      prompt = (ManagedChannel) SocketConnection.connect(path.toString());
      usual = SocketConnection.inClear(UnixDomainSocketAddress.of(path));
    }

    List<ControlGrpc.ControlBlockingStub> all() {
      return Stream.of(prompt, usual, prompt).map(ControlGrpc::newBlockingStub)
          .map(stub -> stub.withMaxInboundMessageSize(Integer.MAX_VALUE))
          .flatMap(stub -> Stream.of(stub, stub.withDeadlineAfter(60, TimeUnit.SECONDS))).toList();
    }

    @Override
    public void close() {
      prompt.shutdownNow();
      usual.shutdownNow();
    }
  }

  @Tag("control-1")
  @Test
  void connectionNeedsNoCertificate() {
    Path path = directory.resolve("swarmd.sock");
    try (ControlSocket socket = open(path)) {
      for (String written : new String[] {path.toString(), "unix://" + path}) {
        callThrough(written);
      }
      assertThat(socket.path()).isEqualTo(path);
    }
  }

  @Test
  void messagesOfAllSizesArrive() {
    Path path = directory.resolve("swarmd.sock");
    try (ControlSocket socket = open(path); Ways ways = new Ways(socket.path())) {
      for (int size : new int[] {0, 1, 15_990, 16_384, 70_000, 1_000_000}) {
        ByteString data = ByteString.copyFrom(new byte[size]);
        for (ControlGrpc.ControlBlockingStub stub : ways.all()) {
          assertThat(stub.createConfig(CreateConfigRequest.newBuilder().setSpec(ConfigSpec.newBuilder().setData(data))
              .build()).getConfig().getSpec().getData().size()).isEqualTo(5 * size);
        }
      }
    }
  }

  @Test
  void errorTextsAreUnchanged() {
    Path path = directory.resolve("swarmd.sock");
    try (ControlSocket socket = open(path); Ways ways = new Ways(socket.path())) {
      for (String reason : List.of("no", "1+1 is 100% \u00fc, \u2026\nand more", "long ".repeat(300))) {
        for (ControlGrpc.ControlBlockingStub stub : ways.all()) {
          assertThatThrownBy(() -> stub.removeNode(RemoveNodeRequest.newBuilder().setNodeId(reason).build()))
              .isInstanceOf(StatusRuntimeException.class).hasMessage("FAILED_PRECONDITION: " + reason);
        }
      }
      for (ControlGrpc.ControlBlockingStub stub : ways.all()) {
        assertThatThrownBy(() -> stub.removeTask(RemoveTaskRequest.getDefaultInstance())).hasMessage("NOT_FOUND")
            .extracting(ReasonTrailer::read).isEqualTo("OTHER");
        assertThatThrownBy(() -> stub.listTasks(ListTasksRequest.getDefaultInstance()))
            .hasMessage("UNIMPLEMENTED: Method docker.swarmkit.v1.Control/ListTasks is unimplemented");
      }
    }
  }

  @FunctionalInterface
  private interface Conversation {
    void with(SocketChannel client) throws IOException;
  }

  /** Accepts one client, runs the conversation, and then waits until the client disconnects. */
  private static Thread silentManager(ServerSocketChannel server, Conversation conversation) {
    return Thread.ofVirtual().start(() -> {
      try (SocketChannel client = server.accept()) {
        client.write(ByteBuffer.wrap(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0}));
        conversation.with(client);
        while (client.read(ByteBuffer.allocate(1000)) >= 0) {
          Thread.onSpinWait();
        }
      } catch (IOException gone) {
        // the test has ended
      }
    });
  }

  @Test
  void lostManagerIsReported() throws Exception {
    Path path = directory.resolve("swarmd.sock");
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(path));
      Thread manager = silentManager(server, client -> {
        client.read(ByteBuffer.allocate(1));
        client.shutdownOutput();
      });
      ControlGrpc.ControlBlockingStub stub = ControlGrpc.newBlockingStub(SocketConnection.connect(path.toString()));
      assertThatThrownBy(() -> stub.listNodes(ListNodesRequest.getDefaultInstance()))
          .hasMessage("UNAVAILABLE: Network closed for unknown reason");
      manager.join();
    }
  }

  @Test
  void deadlineEndsACallWithoutAnswer() throws Exception {
    Path path = directory.resolve("swarmd.sock");
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(path));
      Thread manager = silentManager(server, client -> {});
      ControlGrpc.ControlBlockingStub stub = ControlGrpc.newBlockingStub(SocketConnection.connect(path.toString()))
          .withDeadlineAfter(50, TimeUnit.MILLISECONDS);
      assertThatThrownBy(() -> stub.listNodes(ListNodesRequest.getDefaultInstance()))
          .hasMessage("DEADLINE_EXCEEDED: the manager did not answer in time");
      manager.join();
    }
  }

  /** The second connection stays in the listen queue, as it does while a manager is busy. */
  @Test
  void slowManagerIsNotReportedAsLost() throws Exception {
    Path path = directory.resolve("swarmd.sock");
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(path));
      Thread manager = silentManager(server, client -> {});
      ControlGrpc.ControlBlockingStub stub = ControlGrpc.newBlockingStub(SocketConnection.connect(path.toString()));
      for (int call = 0; call < 2; call++) {
        assertThatThrownBy(() -> stub.withDeadlineAfter(50, TimeUnit.MILLISECONDS)
            .listNodes(ListNodesRequest.getDefaultInstance())).hasMessage("DEADLINE_EXCEEDED: the manager did not answer in time");
      }
      manager.join();
    }
  }

  /** A Docker Engine and SwarmKit require it. */
  @Test
  void managerThatRequiresTlsWorks() throws Exception {
    Path path = directory.resolve("engine.sock");
    Server engine = NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(path))
        .channelType(NioServerDomainSocketChannel.class)
        .bossEventLoopGroup(threads).workerEventLoopGroup(threads)
        .sslContext(manager.serverContext()).addService(control).build().start();
    try {
      callThrough(path.toString());
    } finally {
      engine.shutdownNow();
    }
  }

  @Test
  void missingManagerIsReportedWithAdvice() {
    String path = directory.resolve("none.sock").toString();

    assertThatThrownBy(() -> SocketConnection.connect(path))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessage("UNAVAILABLE: cannot connect to a manager at " + path + " (no such file or directory): run this on a "
            + "manager, or set --socket to its --listen-control-api path; workers have no control socket. From another machine, "
            + "use --context or --host. If this is a manager, it is not running now: see 'docker info', or "
            + "'journalctl -u swarmd'");
  }

  @Test
  void deadSocketIsReported() throws Exception {
    Path path = directory.resolve("dead.sock");
    try (ServerSocketChannel dead = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      dead.bind(UnixDomainSocketAddress.of(path));
    }

    assertThatThrownBy(() -> SocketConnection.connect(path.toString()))
        .hasMessageContaining("(connection refused)");
  }
}
