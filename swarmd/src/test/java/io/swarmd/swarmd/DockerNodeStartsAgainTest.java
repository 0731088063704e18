package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.swarmd.dockerapi.swarm.NodeLife.State;
import io.swarmd.swarmd.flags.DataPath;
import io.swarmd.swarmd.swarmmode.SwarmMode;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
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
  void initSwarm() throws IOException {
    base = LocalSwarm.temporaryDirectory();
    manager = new DockerDrivenNode(base, "alpha").createSwarm();
  }

  @AfterEach
  void stop() {
    manager.close();
  }

  private static void awaitState(DockerDrivenNode node, State state) {
    await().atMost(WAIT_TIMEOUT).until(node::state, state::equals);
  }

  @Test
  void aManagerThatCannotStartNowStartsLater() throws IOException {
    manager.stop();
    Path inTheWay = Files.createFile(base.resolve("alpha.sock"));
    manager.start();
    awaitState(manager, State.ERROR);
    assertThat(manager.output("info", "--format", "{{.Swarm.Error}}")).contains("the file exists and is not a socket");
    assertThat(manager.docker("node", "ls").errorMessage()).contains("the file exists and is not a socket");

    Files.delete(inTheWay);
    awaitState(manager, State.ACTIVE);
    manager.output("node", "ls");
  }

  @Test
  void aCommandWaitsForAManagerThatStarts() throws IOException {
    manager.stop();
    manager.start();
    assertThat(manager.output("node", "ls")).contains("alpha");
  }

  /** The leave interrupts the agent's start, whose failure must not start the node again with its join token. */
  @Test
  void nodeLeavingWithUnresponsiveEngineDoesNotRejoin() throws IOException {
    Path directory = base.resolve("beta");
    CountDownLatch queried = new CountDownLatch(2);
    HttpServer engine = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    engine.createContext("/", exchange -> {
      String path = exchange.getRequestURI().getPath();
      if (path.endsWith("/info")) {
        queried.countDown(); // first for the Engine's own swarm, then by the agent
      }
      if (path.endsWith("/_ping") || queried.getCount() > 0) {
        exchange.sendResponseHeaders(200, -1);
        exchange.close();
      }
    });
    engine.start();
    try (SwarmMode worker = SwarmMode.start(List.of("--state-dir", directory.toString(), "--data-path-addr", DataPath.OFF,
        "--listen-control-api", base.resolve("beta.sock").toString(), "--listen-remote-api", "127.0.0.1:" + Ports.free(),
        "--engine-addr", "tcp://127.0.0.1:" + engine.getAddress().getPort(), "--join-addr", manager.address(),
        "--join-token", manager.output("swarm", "join-token", "-q", "worker")), directory)) {
      await().atMost(WAIT_TIMEOUT).until(() -> queried.getCount() == 0 && !worker.standing().nodeId().isEmpty());
      worker.leave(false);
      assertThat(worker.standing().state()).isEqualTo(State.INACTIVE);
    } finally {
      engine.stop(0);
    }
  }

  /** The command is rejected, and must not stop the running manager. */
  @Test
  void aManagerIsBackAfterAWrongCommand() {
    assertThat(manager.docker("swarm", "init", "--force-new-cluster", "--advertise-addr", "127.0.0.1", "--listen-addr",
        "192.0.2.1").errorMessage()).contains("192.0.2.1:2377: this machine does not have that address");
    awaitState(manager, State.ACTIVE);
    manager.output("node", "ls");
  }
}
