package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.CAGrpc;
import io.swarmd.api.Cluster;
import io.swarmd.api.GetUnlockKeyRequest;
import io.swarmd.api.GetUnlockKeyResponse;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RaftMemberStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.BackupEnd;
import io.swarmd.api.v1.BackupGrpc;
import io.swarmd.api.v1.BackupPart;
import io.swarmd.api.v1.TakeBackupRequest;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.release.Release;
import io.swarmd.model.release.UpgradeHeartbeat;
import io.swarmd.model.time.WireTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades {@link FakeServers} that run the global service "agent". */
@Timeout(60)
class ClusterUpgradeTest {

  /** In the order of their upgrade. */
  private static final List<String> NODES = List.of("m1", "m2", "m3");
  private static final String WORKER = "w1";
  private static final String OLD = Release.PREVIOUS + ".1";
  private static final String NEW = Release.CURRENT + ".1";

  @TempDir private Path directory;
  private final CommandLineFixture line = new CommandLineFixture(new Backups(), new NoAutolock());
  private final Instant start = line.now;
  private final Map<String, Instant> crashingSince = new HashMap<>();
  private final List<String> periods = new ArrayList<>();
  private FakeServers servers;
  private Path deb;
  private int backups;
  /** Empty while the swarm has no worker. */
  private Optional<NodeStatus.State> worker = Optional.empty();
  /** The agent crashes there once the node has this version. */
  private String brokenNode = "";
  private String brokenVersion = NEW;
  private Duration lifetime = Duration.ofSeconds(5);

  private final class Backups extends BackupGrpc.BackupImplBase {
    @Override
    public void takeBackup(TakeBackupRequest request, StreamObserver<BackupPart> observer) {
      backups++;
      observer.onNext(BackupPart.newBuilder()
          .setEnd(BackupEnd.newBuilder().setSha256(ByteString.copyFrom(Sha256.newDigest().digest()))).build());
      observer.onCompleted();
    }
  }

  private static final class NoAutolock extends CAGrpc.CAImplBase {
    @Override
    public void getUnlockKey(GetUnlockKeyRequest request, StreamObserver<GetUnlockKeyResponse> observer) {
      observer.onNext(GetUnlockKeyResponse.getDefaultInstance());
      observer.onCompleted();
    }
  }

  @BeforeEach
  void threeManagers() throws IOException {
    servers = new FakeServers(directory, Stream.concat(NODES.stream(), Stream.of(WORKER)).toList(), OLD);
    deb = servers.newPackage(NEW);
    Cluster.Builder cluster = Cluster.newBuilder().setId("cluster");
    cluster.getRootCaBuilder().getJoinTokensBuilder().setWorker("token");
    cluster.getSpecBuilder().getDispatcherBuilder().setHeartbeatPeriod(WireTime.span(Duration.ofSeconds(2)));
    line.control.clusters.add(cluster.build());
    line.control.onUpdateCluster = spec -> {
      line.control.clusters.set(0, cluster.setSpec(spec).build());
      periods.add(UpgradeHeartbeat.periodOf(spec).toSeconds() + " s after " + upgraded());
    };
    Service.Builder agent = Service.newBuilder().setId("agent-id");
    agent.getSpecBuilder().getAnnotationsBuilder().setName("agent");
    agent.getSpecBuilder().getGlobalBuilder();
    line.control.services.add(agent.build());
    line.control.onListNodes = this::report;
    line.control.onListTasks = this::report;
  }

  @AfterEach
  void close() {
    line.close();
  }

  private void report() {
    line.control.nodes.clear();
    line.control.tasks.clear();
    for (String name : NODES) {
      Node.Builder node = node(name, NodeStatus.State.READY);
      node.getSpecBuilder().setDesiredRole(NodeRole.MANAGER);
      node.getManagerStatusBuilder().setLeader(name.equals("m3")).setReachability(RaftMemberStatus.Reachability.REACHABLE);
      line.control.nodes.add(node.build());
    }
    worker.ifPresent(state -> line.control.nodes.add(node(WORKER, state).build()));
    List<Node> ready = line.control.nodes.stream().filter(node -> node.getStatus().getState() == NodeStatus.State.READY).toList();
    ready.forEach(node -> line.control.tasks.addAll(tasksOn(node.getId())));
    line.control.globalTasks = ready.size();
  }

  private Node.Builder node(String name, NodeStatus.State state) {
    String version = servers.version(name);
    Node.Builder node = Node.newBuilder().setId(name);
    node.getStatusBuilder().setState(state);
    node.getDescriptionBuilder().setHostname(name).setCanManage(true).setVersion(version)
        .setRelease(Integer.parseInt(version.split("\\.", -1)[1]));
    return node;
  }

