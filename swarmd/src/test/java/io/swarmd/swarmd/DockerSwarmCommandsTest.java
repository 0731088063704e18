package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.dockerapi.http.UnixRequest;
import io.swarmd.dockerapi.swarm.NodeLife.State;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code docker swarm} and {@code docker node}: joining, using and leaving a cluster. */
@Timeout(300)
@Tag("longer")
class DockerSwarmCommandsTest {

  private Path base;
  private DockerDrivenNode first;

  @BeforeEach
  void start() throws IOException {
    base = LocalSwarm.temporaryDirectory();
    first = new DockerDrivenNode(base, "alpha");
  }

  @AfterEach
  void stop() {
    if (first != null) {
      first.close();
    }
  }

  @Test
  @Tag("engine-5")
  @Tag("engine-7")
  void aNodeWithoutASwarmSaysHowToGetOne() {
    assertThat(first.output("version", "--format", "{{.Server.APIVersion}} {{.Client.APIVersion}}"))
        .startsWith("1.56 ");
    assertThat(first.output("swarm", "--help")).contains("init ", "join ").doesNotContain("leave ", "unlock ");
    assertThat(first.docker("service", "ls").errorMessage())
        .contains("This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\"");
    assertThat(first.docker("swarm", "leave").errorMessage()).endsWith("This node is not part of a swarm");
    assertThat(first.output("network", "ls", "-q")).isEmpty();
  }

  @Test
  void theDefaultAdvertiseAddressAppliesUnlessTheClientGivesOne() throws IOException {
    try (DockerDrivenNode node = new DockerDrivenNode(base, "beta", "--swarm-default-advertise-addr", "127.0.0.2")) {
      String everywhere = node.address().replace("127.0.0.1", "0.0.0.0");
      node.output("swarm", "init", "--listen-addr", everywhere);
      assertThat(node.output("info", "--format", "{{.Swarm.NodeAddr}}")).isEqualTo("127.0.0.2");
      node.output("swarm", "leave", "--force");
      node.output("swarm", "init", "--listen-addr", everywhere, "--advertise-addr", "127.0.0.3");
      assertThat(node.output("info", "--format", "{{.Swarm.NodeAddr}}")).isEqualTo("127.0.0.3");
    }
    try (DockerDrivenNode node = new DockerDrivenNode(base, "gamma", "--swarm-default-advertise-addr", "missing0")) {
      assertThat(node.docker("swarm", "init").errorMessage()).endsWith("this machine has no interface missing0");
    }
  }

  /** A client's values become flags of the daemon, and must not be able to become other flags. */
  @Test
  void whatIsNoAddressIsRefused() throws IOException {
    UnixRequest requests = new UnixRequest(first.socket());
    for (String members : List.of("\"ListenAddr\":\"nowhere.invalid\"", "\"Availability\":\"--force-new-cluster\"",
        "\"AdvertiseAddr\":\"a\\n--listen-debug\\n127.0.0.1:1\"", "\"DefaultAddrPool\":[\"--autolock\"]")) {
      assertThat(requests.ask("POST /swarm/init", "application/json", "{" + members + "}")).startsWith("HTTP/1.1 400");
    }
    assertThat(first.docker("swarm", "init", "--advertise-addr", "0.0.0.0").errorMessage())
        .contains("daemon: advertise address must be a non-zero IP address", "--advertise-addr").doesNotContain("remote-api");
    for (String address : List.of("0.0.0.0", "0.0.0.0:2000")) {
      assertThat(first.docker("swarm", "init", "--advertise-addr", first.address(), "--data-path-addr", address).errorMessage())
          .contains("daemon: data path address must be a non-zero IP address");
    }
    assertThat(first.state()).isEqualTo(State.INACTIVE);
  }

