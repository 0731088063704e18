package io.swarmd.identity.transport;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.HealthCheckRequest;
import io.swarmd.api.HealthCheckResponse;
import io.swarmd.api.HealthGrpc;
import io.swarmd.identity.Caller;
import io.swarmd.identity.Cluster;
import io.swarmd.identity.authorization.Authorization;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.testtools.Tools;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ControlSocketTest {

  private final NodeIdentity manager = new NodeIdentity(Cluster.named("ours").manager("m1"));
  private final LinkedBlockingQueue<Caller> callers = new LinkedBlockingQueue<>();
  @TempDir private Path directory;

  private ControlSocket open(Path path) {
    return ControlSocket.open(path, manager, Authorization.controlSocket(() -> manager.current().asLocalCaller()),
        List.of(new HealthGrpc.HealthImplBase() {
          @Override
          public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> answer) {
            if (!request.getService().isEmpty()) {
              answer.onError(Status.NOT_FOUND.withDescription(request.getService()).asRuntimeException());
              return;
            }
            callers.add(Caller.current());
            answer.onNext(HealthCheckResponse.getDefaultInstance());
            answer.onCompleted();
          }
        }));
  }

  private static void call(Path path) {
    call(ControlSocket.channel(path).build());
  }

  private static void call(ManagedChannel channel) {
    try {
      HealthGrpc.newBlockingStub(channel).withDeadlineAfter(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .check(HealthCheckRequest.getDefaultInstance());
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aCallCountsAsTheManagersOwn() throws Exception {
    Path path = directory.resolve("run/swarmd.sock");
    try (ControlSocket socket = open(path)) {
      call(socket.path());
      Caller caller = callers.take();
      assertThat(caller.nodeId()).isEqualTo("m1");
      assertThat(caller.isManager()).isTrue();
      assertThat(caller.isLocal()).isTrue();
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path))).isEqualTo("rw-------");
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path.getParent()))).isEqualTo("rwx------");
    }
    assertThat(path).doesNotExist();
  }

  /** SwarmKit refuses them (control sheet, 1.1): see docs/docker/differences.md. */
  @Test
  @Tag("control-2")
  void whoSpeaksHttp2InClearIsServedToo() {
    try (ControlSocket socket = open(directory.resolve("swarmd.sock"))) {
      call(ControlSocket.channel(socket.path()).usePlaintext().build());
      call(socket.path());
      assertThat(callers).hasSize(2).allMatch(Caller::isManager);
    }
  }

  @Test
  void whoSpeaksNeitherIsTurnedAwayAndHarmsNobody() throws Exception {
    try (ControlSocket socket = open(directory.resolve("swarmd.sock"))) {
      for (String greeting : List.of("GET / HTTP/1.1\r\n\r\n", "PUT / HTTP/1.1\r\n\r\n", "\0\0\0\0\0")) {
        try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket.path()))) {
          client.write(ByteBuffer.wrap(greeting.getBytes(StandardCharsets.US_ASCII)));
          ByteBuffer answer = ByteBuffer.allocate(1024);
          while (client.read(answer) >= 0) {
            assertThat(answer.hasRemaining()).isTrue();
          }
        }
      }
      call(socket.path());
      assertThat(callers).hasSize(1);
    }
  }

  /** Otherwise it would end the connection with all its calls. */
  @ParameterizedTest
  @ValueSource(strings = {"x", "\n", "ü", "\uD83D\uDE00"})
  void aRefusalThatIsLongerThanClientsTakeIsCut(String character) {
    try (ControlSocket socket = open(directory.resolve("swarmd.sock"))) {
      ManagedChannel channel = ControlSocket.channel(socket.path()).build();
      HealthCheckRequest request =
          HealthCheckRequest.newBuilder().setService("no " + character.repeat(100_000)).build();
      HealthGrpc.HealthBlockingStub stub = HealthGrpc.newBlockingStub(channel);
      assertThatThrownBy(() -> stub.withDeadlineAfter(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS).check(request))
          .hasMessageStartingWith("NOT_FOUND: no " + character.repeat(400)).hasMessageEndingWith(" ... (cut)");
      call(channel);
    }
  }

  @Test
  @Tag("identity-84")
  void aStaleFileIsReplaced() throws Exception {
    Path path = directory.resolve("swarmd.sock");
    try (ServerSocketChannel dead = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      dead.bind(UnixDomainSocketAddress.of(path));
    }
    assertThat(path).exists();
    try (ControlSocket socket = open(path)) {
      call(path);
      assertThat(callers).hasSize(1);
    }
  }

  @Test
  void aSocketInUseIsLeftAlone() {
    Path path = directory.resolve("swarmd.sock");
    try (ControlSocket first = open(path)) {
      assertThatThrownBy(() -> open(path)).hasMessage("control socket " + path + " is in use by another process");
      call(first.path());
      assertThat(callers).hasSize(1);
    }
  }

  @Test
  void aFileThatIsNoSocketIsNotDeleted() throws Exception {
    Path path = Files.writeString(directory.resolve("notes.txt"), "keep me");
    assertThatThrownBy(() -> open(path)).hasMessageContaining("is not a socket");
    assertThat(path).hasContent("keep me");
  }

  /** SwarmKit's client sends the socket's path as the server name (control sheet, 1.2). */
  @ParameterizedTest
  @ValueSource(strings = {"/var/run/swarmd.sock",
    "/var/lib/a-directory/with_names/longer/than/any/label/of/a/dns/name/may/be/swarm.sock"})
  @Tag("identity-85")
  @Tag("longer")
  void anyServerNameIsServed(String serverName) throws Exception {
    Path path = directory.resolve("s.sock");
    try (ControlSocket socket = open(path)) {
      Tools.need("openssl");
      Process client = new ProcessBuilder("openssl", "s_client", "-unix", socket.path().toString(),
          "-servername", serverName, "-alpn", "h2").redirectErrorStream(true).start();
      client.getOutputStream().close();
      assertThat(new String(client.getInputStream().readAllBytes())).contains("ALPN protocol: h2");
    }
  }

  @Test
  void aDirectoryInWhichEverybodyCanPutASocketIsRefused() throws Exception {
    Path open = Files.createDirectory(directory.resolve("open"));
    Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path path = open.resolve("swarmd.sock");
    assertThatThrownBy(() -> open(path)).hasMessageStartingWith("cannot listen on control socket " + path
        + ": the directory " + open + " can be written by everybody").hasMessageContaining("'chmod o-w " + open + "'");
    assertThat(path).doesNotExist();
  }

  @Test
  void aPathThatCannotBeASocketIsNamed() {
    Path path = directory.resolve("x".repeat(200));
    assertThatThrownBy(() -> open(path)).hasMessageContaining("cannot listen on control socket " + path);
  }

  @Test
  void whetherTheSocketCanBeMadeIsKnownBeforehandAndNothingIsLeftBehind() {
    Path tooLong = directory.resolve("x".repeat(200));
    assertThatThrownBy(() -> ControlSocket.prepare(tooLong))
        .hasMessage("cannot listen on control socket " + tooLong + ": Unix domain path too long");
    Path missing = Path.of("/proc/nowhere/swarmd.sock");
    assertThatThrownBy(() -> ControlSocket.prepare(missing))
        .hasMessage("cannot listen on control socket " + missing + ": no such file or directory: /proc/nowhere");

    ControlSocket.prepare(directory.resolve("s.sock"));
    assertThat(directory).isEmptyDirectory();
  }
}