  /** A crashed task is replaced at once, so the service never lacks one. */
  private List<Task> tasksOn(String node) {
    if (!node.equals(brokenNode) || !servers.version(node).equals(brokenVersion)) {
      return List.of(task(node, start.minus(Duration.ofDays(1)), TaskState.RUNNING));
    }
    List<Task> tasks = new ArrayList<>();
    Instant created = crashingSince.computeIfAbsent(node, _ -> line.now);
    for (; !created.plus(lifetime).isAfter(line.now); created = created.plus(lifetime)) {
      tasks.add(task(node, created, TaskState.FAILED));
    }
    tasks.add(task(node, created, TaskState.RUNNING));
    return tasks;
  }

  private Task task(String node, Instant created, TaskState state) {
    boolean runs = state == TaskState.RUNNING;
    Task.Builder task = Task.newBuilder().setId(node + created).setServiceId("agent-id").setNodeId(node)
        .setDesiredState(runs ? TaskState.RUNNING : TaskState.SHUTDOWN);
    task.getMetaBuilder().setCreatedAt(WireTime.timestamp(created));
    task.getStatusBuilder().setState(state).setTimestamp(WireTime.timestamp(runs ? created : created.plus(lifetime)));
    return task.build();
  }

  /** Each run is on another client machine. */
  private int upgrade(String... more) throws IOException {
    line.environment.putAll(servers.newClient());
    return line.run(Stream.concat(Stream.of("--context", "swarm", "cluster", "upgrade", "--yes", "--timeout", "30s", "--package",
        deb.toString(), "--backup", directory.resolve("pre.backup").toString()), Stream.of(more)).toArray(String[]::new));
  }

  private List<String> upgraded() {
    return NODES.stream().filter(name -> !servers.version(name).equals(OLD)).toList();
  }

  private void assertStopsAt(String node) throws IOException {
    assertThat(upgrade()).as(() -> line.out + line.err).isEqualTo(255);
    assertThat(line.err).contains("root@" + node + ": timed out: tasks of agent", "--ignore-service agent");
    assertThat(upgraded()).isEqualTo(NODES.subList(0, NODES.indexOf(node) + 1));
  }

  private void assertFinishes(String... more) throws IOException {
    assertThat(upgrade(more)).as(() -> line.out + line.err).isZero();
    assertThat(upgraded()).isEqualTo(NODES);
    assertThat(NODES).allSatisfy(name -> assertThat(servers.file(name, "unfinished-upgrade")).doesNotExist());
  }

  private void letADayPass() throws IOException {
    for (String name : NODES) {
      Files.setLastModifiedTime(servers.file(name, "unfinished-upgrade"), FileTime.from(Instant.now().minus(Duration.ofDays(1))));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"m1", "m3"})
  void aRepetitionWaitsForTheSameServiceAndKeepsTheBackup(String node) throws IOException {
    brokenNode = node;
    assertStopsAt(node);
    letADayPass();
    assertStopsAt(node);
    assertThat(line.out).contains("keep " + directory.resolve("pre.backup"));

    brokenNode = "";
    assertFinishes();
    assertThat(backups).isOne();
  }

  @Test
  void nodesGetTimeToRestartUntilTheCommandEnds() throws IOException {
    brokenNode = "m1";
    assertStopsAt("m1");
    brokenNode = "";
    assertFinishes();

    assertThat(periods).containsExactly(
        "60 s after []", "2 s after [m1]", "60 s after [m1]", "60 s after [m1, m2]", "2 s after [m1, m2, m3]");
    assertThat(line.control.clusters.getFirst().getSpec().getAnnotations().getLabelsMap()).isEmpty();
  }

  private void assertRefusedUnchanged(String advice) throws IOException {
    List<String> before = NODES.stream().map(servers::version).toList();
    assertThat(upgrade()).isEqualTo(255);
    assertThat(line.err).contains(advice).endsWith("Nothing was changed.\n").doesNotContain("inspecting");
    assertThat(NODES).map(servers::version).isEqualTo(before);
    assertThat(backups).isZero();
  }

  @Test
  void aSwarmOfTheFifthReleaseIsRefused() throws IOException {
    for (String name : NODES) {
      servers.install(name, "0.5.1");
    }
    assertRefusedUnchanged("cannot go from 0.5 to " + Release.CURRENT + ": upgrade to 0.7 first");
  }

  @Test
  void theOldestManagerDecidesAlsoForALaterPackage() throws IOException {
    servers.install("m1", NEW);
    servers.install("m3", NEW);
    Release next = new Release(Release.CURRENT.number() + 1);
    deb = servers.newPackage(next + ".1");
    assertRefusedUnchanged("manager m2: a rolling upgrade cannot go from " + Release.PREVIOUS + " to " + next + ": upgrade to "
        + Release.CURRENT + " first");

    servers.install("m2", NEW);
    assertFinishes();
    assertThat(NODES).map(servers::version).containsOnly(next + ".1");
  }

  @Test
  void aPackageWithAnUnknownKindOfVersionIsRefused() throws IOException {
    deb = servers.newPackage("1.0.0");
    assertThat(upgrade()).isEqualTo(255);
    assertThat(line.err).contains("use the swarmctl that came with it");
    assertThat(upgraded()).isEmpty();
  }

