package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.stack.Restarts;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A {@code swarmd} worker in a swarm managed by a Docker Engine. Its tasks are containers of another Engine. */
@Timeout(400)
@ExtendWith(SharedSwarm.class)
@ResourceLock(SharedSwarm.STOCK)
class ContainersUnderEngineTest {

  private static final String NODE = "beside";

  private final StockManager stock;
  private Engine beside;
  private Swarmd worker;

  ContainersUnderEngineTest(StockManager stock) {
    this.stock = stock;
  }

  @BeforeEach
  void join() {
    beside = stock.another(NODE);
    worker = stock.workerWith(beside, NODE);
    stock.swarm().awaitReady(NODE);
  }

  @AfterEach
  void leave() {
    stock.swarm().removeAll();
    worker.close();
    stock.swarm().nodes(NODE).forEach(node -> stock.engine().docker("node", "rm", "--force", node.getId()).orFail());
    beside.close();
  }

  private String docker(String... command) {
    return stock.engine().docker(command).orFail();
  }

  @Test
  void itsTasksAreContainersOfTheEngineBesideIt() {
    stock.engine().docker("hush".getBytes(StandardCharsets.UTF_8), "secret", "create", "password", "-").orFail();
    docker(Stream.concat(Stream.of("service", "create", "--detach", "--no-resolve-image", "--name", "boxed",
        "--replicas", "2", "--constraint", "node.hostname==" + NODE, "--secret", "password", "--env", "COLOUR=blue"),
        Stream.of(EngineImage.NAME, "sh", "-c", "echo $COLOUR; cat /run/secrets/password; echo; " + Services.WAITING))
        .toArray(String[]::new));
    stock.swarm().awaitRunning("boxed", 2);
    List<String> containers = beside.containers("boxed");
    assertThat(containers).hasSize(2);
    assertThat(stock.engine().containers("boxed")).isEmpty();
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(docker("service", "logs", "--raw", "boxed").lines())
        .containsExactlyInAnyOrder("blue", "hush", "blue", "hush"));

    worker.kill();
    Restarts.start(List.of(worker));
    stock.swarm().awaitReady(NODE);
    stock.swarm().awaitRunning("boxed", 2);
    assertThat(beside.containers("boxed")).containsExactlyInAnyOrderElementsOf(containers);

    docker("service", "rm", "boxed");
    await().atMost(Swarm.PATIENCE).until(() -> beside.docker("ps", "-aq").orFail().isEmpty());
    docker("secret", "rm", "password");
  }
}