  @Test
  @Tag("engine-8")
  @Tag("engine-9")
  @Tag("engine-10")
  @Tag("engine-11")
  @Tag("engine-17")
  void aSwarmIsFoundedAndChanged() {
    String founded = first.output("swarm", "init", "--advertise-addr", first.address(), "--listen-addr", first.address());
    assertThat(founded).contains("is now a manager", "docker swarm join --token SWMTKN-1-", first.address());
    assertThat(first.docker("swarm", "init").errorMessage()).contains("This node is already part of a swarm.");

    String worker = first.output("swarm", "join-token", "-q", "worker");
    String manager = first.output("swarm", "join-token", "-q", "manager");
    assertThat(first.output("swarm", "join-token", "-q", "worker")).isEqualTo(worker);
    assertThat(first.output("swarm", "join-token", "--rotate", "-q", "worker")).isNotEqualTo(worker);
    assertThat(first.output("swarm", "join-token", "-q", "manager")).isEqualTo(manager);

    String heartbeat = "{{.Swarm.Cluster.Spec.Dispatcher.HeartbeatPeriod}}";
    String before = first.output("info", "--format", heartbeat);
    first.output("swarm", "update", "--task-history-limit", "7");
    assertThat(first.output("info", "--format", "{{.Swarm.Cluster.Spec.Orchestration.TaskHistoryRetentionLimit}}"))
        .isEqualTo("7");
    assertThat(first.output("info", "--format", heartbeat)).isEqualTo(before);

    String root = first.output("swarm", "ca");
    first.output("swarm", "ca", "--rotate", "--quiet");
    assertThat(first.output("swarm", "ca")).isNotEqualTo(root).startsWith("-----BEGIN CERTIFICATE-----");
    assertThat(first.output("info", "--format", "{{.Swarm.Cluster.RootRotationInProgress}}")).isEqualTo("false");

    // As with Docker Engine, the external authority is not used while the managers have the root's key.
    first.output("swarm", "update", "--external-ca", "protocol=cfssl,url=https://127.0.0.1:1/sign");
    assertThat(first.output("info", "--format", "{{(index .Swarm.Cluster.Spec.CAConfig.ExternalCAs 0).URL}}"))
        .isEqualTo("https://127.0.0.1:1/sign");
  }

  @Test
  @Tag("engine-18")
  @Tag("engine-19")
  @Tag("engine-20")
  void nodesAreChanged() {
    first.createSwarm();
    String node = first.output("node", "ls", "-q");
    int version = Integer.parseInt(first.output("node", "inspect", "--format", "{{.Version.Index}}", node));
    first.output("node", "update", "--label-add", "a=1", "--availability", "drain", node);
    assertThat(Integer.parseInt(first.output("node", "inspect", "--format", "{{.Version.Index}}", node))).isGreaterThan(version);
    assertThat(first.output("node", "inspect", "--format", "{{.Spec.Labels.a}} {{.Spec.Availability}}", "self"))
        .isEqualTo("1 drain");
    assertThat(first.docker("node", "update", "--label-add", "a=1", "self").errorMessage()).contains("node self not found");
    assertThat(first.docker("node", "demote", node).errorMessage())
        .contains("attempting to demote the last manager of the swarm");
  }

  @Test
  @Tag("engine-12")
  @Tag("engine-13")
  @Tag("engine-14")
  @Tag("engine-15")
  void aLockedManagerIsUnlocked() throws IOException {
    first.createSwarm();
    String output = first.output("swarm", "update", "--autolock=true");
    String key = output.lines().map(String::strip).filter(line -> line.startsWith("SWMKEY-1-")).findFirst().orElseThrow();
    assertThat(first.output("swarm", "unlock-key", "-q")).isEqualTo(key);
    assertThat(first.docker("swarm", "unlock").errorMessage()).contains("swarm is not locked");
    first.stop();
    first.start();
    assertThat(first.state()).as("known before anything is started").isEqualTo(State.LOCKED);
    assertThat(first.output("info", "--format", "{{.Swarm.LocalNodeState}}")).isEqualTo("locked");
    assertThat(first.docker("node", "ls").errorMessage()).contains("Swarm is encrypted and needs to be unlocked");
    first.output("version");
    assertThat(first.dockerWithInput("SWMKEY-1-" + "A".repeat(43), "swarm", "unlock").errorMessage())
        .contains("invalid key provided");
    assertThat(first.dockerWithInput("garbage", "swarm", "unlock").errorMessage()).contains("invalid key string");
    assertThat(first.docker("swarm", "leave").errorMessage()).contains("Swarm is encrypted and locked.");
    first.dockerWithInput(key, "swarm", "unlock").orFail();
    assertThat(first.output("node", "ls", "--format", "{{.Status}}")).isEqualTo("Ready");
  }

