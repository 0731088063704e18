package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.swarm.NodeLife;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Ports;
import io.swarmd.testtools.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node that fails to start releases all its resources, so that it can be started again. */
@Needs("docker")
@Timeout(300)
class DockerTriesTest {

  private Path base;
  private DockerDrivenNode node;

  @BeforeEach
  void start() throws IOException {
    base = LocalSwarm.temporaryDirectory();
    node = new DockerDrivenNode(base, "alpha", "--listen-metrics", "127.0.0.1:" + Ports.free());
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void anUnlockKeyCanBeTriedAgain() throws IOException {
    node.createSwarm();
    String key = node.output("swarm", "update", "--autolock=true").lines().map(String::strip)
        .filter(line -> line.startsWith("SWMKEY-1-")).findFirst().orElseThrow();
    node.stop();
    node.start();
    for (int tries = 0; tries < 2; tries++) {
      assertThat(node.dockerWithInput("SWMKEY-1-" + "A".repeat(43), "swarm", "unlock").errorMessage())
          .contains("invalid key provided");
    }
    node.dockerWithInput(key, "swarm", "unlock").orFail();
    assertThat(node.output("node", "ls", "-q")).isNotEmpty();
  }

  @Test
  void aTokenCanBeTriedAgainAndAnotherSwarmJoined() throws IOException {
    try (DockerDrivenNode refusing = new DockerDrivenNode(base, "beta").createSwarm();
        DockerDrivenNode welcoming = new DockerDrivenNode(base, "gamma").createSwarm()) {
      String token = refusing.output("swarm", "join-token", "-q", "worker");
      String wrong = token.substring(0, token.length() - 25) + "0".repeat(25);
      for (int tries = 0; tries < 2; tries++) {
        assertThat(join(refusing, wrong).errorMessage()).contains("A valid join token is necessary to join this cluster");
      }
      join(welcoming, welcoming.output("swarm", "join-token", "-q", "worker")).orFail();
    }
  }

  @Test
  void failedCommandsKeepTheDataOfAManagerWithoutCertificates() throws IOException {
    node.createSwarm().dockerWithInput("value", "config", "create", "kept", "-").orFail();
    String token = node.output("swarm", "join-token", "-q", "worker");
    node.stop();
    Path state = base.resolve("alpha");
    Path backup = Files.writeString(Files.createDirectories(state.resolve("backups")).resolve("manual"), "backup");
    Files.move(state.resolve("certificates"), base.resolve("aside"));
    node.start();

    for (String force : List.of("--force-new-cluster=true", "--force-new-cluster=false")) {
      assertThat(node.docker("swarm", "init", force, "--advertise-addr", node.address(), "--listen-addr", node.address())
          .errorMessage()).contains("a manager's data is in");
    }
    assertThat(join(node, token).errorMessage()).contains("a manager's data is in");
    assertThat(node.docker("swarm", "leave").errorMessage()).contains("`--force`");
    assertThat(backup).hasContent("backup");

    assertThat(node.state()).isEqualTo(NodeLife.State.ERROR);
    Files.move(base.resolve("aside"), state.resolve("certificates"));
    Waits.await().untilAsserted(() -> assertThat(node.docker("config", "ls").out()).contains("kept"));
  }

  @Test
  void aDamagedDirectoryThatIsMovedAwayDoesNotBecomeANewSwarm() throws IOException {
    node.createSwarm().stop();
    Files.delete(base.resolve("alpha/certificates/swarm-root-ca.crt"));
    node.start();
    assertThat(node.output("info", "--format", "{{.Swarm.Error}}")).contains("swarm-root-ca.crt is missing");
    Files.move(base.resolve("alpha"), base.resolve("aside"));
    Waits.await().until(() -> node.state() == NodeLife.State.INACTIVE);
    node.createSwarm();
  }

  @Test
  void aRejectedJoinDeletesOnlyWhatItCreated() throws IOException {
    Path backups = Files.createDirectories(base.resolve("alpha/backups"));
    try (DockerDrivenNode refusing = new DockerDrivenNode(base, "beta").createSwarm()) {
      String wrong = refusing.output("swarm", "join-token", "-q", "worker").replaceAll(".{25}$", "0".repeat(25));
      assertThat(join(refusing, wrong).errorMessage()).contains("A valid join token is necessary");
    }
    assertThat(backups.getParent().toFile().list()).containsExactly("backups");
  }

  private DockerDrivenNode.CommandResult join(DockerDrivenNode manager, String token) {
    return node.docker("swarm", "join", "--token", token, "--listen-addr", node.address(), "--advertise-addr", node.address(),
        manager.address());
  }
}
