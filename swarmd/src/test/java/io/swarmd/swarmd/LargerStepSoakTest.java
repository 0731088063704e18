package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RaftMemberStatus.Reachability;
import io.swarmd.api.TaskState;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.release.Release;
import io.swarmd.swarmd.migration.OldSwarm;
import io.swarmd.swarmd.release.LargerStepException;
import io.swarmd.testtools.program.ReleasedBuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Daemons of released programs meet this one, on loopback. */
@Tag("soak")
class LargerStepSoakTest {

  private static final Release TOO_OLD = new Release(5);
  private static final List<String> FLAGS = List.of("--data-path-addr", "none", "--election-tick", "50");

  @TempDir
  private Path base;
  private Daemon m1;
  private Daemon m2;
  private Daemon m3;
  private Daemon w1;
  private Daemon joiner;

  @BeforeEach
  void createDaemons() throws IOException {
    m1 = new Daemon(base, "m1");
    m2 = new Daemon(base, "m2");
    m3 = new Daemon(base, "m3");
    w1 = new Daemon(base, "w1");
    joiner = new Daemon(base, "joiner");
  }

  @AfterEach
  void killDaemons() throws InterruptedException {
    for (Daemon daemon : List.of(m1, m2, m3, w1, joiner)) {
      daemon.close();
    }
  }

  @Test
  void aSwarmOf05RefusesSingleNodesAndUpgradesWhenAllAreStopped() throws Exception {
    start(m1, TOO_OLD);
    JoinTokens tokens = joinManagers(TOO_OLD);
    start(w1, TOO_OLD, "--join-addr", m1.address(), "--join-token", tokens.getWorker());
    awaitNodes(TOO_OLD, 4);
    createData();
    List<String> nodes = nodes(m1).stream().map(Node::getId).toList();
    List<Message> data = data();
    String dockerApi = "--listen-engine-api=unix://" + base.resolve("docker.sock");

    stop(m3, w1);
    assertRefused(m3);
    assertRefused(w1, dockerApi);
    assertRefused(joiner, "--join-addr", m1.address(), "--join-token", tokens.getManager());
    assertRefused(joiner, dockerApi, "--join-addr", m2.address(), "--join-token", tokens.getWorker());
    assertDockerJoinIsRefused(dockerApi, tokens.getWorker());
    assertThat(nodes(m1)).hasSize(4).allMatch(node -> runs(node, TOO_OLD));

    stop(m1, m2);
    for (Daemon daemon : List.of(m1, m2, m3, w1)) {
      start(daemon, Release.CURRENT);
    }
    awaitNodes(Release.CURRENT, 4);
    assertThat(nodes(m1)).map(Node::getId).containsExactlyInAnyOrderElementsOf(nodes);
    assertThat(data()).containsExactlyInAnyOrderElementsOf(data);
    awaitTasks();
  }

