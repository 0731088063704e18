package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.dockerapi.swarm.NodeLife.State;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A daemon that is controlled by docker keeps running when its node fails, so it must restart the node. */
@Needs("docker")
@Timeout(300)
class DockerNodeStartsAgainTest {

  private Path base;
  private DockerDrivenNode manager;

  @BeforeEach
  void found() throws IOException {
    base = LocalSwarm.temporaryDirectory();
    manager = new DockerDrivenNode(base, "alpha").createSwarm();
  }

  @AfterEach
  void stop() {
    manager.close();
  }

  private static void awaitState(DockerDrivenNode node, State state) {
    await().atMost(PATIENCE).until(node::state, state::equals);
  }

  @Test
  void aManagerThatCannotStartNowStartsLater() throws IOException {
    manager.stop();
    Path inTheWay = Files.createFile(base.resolve("alpha.sock"));
    manager.start();
    awaitState(manager, State.ERROR);
    assertThat(manager.output("info", "--format", "{{.Swarm.Error}}")).contains("the file exists and is no socket");
    assertThat(manager.docker("node", "ls").refusal()).contains("the file exists and is no socket");

    Files.delete(inTheWay);
    awaitState(manager, State.ACTIVE);
    manager.output("node", "ls");
  }

  /** The command is refused, and must not stop the running manager. */
  @Test
  void aManagerIsBackAfterAWrongCommand() {
    assertThat(manager.docker("swarm", "init", "--force-new-cluster", "--advertise-addr", "127.0.0.1", "--listen-addr",
        "192.0.2.1").refusal()).contains("192.0.2.1:2377: this machine does not have that address");
    awaitState(manager, State.ACTIVE);
    manager.output("node", "ls");
  }
}
