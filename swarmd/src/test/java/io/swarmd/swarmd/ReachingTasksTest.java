package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.FindTaskRequest;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.NetworkProbe;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TerminalSize;
import io.swarmd.api.v1.ToTask;
import io.swarmd.api.v1.User;
import io.swarmd.proto.CallingUser;
import io.swarmd.testtools.Ports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands and ports in tasks of other nodes, through managers that do not lead: real sockets and processes. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("longer")
class ReachingTasksTest {

  private static final String MARK = "ready?";
  private static final User ALICE = User.newBuilder().setName("alice").setWay(User.Way.CERTIFICATE).build();

  @TempDir
  private static Path base;
  private static LocalSwarm swarm;

  @BeforeAll
  static void createSwarm() throws IOException {
    swarm = new LocalSwarm(base);
    swarm.start("m1", "--executor", "process");
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> !swarm.cluster("m1").getId().isEmpty());
    for (String name : List.of("m2", "m3")) {
      swarm.start(name, "--executor", "process", "--join-addr", swarm.address("m1"), "--join-token",
          swarm.cluster("m1").getRootCa().getJoinTokens().getManager());
    }
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> nodes().stream()
        .filter(node -> node.getStatus().getState() == NodeStatus.State.READY).count() == 3);
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getGlobalBuilder();
    spec.getTaskBuilder().getContainerBuilder().setImage("host").setDir("/tmp").addEnv("COLOUR=blue")
        .addAllCommand(List.of("sleep", "1000"));
    swarm.control("m1").createService(CreateServiceRequest.newBuilder().setSpec(spec).build());
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> tasks().stream()
        .filter(task -> task.getStatus().getState() == TaskState.RUNNING).count() == 3);
    // The leader has answered so far. Followers find tasks in their own state, which may lag.
    swarm.awaitApplied();
  }

  /** Processes survive their nodes: each node leaves a script that ends them. Their last records appear slightly later. */
  @AfterAll
  static void stop() throws IOException, InterruptedException {
    swarm.close();
    for (Path script : files("end-tasks.sh")) {
      new ProcessBuilder("sh", script.toString()).start().waitFor();
    }
    await().atMost(WAIT_TIMEOUT).until(() -> files("pid").size() == files("exit").size());
  }

  private static List<Path> files(String name) throws IOException {
    try (Stream<Path> files = Files.walk(base)) {
      return files.filter(file -> file.endsWith(name)).toList();
    }
  }

  private static List<Node> nodes() {
    return swarm.control("m2").listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
  }

  private static List<Task> tasks() {
    return swarm.control("m2").listTasks(ListTasksRequest.getDefaultInstance()).getTasksList();
  }

  private static TaskConnectionsGrpc.TaskConnectionsBlockingV2Stub at(String manager) {
    return TaskConnectionsGrpc.newBlockingV2Stub(swarm.channel(manager));
  }

  /** The task of a node, looked up at another manager. */
  private static String taskOn(String node) {
    try {
      return at("m2").findTask(FindTaskRequest.newBuilder().setReference("web." + node).setByPlace(true).build()).getTaskId();
    } catch (StatusException refused) {
      throw new IllegalStateException(refused);
    }
  }

  /** One connection and the data received on it. */
  private static final class Session {

    private final BlockingClientCall<ToTask, FromTask> call;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private int exitCode = -1;

    Session(String manager, String taskId, OpenConnection.Builder wanted) throws Exception {
      call = at(manager).connect();
      call.write(ToTask.newBuilder().setOpen(wanted.setTaskId(taskId)).build());
      assertThat(call.read().hasOpened()).isTrue();
    }

    static Session command(String manager, String taskId, TaskCommand.Builder command, String... words) throws Exception {
      return new Session(manager, taskId, OpenConnection.newBuilder().setCommand(command.addAllWords(List.of(words))));
    }

    void say(byte[] bytes) throws Exception {
      for (int from = 0; from < bytes.length; from += 32 << 10) {
        call.write(ToTask.newBuilder().setData(
            ByteString.copyFrom(bytes, from, Math.min(32 << 10, bytes.length - from))).build());
      }
    }

    void say(String text) throws Exception {
      say(text.getBytes(StandardCharsets.UTF_8));
    }

    void end() throws Exception {
      call.write(ToTask.newBuilder().setEnd(true).build());
    }

    boolean hear() throws Exception {
      FromTask said = call.read();
      if (said != null) {
        said.getOutput().writeTo(output);
        said.getErrorOutput().writeTo(errors);
        exitCode = said.hasExitCode() ? said.getExitCode() : exitCode;
      }
      return said != null;
    }

    Session hearAll() throws Exception {
      boolean more = true;
      while (more) {
        more = hear();
      }
      return this;
    }

    void hearUntil(String text) throws Exception {
      while (!output().contains(text)) {
        assertThat(hear()).as(output()).isTrue();
      }
    }

    String output() {
      return output.toString(StandardCharsets.UTF_8);
    }
  }

  @Test
  @Order(1)
  void commandInheritsTaskEnvironmentAndReturnsExitCode() throws Exception {
    Session talk = Session.command("m2", taskOn("m3"), TaskCommand.newBuilder().addEnvironment("SIZE=large"),
        "sh", "-c", "echo $COLOUR $SIZE $(pwd); read line || echo nothing >&2; exit 3").hearAll();
    assertThat(talk.output()).isEqualTo("blue large /tmp\n");
    assertThat(talk.errors.toString(StandardCharsets.UTF_8)).isEqualTo("nothing\n");
    assertThat(talk.exitCode).isEqualTo(3);
    assertThat(Session.command("m2", taskOn("m3"), TaskCommand.newBuilder(), "no-such-program").hearAll().exitCode)
        .isEqualTo(127);
    assertThat(Session.command("m2", taskOn("m3"), TaskCommand.newBuilder().setDirectory("/nowhere"), "true").hearAll().exitCode)
        .isEqualTo(126);
  }

  @Test
  @Order(2)
  void largeDataPassesBothWaysUnchanged() throws Exception {
    byte[] much = new byte[20 << 20];
    new Random(1).nextBytes(much);
    Session talk = Session.command("m2", taskOn("m3"), TaskCommand.newBuilder().setInput(true), "cat");
    CompletableFuture<Void> said = CompletableFuture.runAsync(() -> {
      try {
        talk.say(much);
        talk.end();
      } catch (Exception failure) {
        throw new IllegalStateException(failure);
      }
    });
    talk.hearAll();
    said.join();
    assertThat(Arrays.equals(talk.output.toByteArray(), much)).isTrue();
    assertThat(talk.exitCode).isZero();
  }

  @Test
  @Order(3)
  void aTerminalHasASizeAndItsKeysAreSignals() throws Exception {
    Session talk = Session.command("m2", taskOn("m3"), TaskCommand.newBuilder().setInput(true).setTerminal(true)
        .setSize(TerminalSize.newBuilder().setRows(33).setColumns(99)),
        "sh", "-c", "tty; stty size; trap 'stty size; exit 7' INT; echo " + MARK + "; while :; do sleep 0.1; done");
    talk.hearUntil(MARK);
    assertThat(talk.output()).startsWith("/dev/pts/").contains("33 99\r\n");
    talk.call.write(ToTask.newBuilder().setSize(TerminalSize.newBuilder().setRows(20).setColumns(50)).build());
    talk.say("\u0003");
    talk.hearAll();
    assertThat(talk.output()).contains("20 50\r\n");
    assertThat(talk.exitCode).isEqualTo(7);
  }

  @Test
  @Order(4)
  void aCommandThatReadsNothingEndsWithItsConnection() throws Exception {
    String known = "sleep 1000.00417";
    Session talk = Session.command("m2", taskOn("m3"), TaskCommand.newBuilder().setInput(true),
        "sh", "-c", "echo " + MARK + "; exec " + known);
    talk.hearUntil(MARK);
    CompletableFuture.runAsync(() -> {
      try {
        talk.say(new byte[8 << 20]);
      } catch (Exception expected) {
        // The call is ended below.
      }
    });
    // While the shell execs the command, the process has no command line.
    await().atMost(WAIT_TIMEOUT).until(() -> isRunning(known));
    talk.call.cancel("test", null);
    await().atMost(WAIT_TIMEOUT).until(() -> !isRunning(known));
  }

  private static boolean isRunning(String command) {
    return ProcessHandle.allProcesses().flatMap(process -> process.info().commandLine().stream())
        .anyMatch(line -> line.endsWith(command));
  }

  @Test
  @Order(5)
  void aPortOfTheTaskIsReached() throws Exception {
    try (ServerSocket server = new ServerSocket(Ports.free(), 1, InetAddress.getLoopbackAddress())) {
      Session talk = new Session("m2", taskOn("m3"), OpenConnection.newBuilder().setPort(server.getLocalPort()));
      try (Socket accepted = server.accept()) {
        talk.say("question");
        talk.end();
        assertThat(new String(accepted.getInputStream().readAllBytes(), StandardCharsets.UTF_8)).isEqualTo("question");
        accepted.getOutputStream().write("answer".getBytes(StandardCharsets.UTF_8));
      }
      assertThat(talk.hearAll().output()).isEqualTo("answer");
      server.close();
      assertThatThrownBy(() -> new Session("m2", taskOn("m3"), OpenConnection.newBuilder().setPort(server.getLocalPort())))
          .hasMessageContaining("port " + server.getLocalPort() + " of the task accepts no connection");
    }
  }

  @Test
  @Order(6)
  void unreachableTargetsReportReason() {
    assertThatThrownBy(() -> new Session("m2", "nobody", OpenConnection.newBuilder().setPort(80)))
        .hasMessage("NOT_FOUND: task nobody not found");
    assertThatThrownBy(() -> at("m2").findTask(FindTaskRequest.newBuilder().setReference("web").setByPlace(true).build()))
        .hasMessageContaining("web matches 3 tasks: name one, such as web.");
    assertThatThrownBy(() -> new Session("m2", taskOn("m3"), OpenConnection.newBuilder()))
        .hasMessageContaining("what to connect to");
    OpenConnection.Builder test = OpenConnection.newBuilder().setProbe(NetworkProbe.getDefaultInstance());
    assertThatThrownBy(() -> new Session("m2", taskOn("m3"), test)).hasMessageContaining(
        "the task is in no network of this node's swarmd");
  }

  /** A member of a team calls both followers, of which one may have become the leader. */
  private static ControlGrpc.ControlBlockingStub asAlice(String manager) {
    return swarm.control(manager).withInterceptors(CallingUser.sending(() -> ALICE));
  }

  private static String writeOfOtherTeam(String manager) {
    SecretSpec.Builder secret = SecretSpec.newBuilder().setData(ByteString.copyFromUtf8("x"));
    secret.getAnnotationsBuilder().setName("pay_pw");
    try {
      return "created " + asAlice(manager).createSecret(CreateSecretRequest.newBuilder().setSpec(secret).build());
    } catch (StatusRuntimeException refused) {
      return refused.getMessage();
    }
  }

  private static void aMemberHasItsRightsOnly() {
    for (String manager : List.of("m2", "m3")) {
      assertThat(await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(
          () -> asAlice(manager).listTasks(ListTasksRequest.getDefaultInstance()), Objects::nonNull).getTasksList()).isEmpty();
      assertThat(writeOfOtherTeam(manager)).startsWith("PERMISSION_DENIED: user alice may not create secret pay_pw");
      assertThatThrownBy(() -> at(manager).withInterceptors(CallingUser.sending(() -> ALICE))
          .findTask(FindTaskRequest.newBuilder().setReference(taskOn("m3")).build())).hasMessageStartingWith("NOT_FOUND");
    }
  }

  @Test
  @Order(7)
  @Tag("teams-32")
  void aConnectionAndTheLimitsOfUsersOutliveTheLeader() throws Exception {
    AccessGrpc.newBlockingStub(swarm.channel("m2"))
        .applyPolicy(ApplyPolicyRequest.newBuilder().setPolicy(AccessPolicy.newBuilder()
        .addAdmins("erin").addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("alice"))).build());
    // Followers answer FindTask from their own state.
    swarm.awaitApplied();
    aMemberHasItsRightsOnly();
    Session talk = Session.command("m2", taskOn("m3"), TaskCommand.newBuilder().setInput(true), "cat");
    talk.say("before\n");
    talk.hearUntil("before");
    swarm.stop("m1");
    // The first of these writes overlap with the election.
    await().pollDelay(Duration.ZERO).atMost(WAIT_TIMEOUT).until(() -> writeOfOtherTeam("m2"),
        outcome -> outcome.startsWith("PERMISSION_DENIED"));
    assertThat(swarm.control("m2").listSecrets(ListSecretsRequest.getDefaultInstance()).getSecretsList()).isEmpty();
    aMemberHasItsRightsOnly();
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> nodes().stream().anyMatch(node ->
        node.getManagerStatus().getLeader() && !node.getDescription().getHostname().equals("m1")));
    talk.say("after\n");
    talk.hearUntil("after");
    talk.end();
    assertThat(talk.hearAll().exitCode).isZero();
    assertThat(Session.command("m2", taskOn("m3"), TaskCommand.newBuilder(), "true").hearAll().exitCode)
        .as("the new leader asks nodes, too").isZero();
  }
}