  /** A follower exits at an entry that it cannot apply. */
  @Test
  void aFollowerOfThePreviousReleaseAppliesTheMigrations() throws Exception {
    OldSwarm old = new OldSwarm(Instant.now());
    old.importInto(m1.state(), m1.address());
    start(m1, Release.PREVIOUS);
    joinManagers(Release.PREVIOUS);
    awaitNodes(Release.PREVIOUS, 3);
    for (Daemon upgraded : List.of(m2, m3)) {
      stop(upgraded);
      start(upgraded, Release.CURRENT);
      await().until(() -> nodes(m1).stream()
          .anyMatch(node -> node.getDescription().getHostname().equals(upgraded.name()) && runs(node, Release.CURRENT)));
    }

    stop(m1);
    await().untilAsserted(() -> old.assertMigrated(m2.control()));
    start(m1, Release.PREVIOUS);

    long migrated = m2.version();
    await().until(() -> m1.version() >= migrated);
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofMinutes(2)).ignoreExceptions();
  }

  private void start(Daemon daemon, Release release, String... more) throws IOException, InterruptedException {
    String[] flags = Stream.concat(FLAGS.stream(), Stream.of(more)).toArray(String[]::new);
    if (release.equals(Release.CURRENT)) {
      daemon.start(flags);
      return;
    }
    List<String> program = ReleasedBuild.program(release.commit(), "swarmd").command();
    daemon.start(all -> new ProcessBuilder(Stream.concat(program.stream(), all.stream()).toList()).redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log(daemon).toFile())).start(), flags);
  }

  private Path log(Daemon daemon) {
    return base.resolve(daemon.name() + ".log");
  }

  private static void stop(Daemon... daemons) throws InterruptedException {
    Stream.of(daemons).forEach(Daemon::stop);
    for (Daemon daemon : daemons) {
      daemon.awaitEnd();
    }
  }

  private JoinTokens joinManagers(Release release) throws IOException, InterruptedException {
    awaitNodes(release, 1);
    JoinTokens tokens =
        m1.control().listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0).getRootCa().getJoinTokens();
    for (Daemon manager : List.of(m2, m3)) {
      start(manager, release, "--join-addr", m1.address(), "--join-token", tokens.getManager());
    }
    return tokens;
  }

  private static List<Node> nodes(Daemon manager) {
    return manager.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
  }

  private static boolean runs(Node node, Release release) {
    return Release.of(node.getDescription()).equals(Optional.of(release));
  }

  /** The first three are managers. */
  private void awaitNodes(Release release, int count) {
    await().untilAsserted(() -> {
      List<Node> nodes = nodes(m1);
      assertThat(nodes).filteredOn(node -> runs(node, release) && node.getStatus().getState() == NodeStatus.State.READY)
          .hasSize(count);
      assertThat(nodes).filteredOn(node -> node.getManagerStatus().getReachability() == Reachability.REACHABLE)
          .hasSize(Math.min(count, 3));
    });
  }

  private void createData() {
    Annotations name = Annotations.newBuilder().setName("kept").build();
    CreateSecretRequest.Builder secret = CreateSecretRequest.newBuilder();
    secret.getSpecBuilder().setAnnotations(name).setData(ByteString.copyFromUtf8("a password"));
    m1.control().createSecret(secret.build());
    CreateConfigRequest.Builder config = CreateConfigRequest.newBuilder();
    config.getSpecBuilder().setAnnotations(name).setData(ByteString.copyFromUtf8("a setting"));
    m1.control().createConfig(config.build());
    CreateServiceRequest.Builder service = CreateServiceRequest.newBuilder();
    service.getSpecBuilder().setAnnotations(name).getGlobalBuilder();
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("app");
    m1.control().createService(service.build());
    awaitTasks();
  }

  private void awaitTasks() {
    await().untilAsserted(() -> assertThat(m1.control().listTasks(ListTasksRequest.getDefaultInstance()).getTasksList())
        .filteredOn(task -> task.getDesiredState() == TaskState.RUNNING && task.getStatus().getState() == TaskState.RUNNING)
        .hasSize(4));
  }

  private List<Message> data() {
    List<Message> all = new ArrayList<>(m1.control().listConfigs(ListConfigsRequest.getDefaultInstance()).getConfigsList());
    all.addAll(m1.control().listSecrets(ListSecretsRequest.getDefaultInstance()).getSecretsList());
    all.addAll(m1.control().listNetworks(ListNetworksRequest.getDefaultInstance()).getNetworksList());
    m1.control().listServices(ListServicesRequest.getDefaultInstance()).getServicesList()
        .forEach(service -> all.add(service.getSpec()));
    all.add(m1.control().listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0).getRootCa());
    return all;
  }

  private void assertRefused(Daemon daemon, String... flags) throws IOException, InterruptedException {
    Map<Path, String> before = files(daemon);
    Files.deleteIfExists(log(daemon));
    start(daemon, Release.CURRENT, flags);
    await().until(daemon::hasExited);
    assertThat(log(daemon)).content().contains("Error: the manager at 127.0.0.1:", "upgrade to 0.7 first");
    assertThat(daemon.end()).isEqualTo(LargerStepException.EXIT_CODE);
    daemon.awaitEnd();
    assertThat(files(daemon)).isEqualTo(before);
  }

  /** The client gets the error, and the daemon keeps waiting for a swarm. */
  private void assertDockerJoinIsRefused(String dockerApi, String token) throws IOException, InterruptedException {
    start(joiner, Release.CURRENT, dockerApi);
    DockerSocket docker = new DockerSocket(base.resolve("docker.sock"));
    String request = """
        {"ListenAddr": "%s", "RemoteAddrs": ["%s"], "JoinToken": "%s"}""".formatted(joiner.address(), m1.address(), token);
    assertThat(docker.exchange("POST /swarm/join", request)).contains("upgrade to 0.7 first");
    assertThat(docker.exchange("GET /info", "")).contains("\"LocalNodeState\":\"inactive\"");
    stop(joiner);
    assertThat(files(joiner)).isEmpty();
  }

  /** The time and content of all files but the lock, which is empty. */
  private static Map<Path, String> files(Daemon daemon) throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(Files.createDirectories(daemon.state()))) {
      for (Path file : all.filter(path -> Files.isRegularFile(path) && !path.endsWith("swarmd.lock")).toList()) {
        files.put(file, Files.getLastModifiedTime(file) + " " + Sha256.hex(Files.readAllBytes(file)));
      }
    }
    return files;
  }
}
