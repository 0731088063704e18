package io.swarmd.swarmctl;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.ConnectionOpened;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.NetworkProbeResult;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.ProbeAnswer;
import io.swarmd.api.v1.ProbeTarget;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The requests of {@code swarmctl network check}, and how it shows the nodes' responses. */
@Timeout(TEST_SECONDS)
class NetworkCheckTest {

  private final FakeNodes played = new FakeNodes();
  private final CommandLineFixture line = new CommandLineFixture(played);

  /** Nodes whose tasks answer small and large packets, unless the test says otherwise. */
  private static final class FakeNodes extends TaskConnectionsGrpc.TaskConnectionsImplBase {

    private final Map<String, OpenConnection> asked = new ConcurrentHashMap<>();
    /** Responses by target task. */
    private final Map<String, ProbeAnswer> probeResponses = new TreeMap<>();
    /** Rejections by sending task. */
    private final Map<String, Status> rejections = new TreeMap<>();

    @Override
    public StreamObserver<ToTask> connect(StreamObserver<FromTask> node) {
      return new StreamObserver<>() {
        @Override
        public void onNext(ToTask said) {
          asked.put(said.getOpen().getTaskId(), said.getOpen());
          Status refusal = rejections.get(said.getOpen().getTaskId());
          if (refusal != null) {
            node.onError(refusal.asRuntimeException());
            return;
          }
          NetworkProbeResult.Builder result = NetworkProbeResult.newBuilder().setMtu(1450);
          for (ProbeTarget target : said.getOpen().getProbe().getTargetsList()) {
            result.addAnswers(probeResponses.getOrDefault(target.getTaskId(), ProbeAnswer.newBuilder().setSmallAnswered(true)
                .setLargeAnswered(true).setMicroseconds(340).build()).toBuilder().setTaskId(target.getTaskId()));
          }
          node.onNext(FromTask.newBuilder().setOpened(ConnectionOpened.getDefaultInstance()).build());
          node.onNext(FromTask.newBuilder().setOutput(result.build().toByteString()).build());
          node.onCompleted();
        }

        @Override
        public void onError(Throwable left) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  @BeforeEach
  void addNetwork() {
    Network.Builder network = Network.newBuilder().setId("back-id");
    network.getSpecBuilder().getAnnotationsBuilder().setName("back");
    line.control.networks.add(network.build());
  }

  @AfterEach
  void close() {
    line.close();
  }

  private Node.Builder node(String name) {
    Node.Builder node = Node.newBuilder().setId(name + "-id");
    node.getStatusBuilder().setState(NodeStatus.State.READY);
    node.getDescriptionBuilder().setHostname(name).getEngineBuilder().putLabels("executor", "process");
    return node;
  }

  /** Adds a node with running tasks in the network, called like the node and a number. */
  private void nodeWithTasks(String name, int tasks) {
    line.control.nodes.add(node(name).build());
    IntStream.range(0, tasks).forEach(number -> addTask(name, number, TaskState.RUNNING));
  }

  private void addTask(String node, int number, TaskState state) {
    Task.Builder task = Task.newBuilder().setId(node + number).setNodeId(node + "-id").setDesiredState(TaskState.RUNNING);
    task.getStatusBuilder().setState(state);
    task.addNetworksBuilder().addAddresses("fd00::" + number + "/64").addAddresses("10.0.1." + (10 + number) + "/24")
        .getNetworkBuilder().setId("back-id");
    line.control.tasks.add(task.build());
  }

  @Test
  void eachNodeTestsPathsToAllOthers() {
    nodeWithTasks("m1", 2);
    nodeWithTasks("w1", 1);
    nodeWithTasks("w2", 0);
    addTask("w2", 0, TaskState.PREPARING);

    assertThat(line.shows("network", "check", "back")).isEqualTo("""
        From  To  Time    Result
        ----  --  ----    ------
        m1    m1  0.3 ms  ok
        m1    w1  0.3 ms  ok
        w1    m1  0.3 ms  ok

        ===> Not tested
        from w2: no task in the network runs there
        """);

    assertThat(played.asked).containsOnlyKeys("m10", "w10");
    OpenConnection asked = played.asked.get("m10");
    assertThat(asked.getPurpose()).isEqualTo("network check back");
    assertThat(asked.getCaller()).isNotEmpty();
    assertThat(asked.getProbe().getNetworkId()).isEqualTo("back-id");
    assertThat(asked.getProbe().getTargetsList()).containsExactly(
        ProbeTarget.newBuilder().setTaskId("m11").setNodeId("m1-id").setAddress("10.0.1.11").build(),
        ProbeTarget.newBuilder().setTaskId("w10").setNodeId("w1-id").setAddress("10.0.1.10").build());
  }

  @Test
  void faultyPathReportsCauseAndExitsWithOne() {
    List.of("m1", "w1", "w2").forEach(name -> nodeWithTasks(name, 1));
    played.probeResponses.put("w20", ProbeAnswer.newBuilder().setSmallAnswered(true).setMicroseconds(1200).build());

    assertThat(line.run("network", "check", "back")).isEqualTo(1);
    assertThat(line.out).isEqualTo("""
        From  To  Time    Result
        ----  --  ----    ------
        m1    w1  0.3 ms  ok
        m1    w2  1.2 ms  only small packets pass
        w1    m1  0.3 ms  ok
        w1    w2  1.2 ms  only small packets pass
        w2    m1  0.3 ms  ok
        w2    w1  0.3 ms  ok

        ===> Likely causes
        only small packets pass from m1 to w2, from w1 to w2: let packets of 1500 bytes pass between the machines, or recreate \
        the network with "--opt com.docker.network.driver.mtu=1400", as the MTU of an existing network cannot be changed
        """);
    assertThat(line.err).isEmpty();
  }

  @Test
  void scriptsGetJsonAndTemplates() {
    List.of("m1", "w1").forEach(name -> nodeWithTasks(name, 1));
    played.probeResponses.put("w10", ProbeAnswer.getDefaultInstance());

    assertThat(line.run("network", "check", "back", "--format", "json")).isEqualTo(1);
    assertThat(line.out).contains("\"networkName\": \"back\"", "\"state\": \"CARRIES\"", "\"state\": \"NO_ANSWER\"",
        "\"kind\": \"FIREWALL\"");
    assertThat(line.run("network", "check", "back", "--format", "{{range .ways}}{{.fromNode}}>{{.toNode}} {{.state}} {{end}}"))
        .isEqualTo(1);
    assertThat(line.out).isEqualTo("m1>w1 NO_ANSWER w1>m1 CARRIES \n");
  }

  @Test
  void nodesThatCannotTestAreNamedWithTheReason() {
    List.of("m1", "w1", "w2").forEach(name -> nodeWithTasks(name, 1));
    Node.Builder engine = node("e1");
    engine.getDescriptionBuilder().clearEngine();
    line.control.nodes.add(engine.build());
    addTask("e1", 0, TaskState.RUNNING);
    played.rejections.put("w10", Status.FAILED_PRECONDITION.withDescription(
        "this node does not support this kind of connection: upgrade its swarmd"));

    assertThat(line.shows("network", "check", "back")).contains("m1    e1  0.3 ms  ok\n", "m1    w1  0.3 ms  ok\n").endsWith("""

        ===> Not tested
        from e1: a Docker Engine answers test packets, but sends none
        from w1: this node does not support this kind of connection: upgrade its swarmd
        """);
  }

  @Test
  void largeNetworkShowsOnlyFaultyPaths() {
    IntStream.range(10, 30).forEach(number -> nodeWithTasks("n" + number, 1));
    played.probeResponses.put("n290", ProbeAnswer.getDefaultInstance());

    assertThat(line.run("network", "check", "back")).isEqualTo(1);
    assertThat(line.out.lines().filter(row -> row.contains("no answer") && row.contains("n29"))).hasSize(20);
    assertThat(line.out).contains("\n361 paths are working: --format json shows them all\n").doesNotContain("  ok\n");
  }

  @Test
  void nothingTestedIsAnError() {
    nodeWithTasks("m1", 1);
    line.fails("nothing was tested in network back: from m1: there is no other task to send packets to", "network", "check",
        "back");
    line.fails("network nowhere not found", "network", "check", "nowhere");
    line.fails("network ID missing", "network", "check");

    nodeWithTasks("w1", 1);
    try (CommandLineFixture stock = new CommandLineFixture()) {
      stock.control.networks.addAll(line.control.networks);
      stock.control.nodes.addAll(line.control.nodes);
      stock.control.tasks.addAll(line.control.tasks);
      stock.fails("nothing was tested in network back: from m1, w1: " + CommandLineFixture.UNSUPPORTED,
          "network", "check", "back");
    }
  }
}
