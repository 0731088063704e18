package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.GlobalService;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskState;
import io.swarmd.identity.IdentityException;
import io.swarmd.swarmd.leave.CleanCommand;
import io.swarmd.swarmd.leave.LeaveCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Nodes that leave their swarm (identity sheet, 13.6 and 15.6). */
@Tag("longer")
class LeaveTest {

  @TempDir
  private Path base;
  private LocalSwarm swarm;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream warnings = new ByteArrayOutputStream();

  @BeforeEach
  void found() throws IOException {
    swarm = new LocalSwarm(base);
    swarm.start("m1");
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> nodes("m1").containsKey("m1"));
  }

  @AfterEach
  void stop() {
    swarm.close();
  }

  private void leave(String name, String... flags) {
    LeaveCommand command = new LeaveCommand();
    new CommandLine(command).parseArgs(Stream.concat(Stream.of("--state-dir", base.resolve(name).toString()),
        Stream.of(flags)).toArray(String[]::new));
    out.reset();
    warnings.reset();
    command.run(new PrintStream(out, true), new PrintStream(warnings, true));
  }

  private String said() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private String warned() {
    return warnings.toString(StandardCharsets.UTF_8);
  }

  /** The nodes that are ready. */
  private Map<String, Node> nodes(String through) {
    return swarm.control(through).listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
        .filter(node -> node.getStatus().getState() == NodeStatus.State.READY)
        .collect(Collectors.toMap(node -> node.getDescription().getHostname(), node -> node));
  }

  private JoinTokens tokens() {
    return swarm.cluster("m1").getRootCa().getJoinTokens();
  }

  private void joinManager(String name) throws IOException {
    swarm.join(name, "m1", tokens().getManager());
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> nodes("m1").get(name).hasManagerStatus());
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> nodes(name).containsKey(name));
  }

  private void awaitNodes(String through, String... names) {
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().untilAsserted(() -> assertThat(
        swarm.control(through).listNodes(ListNodesRequest.getDefaultInstance()).getNodesList())
        .extracting(node -> node.getDescription().getHostname()).containsExactlyInAnyOrder(names));
  }

  private void awaitEmpty(String name) {
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(base.resolve(name)).isEmptyDirectory());
  }

  @Test
  void aWorkerThatLeavesIsRemovedAndItsTasksGoElsewhere() throws IOException {
    swarm.join("w1", "m1", tokens().getWorker());
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> nodes("m1").containsKey("w1"));
    swarm.control("m1").createService(CreateServiceRequest.newBuilder().setSpec(ServiceSpec.newBuilder()
        .setAnnotations(Annotations.newBuilder().setName("everywhere")).setGlobal(GlobalService.getDefaultInstance())
        .setTask(TaskSpec.newBuilder().setContainer(ContainerSpec.newBuilder().setImage("host")))).build());
    await().atMost(WAIT_TIMEOUT).until(() -> running() == 2);
    leave("w1");
    assertThat(said()).endsWith("Node left the swarm.\n");
    assertThat(warned()).isEmpty();
    awaitNodes("m1", "m1");
    awaitEmpty("w1");
    await().atMost(WAIT_TIMEOUT).until(() -> running() == 1);
    swarm.join("w1", "m1", tokens().getWorker());
    awaitNodes("m1", "m1", "w1");
    await().atMost(WAIT_TIMEOUT).until(() -> running() == 2);
  }

  @Test
  void aLeaveMovesTasksFirstAndWarnsOfThoseThatStay() throws IOException {
    swarm.join("w1", "m1", tokens().getWorker());
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> nodes("m1").containsKey("w1"));
    String manager = nodes("m1").get("m1").getId();
    createTwoReplicas("web", "node.hostname!=none");
    createTwoReplicas("bound", "node.hostname==w1");
    await().atMost(WAIT_TIMEOUT).until(() -> running() == 4);

    leave("w1", "--wait");

    assertThat(warned()).isEqualTo("Warning: Downtime: bound is down until another node can run it.\n");
    assertThat(said()).containsSubsequence("Replaces 1 task on other nodes", "bound.1 stays on w1", "stopping the tasks");
    assertThat(swarm.control("m1").listTasks(ListTasksRequest.getDefaultInstance()).getTasksList())
        .filteredOn(Task::hasMove).extracting(Task::getNodeId).containsExactly(manager);
  }

  private void createTwoReplicas(String name, String constraint) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName(name));
    spec.getReplicatedBuilder().setReplicas(2);
    spec.getTaskBuilder().setContainer(ContainerSpec.newBuilder().setImage("host")).getPlacementBuilder()
        .addConstraints(constraint);
    swarm.control("m1").createService(CreateServiceRequest.newBuilder().setSpec(spec).build());
  }

  @Test
  void cleanSaysHowToStopARunningDaemon() {
    CleanCommand command = new CleanCommand();
    new CommandLine(command).parseArgs("--state-dir", base.resolve("m1").toString());
    assertThatThrownBy(() -> command.run(new PrintStream(out, true))).hasMessageContaining("systemctl stop swarmd");
  }

  private long running() {
    return swarm.control("m1").listTasks(ListTasksRequest.getDefaultInstance()).getTasksList().stream()
        .filter(task -> task.getStatus().getState() == TaskState.RUNNING).count();
  }

  @Test
  void managersLeaveByForceAndAreNotCountedAnyMore() throws IOException {
    joinManager("m2");
    joinManager("m3");
    assertThatThrownBy(() -> leave("m1")).isInstanceOf(IdentityException.class)
        .hasMessageStartingWith("You are attempting to leave the swarm on a node that is participating as a manager. ");
    leave("m1", "--force");
    assertThat(said()).startsWith("leaving the managers\n").endsWith("Node left the swarm.\n");
    assertThat(warned()).isEmpty();
    awaitEmpty("m1");
    awaitNodes("m2", "m2", "m3");
    assertThatThrownBy(() -> leave("m2")).hasMessageContaining("Removing this node leaves 1 managers out of 2.");
    leave("m2", "--force");
    awaitNodes("m3", "m3");
    assertThat(nodes("m3").get("m3").getManagerStatus().getLeader()).isTrue();
    assertThatThrownBy(() -> leave("m3"))
        .hasMessageContaining("Removing the last manager erases all current state of the swarm.");
    leave("m3", "--force");
    assertThat(said()).startsWith("this is the last manager");
    awaitEmpty("m3");
  }

  @Test
  void aManagerWithoutAMajorityLeavesAndSaysThatItIsStillCounted() throws IOException {
    joinManager("m2");
    String id = nodes("m1").get("m2").getId();
    swarm.stop("m1");
    assertThatThrownBy(() -> leave("m2")).isInstanceOf(IdentityException.class)
        .hasMessageContaining("participating as a manager");
    leave("m2", "--force");
    assertThat(warned()).containsSubsequence("Warning: the managers cannot tell which data", "Warning: tasks stop before",
        "Warning: the other managers have not removed this one", "swarmctl node demote " + id).hasLineCount(3);
    awaitEmpty("m2");
  }

  @Test
  void whereNoDaemonRunsTheStateIsErasedByForceOnly() throws IOException {
    Path nothing = Files.createDirectory(base.resolve("none"));
    assertThatThrownBy(() -> leave("none")).hasMessage("This node is not part of a swarm");
    assertThatThrownBy(() -> leave("none", "--force")).hasMessage("This node is not part of a swarm");
    assertThat(nothing).isEmptyDirectory();
    lock();
    swarm.stop("m1");
    assertThatThrownBy(() -> leave("m1")).hasMessage(
        "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this message.");
    assertThat(base.resolve("m1").resolve("raft")).exists();
    leave("m1", "--force");
    assertThat(said()).isEqualTo("Node left the swarm.\n");
    assertThat(warned()).startsWith("Warning: the managers were not informed");
    assertThat(base.resolve("m1")).isEmptyDirectory();
  }

  private void lock() {
    swarm.updateCluster("m1", request -> request.getSpecBuilder().getEncryptionConfigBuilder().setAutoLockManagers(true));
    Path key = base.resolve("m1").resolve("certificates").resolve("swarm-node.key");
    await().atMost(WAIT_TIMEOUT).until(() -> Files.readString(key).contains("ENCRYPTED PRIVATE KEY"));
  }
}
