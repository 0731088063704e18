package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A daemon is killed while it fills its state directory from a backup. */
@Tag("longer")
class InterruptedRestoreTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir
  private static Path source;
  private static Path backup;
  private static String key;
  private static String clusterId;

  @TempDir
  private Path base;

  @BeforeAll
  static void createBackup() throws IOException {
    try (LocalSwarm swarm = new LocalSwarm(source)) {
      swarm.start("m1");
      await().atMost(TIMEOUT).ignoreExceptions().until(() -> !swarm.cluster("m1").getId().isEmpty());
      clusterId = swarm.cluster("m1").getId();
      backup = source.resolve("swarm.backup");
      key = swarm.backup("m1", backup).getRestoreKey();
    }
  }

  /** As {@code cluster restore} does it. */
  @ParameterizedTest
  @ValueSource(strings = {"raft/member", "raft/state/CURRENT", "certificates/swarm-node.key", "worker"})
  void daemonComesBackRestoredOrReadyForTheSameRequest(String lastFile) throws Exception {
    DockerSocket docker = new DockerSocket(base.resolve("docker.sock"));
    String address = "127.0.0.1:" + Ports.free();
    String request = """
        {"ListenAddr": "%s", "AdvertiseAddr": "%s", "SwarmdRestore": {"File": "%s", "Key": "%s"}}"""
        .formatted(address, address, backup, key);
    try (Daemon daemon = new Daemon(base, "r1")) {
      daemon.start("--listen-engine-api", "unix://" + docker.path());
      Thread client = Thread.startVirtualThread(() -> sendUntilKilled(docker, request));
      killAfter(daemon, lastFile);
      client.join();

      daemon.start("--listen-engine-api", "unix://" + docker.path());
      if (docker.exchange("GET /info", "").contains("\"LocalNodeState\":\"inactive\"")) {
        assertThat(docker.exchange("POST /swarm/init", request)).contains("200 OK");
      }

      awaitRestored(daemon);
      await().atMost(TIMEOUT).untilAsserted(() -> assertThat(
          daemon.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList())
          .map(node -> node.getManagerStatus().getAddr()).contains(address));
    }
  }

  @Test
  void startWithoutTheFlagCreatesNoEmptySwarm() throws Exception {
    try (Daemon daemon = new Daemon(base, "r1")) {
      daemon.start("--restore", backup.toString(), "--restore-key", key);
      killAfter(daemon, "raft/member");

      daemon.start();
      await().atMost(TIMEOUT).until(daemon::hasExited);
      daemon.awaitEnd();
      assertThat(base.resolve("r1.log")).content().contains("was interrupted: repeat it with --restore");

      daemon.start("--restore", backup.toString(), "--restore-key", key);
      awaitRestored(daemon);
    }
  }

  private static void sendUntilKilled(DockerSocket docker, String request) {
    try {
      docker.exchange("POST /swarm/init", request);
    } catch (IOException reset) {
      // The daemon was killed, as planned.
    }
  }

  private static void killAfter(Daemon daemon, String file) throws InterruptedException {
    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(1)).until(() -> Files.exists(daemon.state().resolve(file)));
    daemon.kill();
    daemon.awaitEnd();
  }

  private static void awaitRestored(Daemon daemon) {
    await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> assertThat(
        daemon.control().listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0).getId()).isEqualTo(clusterId));
  }
}
