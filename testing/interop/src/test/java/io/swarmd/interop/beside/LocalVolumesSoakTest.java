package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.stack.MachineSwarm;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The volumes of a stack on three machines with real Engines, driven by the launcher of swarmctl. */
@Tag("soak")
@Timeout(900)
class LocalVolumesSoakTest {

  private static final String FILE = """
      x-task: &task {image: %s, stop_grace_period: 0s, deploy: {restart_policy: {delay: 0s}}}
      services:
        db:
          <<: *task
          command: [bash, -c, "echo $V >> /data/rows; echo $V >> /own/rows; exec sleep 1000"]
          volumes: ["data:/data", /own]
        reader:
          <<: *task
          command: [bash, -c, "echo $V >> /more/rows; exec sleep 1000"]
          volumes: ["data:/data:ro", "more:/more"]
      volumes: {data: {}, more: {}}
      """;

  private MachineSwarm machines;
  private Engines engines;

  @BeforeEach
  void start() throws IOException {
    Machine.needPrograms();
    engines = new Engines(_ -> List.of("dockerd"));
    machines = MachineSwarm.start(1, 3, engines);
  }

  @AfterEach
  void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  @Test
  void rowsOfAContainerOutliveUpdatesDrainsAndTheStack() throws IOException {
    Swarmd first = machines.nodes().get(1);
    Swarmd second = machines.nodes().get(2);
    Engine engine = engines.of(first);
    engine.docker("run", "-d", "--name", "shop-db-1", "--network", "none", "--label", "com.docker.compose.project=shop", "-v",
        "shop_data:/data", PythonImage.NAME, "bash", "-c", "echo 0 > /data/rows; exec sleep 1000").orFail();
    assertThat(deploy(1).text()).contains("by the container shop-db-1", "docker compose down", "Nothing was changed");
    await().atMost(Swarm.PATIENCE).until(() -> engine.in("shop-db-1", "cat /data/rows").text().contains("0"));
    engine.docker("rm", "-f", "shop-db-1").orFail();
    engines.of(second).docker("volume", "create", "shop_data").orFail();
    assertThat(deploy(1).text()).contains(name(first) + " (2 B, changed ", name(second) + " (0 B, changed ");
    swarmctl("volume", "rm", "-y", "shop_data", "--node", name(second)).orFail();

    assertThat(deploy(1).orFail()).contains("Keeping volume shop_data on " + name(first));
    awaitRows(first, "0 1", "1");
    deploy(2).orFail();
    awaitRows(first, "0 1 2", "1 2");
    assertThat(swarmctl("volume", "ls").orFail())
        .containsPattern("shop_data +" + name(first) + " +6 B +shop_db, shop_reader +in use");

    assertThat(swarmctl("node", "drain", name(first)).text()).contains("volume shop_data (shop_db, shop_reader)");
    assertThat(swarmctl("node", "drain", name(first), "--move-data", "--to", name(second)).orFail())
        .contains("volume shop_more is on " + name(second) + " now");
    awaitRows(second, "0 1 2 2", "1 2 2");
    swarmctl("node", "activate", name(first)).orFail();
    // The old copies are replaced, although containers of both services still mount them.
    swarmctl("node", "drain", name(second), "--move-data", "--to", name(first)).orFail();
    awaitRows(first, "0 1 2 2 2", "1 2 2 2");
    swarmctl("node", "activate", name(second)).orFail();

    swarmctl("stack", "rm", "shop").orFail();
    deploy(3).orFail();
    awaitRows(first, "0 1 2 2 2 3", "1 2 2 2 3");

    swarmctl("stack", "rm", "shop").orFail();
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(swarmctl("volume", "rm", "-y", "shop_data").text().strip())
        .isEqualTo("shop_data"));
    assertThat(swarmctl("volume", "ls", "--local", "-q").orFail()).contains("shop_more").doesNotContain("shop_data");
  }

  private static String name(Swarmd node) {
    return node.machine().name();
  }

  private Output swarmctl(String... words) {
    Swarmd manager = machines.leader();
    return manager.machine().run(Stream.concat(Stream.of(Checkout.file("bin/swarmctl").toString(), "--socket",
        manager.socket().toString()), Stream.of(words)).toArray(String[]::new));
  }

  private Output deploy(int version) throws IOException {
    Path file = Files.writeString(machines.directory().resolve("compose.yaml"),
        FILE.replace("%s", PythonImage.NAME).replace("$V", Integer.toString(version)));
    return swarmctl("stack", "deploy", "--resolve-image", "never", "-c", file.toString(), "shop");
  }

  /** @param own the rows of the volumes that only one service writes to */
  private void awaitRows(Swarmd node, String shared, String own) {
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(List.of(rows(node, "shop_reader", "data"),
        rows(node, "shop_reader", "more"), rows(node, "shop_db", "own")))
        .as(() -> swarmctl("stack", "ps", "--no-trunc", "shop").text()).containsExactly(shared, own, own));
  }

  private String rows(Swarmd node, String service, String directory) {
    Engine engine = engines.of(node);
    return engine.container(service).map(id -> engine.in(id, "echo $(cat /" + directory + "/rows)").text().strip()).orElse("");
  }
}