  @Test
  @Tag("engine-6")
  @Tag("engine-16")
  @Tag("engine-56")
  void othersJoinAndAllLeave() throws IOException {
    first.createSwarm();
    try (DockerDrivenNode second = new DockerDrivenNode(base, "beta");
        DockerDrivenNode third = new DockerDrivenNode(base, "gamma")) {
      assertThat(second.docker("swarm", "join", "--token", "SWMTKN-1-nonsense", first.address()).errorMessage())
          .contains("invalid join token");
      assertThat(second.docker("swarm", "join", "--token", first.output("swarm", "join-token", "-q", "worker"),
          "--listen-addr", second.address().replace("127.0.0.1", "0.0.0.0"), first.address()).orFail())
          .isEqualTo("This node joined a swarm as a worker.");
      assertThat(second.output("info", "--format", "{{.Swarm.NodeAddr}}")).isEqualTo("127.0.0.1");
      assertThat(second.docker("node", "ls").errorMessage())
          .contains("Worker nodes can't be used to view or modify cluster state.");
      assertThat(second.output("swarm", "--help")).contains("leave ").doesNotContain("unlock ");

      assertThat(third.docker("swarm", "join", "--token", first.output("swarm", "join-token", "-q", "manager"),
          "--listen-addr", third.address(), "--advertise-addr", third.address(), first.address()).orFail())
          .isEqualTo("This node joined a swarm as a manager.");
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(first.docker("info").err())
          .contains("two-manager configuration"));
      await().atMost(WAIT_TIMEOUT).untilAsserted(() ->
          assertThat(third.output("node", "ls", "--format", "{{.Hostname}} {{.Status}} {{.ManagerStatus}}").lines())
              .containsExactlyInAnyOrder("alpha Ready Leader", "beta Ready ", "gamma Ready Reachable"));

      assertThat(second.output("swarm", "leave")).isEqualTo("Node left the swarm.");
      assertThat(first.output("node", "ls", "--format", "{{.Hostname}} {{.Status}}").lines())
          .as("it stays listed until it is removed").contains("beta Down");
      assertThat(first.output("node", "rm", "beta")).isEqualTo("beta");
      assertThat(third.docker("swarm", "leave").errorMessage()).contains("Without a Raft quorum");
      assertThat(third.output("swarm", "leave", "--force")).isEqualTo("Node left the swarm.");
    }
    assertThat(first.docker("swarm", "leave").errorMessage()).contains("Removing the last manager erases all current state");
    assertThat(first.output("swarm", "leave", "--force")).isEqualTo("Node left the swarm.");
    assertThat(first.output("info", "--format", "{{.Swarm.LocalNodeState}}")).isEqualTo("inactive");
    first.createSwarm();
    assertThat(first.output("node", "ls", "-q").lines()).hasSize(1);
  }

  @Test
  void aManagerThatIsLeftGoesOnAlone() throws IOException {
    first.output("swarm", "init", "--availability", "Drain", "--task-history-limit", "0", "--advertise-addr",
        first.address(), "--listen-addr", first.address());
    assertThat(first.output("info", "--format", "{{.Swarm.Cluster.Spec.Orchestration.TaskHistoryRetentionLimit}}"))
        .isEqualTo("0");
    assertThat(first.output("node", "ls", "--format", "{{.Availability}}")).isEqualTo("Drain");
    first.dockerWithInput("a=1", "config", "create", "kept", "-").orFail();
    try (DockerDrivenNode second = new DockerDrivenNode(base, "beta")) {
      String pasted = "\"" + first.output("swarm", "join-token", "-q", "manager").replaceFirst("-1-", "-1-\r\n") + "\"\r";
      second.output("swarm", "join", "--token", pasted, "--listen-addr", second.address(), "--advertise-addr",
          second.address(), first.address() + "\r");
    }
    await().atMost(WAIT_TIMEOUT).until(() -> first.docker("node", "ls").exitCode() != 0);
    assertThat(first.output("network", "ls", "-q")).as("there is no Engine with networks of its own").isEmpty();
    first.output("swarm", "init", "--force-new-cluster", "--advertise-addr", first.address(), "--listen-addr",
        first.address());
    assertThat(first.output("node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}").lines())
        .contains("alpha Leader");
    assertThat(first.output("config", "ls", "--format", "{{.Name}}")).isEqualTo("kept");
  }
}