  private void assertSkipsTheWorker(String reason) throws IOException {
    String version = servers.version(WORKER);
    assertFinishes();
    assertThat(line.err).containsSubsequence("skipping w1 (" + version + "): ", reason);
    assertThat(line.out).contains("Skipped: w1").doesNotContain("All nodes");
    assertThat(servers.version(WORKER)).isEqualTo(version);
    Files.delete(directory.resolve("pre.backup"));
  }

  @ParameterizedTest
  @CsvSource({"DOWN, off, No route to host", "READY, off, No route to host", "DOWN, on, it is down"})
  void anAbsentWorkerIsLeftForALaterRun(NodeStatus.State state, String power, String reason) throws IOException {
    worker = Optional.of(state);
    Path away = Files.createFile(servers.file(WORKER, power));
    assertSkipsTheWorker(reason);
    assertThat(upgrade(WORKER)).as("it was asked for").isEqualTo(255);

    Files.delete(away);
    worker = Optional.of(NodeStatus.State.READY);
    assertFinishes();
    assertThat(servers.version(WORKER)).isEqualTo(NEW);
  }

  @Test
  void aWorkerThatIsTooOldFollowsStepByStep() throws IOException {
    worker = Optional.of(NodeStatus.State.READY);
    servers.install(WORKER, "0.5.1");
    assertSkipsTheWorker("upgrade to 0.7 first");

    deb = servers.newPackage("0.7.1");
    assertFinishes(WORKER);
    assertThat(servers.version(WORKER)).isEqualTo("0.7.1");
  }

  @Test
  void aRepetitionDoesNotWaitForTheTaskOfAWorkerThatIsOffNow() throws IOException {
    worker = Optional.of(NodeStatus.State.READY);
    brokenNode = "m1";
    assertStopsAt("m1");

    brokenNode = "";
    worker = Optional.of(NodeStatus.State.DOWN);
    Files.createFile(servers.file(WORKER, "off"));
    assertSkipsTheWorker("No route to host");
    assertThat(backups).isOne();
  }

  @Test
  void aWorkerThatTheUpgradeHasTakenDownIsNotSkipped() throws IOException {
    worker = Optional.of(NodeStatus.State.READY);
    brokenNode = WORKER;
    assertThat(upgrade()).isEqualTo(255);

    worker = Optional.of(NodeStatus.State.DOWN);
    assertThat(upgrade()).isEqualTo(255);
    assertThat(line.err).contains("root@w1: timed out: the node is not ready");
    assertThat(upgraded()).containsExactly("m1", "m2");
  }

  @Test
  void aServiceThatCrashesSlowlyDoesNotPassOnceItsLoopIsKnown() throws IOException {
    brokenNode = "m1";
    assertStopsAt("m1");
    lifetime = Duration.ofSeconds(50);
    line.now = crashingSince.get("m1").plus(lifetime.multipliedBy(3));
    assertStopsAt("m1");
  }

  @Test
  void theOperatorCanAcceptABrokenService() throws IOException {
    brokenNode = "m1";
    assertStopsAt("m1");
    assertThat(upgrade("--ignore-service", "agnet")).isEqualTo(255);
    assertThat(line.err).contains("--ignore-service", "agnet");
    assertFinishes("--ignore-service", "agent");
    assertThat(backups).isOne();
  }

  @Test
  void aServiceThatCrashedBeforeIsOnlyReported() throws IOException {
    brokenNode = "m2";
    brokenVersion = OLD;
    crashingSince.put("m2", start.minusSeconds(60));
    assertFinishes();
    assertThat(line.err).contains("service agent lacks tasks already");
  }

  @Test
  void aBackupIsKeptForAnHourIfNoNodeWasChanged() throws IOException {
    Files.createFile(servers.file("m1", "offline"));
    assertThat(List.of(upgrade(), upgrade())).containsOnly(255);
    assertThat(line.err).contains("no network");
    assertThat(backups).isOne();

    letADayPass();
    assertThat(upgrade()).isEqualTo(255);
    assertThat(line.err).contains("--backup", "keep it").doesNotContain("remove");
  }

  @Test
  void anotherVersionGetsItsOwnBackupAndStillWaits() throws IOException {
    brokenNode = "m1";
    assertStopsAt("m1");
    Files.move(directory.resolve("pre.backup"), directory.resolve("first.backup"));
    brokenVersion = Release.CURRENT + ".2";
    deb = servers.newPackage(brokenVersion);
    assertStopsAt("m1");
    assertThat(backups).isEqualTo(2);
  }

  @Test
  void anElectionAtTheStartOnlyDelaysTheCommand() throws IOException {
    line.control.onListNodes = () -> {
      if (line.now.isBefore(start.plusSeconds(3))) {
        throw Status.UNKNOWN.withDescription("The swarm does not have a leader.").asRuntimeException();
      }
      report();
    };

    assertFinishes();
  }
}
