package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.dockerapi.swarm.NodeLife.State;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the docker client shows for one of two managers when the other one is lost. */
@Needs("docker")
@Timeout(300)
@Tag("on-change")
class DockerLostManagerTest {

  private static final String CONTROL = "{{.Swarm.ControlAvailable}}";

  private Path base;
  private DockerDrivenNode left;
  private String lostAddress;

  @BeforeEach
  void start() throws IOException {
    base = LocalSwarm.temporaryDirectory();
    left = new DockerDrivenNode(base, "alpha").createSwarm();
  }

  @AfterEach
  void stop() {
    left.close();
  }

  private void loseTheOther() throws IOException {
    try (DockerDrivenNode other = new DockerDrivenNode(base, "beta")) {
      lostAddress = other.address();
      other.output("swarm", "join", "--token", left.output("swarm", "join-token", "-q", "manager"), "--listen-addr",
          lostAddress, "--advertise-addr", lostAddress, left.address());
    }
  }

  private void isAManagerWithoutALeader() {
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(left.docker("node", "ls").errorMessage())
        .contains("The swarm does not have a leader.", "Of 2 managers 2 must answer, and these do not: " + lostAddress));
    assertThat(left.output("info", "--format", CONTROL)).isEqualTo("true");
    assertThat(left.output("info", "--format", "{{.Swarm.Error}}")).contains("The swarm does not have a leader.");
    assertThat(left.docker("swarm", "unlock").errorMessage()).contains("swarm is not locked");
    assertThat(left.docker("swarm", "leave").errorMessage()).contains("on a node that is participating as a manager.");
  }

  @Test
  void aManagerWithoutALeaderStaysOne() throws IOException {
    loseTheOther();
    isAManagerWithoutALeader();
    left.stop();
    left.start();
    isAManagerWithoutALeader();
  }

  private String enableAutolock() {
    return left.output("swarm", "update", "--autolock=true").lines().map(String::strip)
        .filter(line -> line.startsWith("SWMKEY-1-")).findFirst().orElseThrow();
  }

  @Test
  void unlockWaitsForASlowElectionButSucceedsWithoutOne() throws IOException {
    String key = enableAutolock();
    loseTheOther();
    left.stop();
    left.start();
    await().atMost(WAIT_TIMEOUT).until(left::state, State.LOCKED::equals);
    long start = System.nanoTime();

    left.dockerWithInput(key, "swarm", "unlock").orFail();

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofSeconds(15));
    assertThat(left.state()).isEqualTo(State.PENDING);
  }

  @Test
  void lockedManagerForcesNewClusterAfterUnlock() throws IOException {
    String key = enableAutolock();
    loseTheOther();
    assertThat(left.docker("swarm", "init", "--force-new-cluster", "--advertise-addr", left.address(), "--listen-addr",
        left.address()).errorMessage()).contains("Please use \"docker swarm unlock\" to unlock it.");
    assertThat(left.state()).isEqualTo(State.LOCKED);
    assertThat(left.dockerWithInput("SWMKEY-1-" + "A".repeat(43), "swarm", "unlock").errorMessage())
        .contains("invalid key provided");
    left.dockerWithInput(key, "swarm", "unlock").orFail();
    assertThat(left.output("node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}").lines()).contains("alpha Leader");
  }
}
