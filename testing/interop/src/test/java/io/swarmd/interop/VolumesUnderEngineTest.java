package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.api.Task;
import io.swarmd.csi.folders.FolderDriver;
import io.swarmd.csi.folders.FolderDriver.Settings;
import io.swarmd.csi.folders.FolderPlugin;
import io.swarmd.csi.folders.FolderStore;
import io.swarmd.interop.stack.Restarts;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Folder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A {@code swarmd} worker mounts cluster volumes in a swarm managed by a Docker Engine (23 or later). */
@Timeout(400)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(SharedSwarm.class)
@ResourceLock(SharedSwarm.STOCK)
class VolumesUnderEngineTest {

  private static final String NODE = "mounting";
  /** The Engine's name for the plugin: it compares names exactly. */
  private static final String DRIVER = "folders:latest";
  private static final double FIRST_API = 1.42;

  private final StockManager stock;
  private final Engine engine;
  private final Swarm swarm;
  private Folder directory;
  private FolderStore store;

  VolumesUnderEngineTest(StockManager stock) {
    this.stock = stock;
    this.engine = stock.engine();
    this.swarm = stock.swarm();
  }

  /** Only once: a managing Engine never notices that a plugin was replaced by another of the same name. */
  @BeforeAll
  void installDriver() throws IOException {
    assumeTrue(Double.parseDouble(engine.docker("version", "-f", "{{.Server.APIVersion}}").orFail()) >= FIRST_API,
        "this Engine has no cluster volumes: OTHER_ENGINE names a later one");
    directory = Folder.create();
    store = FolderStore.in(directory.path().resolve("store"));
    install(engine, "manager");
  }

  @BeforeEach
  void createVolume() throws IOException {
    store.clearCalls();
    engine.docker("volume", "create", "-d", DRIVER, "--type", "mount", "--sharing", "all", "data").orFail();
    await().atMost(Swarm.PATIENCE).until(() -> store.methods().contains("CreateVolume"));
  }

  private void install(Engine on, String node) throws IOException {
    FolderPlugin.write(directory.path().resolve(node), store, Settings.of(node));
    on.docker("plugin", "create", "folders", directory.path().resolve(node).toString()).orFail();
    on.docker("plugin", "enable", "folders").orFail();
  }

  @AfterEach
  void removeVolume() {
    swarm.removeAll();
    swarm.nodes(NODE).forEach(node -> engine.docker("node", "rm", "--force", node.getId()).orFail());
    engine.docker("volume", "rm", "--force", "data").orFail();
  }

  @AfterAll
  void removeDriver() throws IOException {
    if (directory != null) {
      engine.docker("plugin", "rm", "--force", "folders").orFail();
      directory.close();
    }
  }

  private Task run(String... more) {
    swarm.awaitReady(NODE);
    await().atMost(Swarm.PATIENCE).until(() -> swarm.ready(NODE).orElseThrow().getDescription().getCsiInfoCount() == 1);
    List<String> line = new ArrayList<>(List.of("service", "create", "--detach", "--no-resolve-image",
        "--constraint", "node.hostname==" + NODE, "--name", "writer"));
    line.addAll(List.of(more));
    engine.docker(line.toArray(String[]::new)).orFail();
    return swarm.awaitRunning("writer", 1).getFirst();
  }

  private List<String> calls() throws IOException {
    return store.methods().stream().filter(method -> !method.contains("Get") && !method.equals("Probe")).toList();
  }

  private void awaitCalls(String... methods) {
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(calls()).containsExactly(methods));
  }

  @Test
  @Tag("cluster-volumes-8")
  @Tag("cluster-volumes-12")
  @Tag("cluster-volumes-33")
  void aProcessHasItsVolumeAlsoWhileSwarmdRestarts() throws IOException {
    Path drivers = directory.path().resolve("csi");
    Path target = directory.path().resolve("seen");
    try (Swarmd worker = stock.worker(NODE, "process", "--csi-dir", drivers.toString())) {
      Path socket = Files.createDirectories(drivers.resolve(DRIVER)).resolve("csi.sock");
      Daemon driver = worker.machine().daemon(
          directory.path().resolve("driver.log"), FolderDriver.command(socket, store, Settings.of(NODE)));
      Task task = run("--mount", "type=cluster,source=data,target=" + target, "host", "sh", "-c",
          "while sleep 0.1; do date +%N > " + target + "/now; done");
      Path now = store.volume("id-data").resolve("now");
      await().atMost(Swarm.PATIENCE).until(() -> Files.exists(now));
      worker.kill();
      Restarts.start(List.of(worker));
      swarm.awaitReady(NODE);
      String before = Files.readString(now);
      await().atMost(Swarm.PATIENCE).until(() -> !Files.readString(now).equals(before));
      assertThat(swarm.awaitRunning("writer", 1)).extracting(Task::getId).containsExactly(task.getId());

      swarm.removeAll();
      // A restarted node stages and publishes its volumes again. CSI requires both calls to be idempotent.
      awaitCalls("CreateVolume", "ControllerPublishVolume", "NodeStageVolume", "NodePublishVolume", "NodeStageVolume",
          "NodePublishVolume", "NodeUnpublishVolume", "NodeUnstageVolume", "ControllerUnpublishVolume");
      driver.kill();
    }
  }

  @Test
  @Tag("cluster-volumes-35")
  void aContainerKeepsItsVolumeWhenThePluginRestartsAndNewOnesHaveItToo() throws IOException {
    try (Engine other = stock.another(NODE); Swarmd worker = stock.workerWith(other, NODE)) {
      install(other, NODE);
      run("--mount", "type=cluster,source=data,target=/data", "tools", "sh", "-c", "echo one > /data/one; exec sleep 1000");
      String first = other.container("writer").orElseThrow();
      await().atMost(Swarm.PATIENCE).until(() -> other.in(first, "cat /data/one").text().strip().equals("one"));
      other.docker("plugin", "disable", "--force", "folders").orFail();
      other.docker("plugin", "enable", "folders").orFail();
      assertThat(other.in(first, "cat /data/one").orFail()).isEqualTo("one");

      engine.docker("service", "scale", "--detach", "writer=2").orFail();
      swarm.awaitRunning("writer", 2);
      // The second task empties the file before it writes.
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(other.containers("writer")).hasSize(2).allSatisfy(
          container -> assertThat(other.in(container, "cat /data/one").orFail()).isEqualTo("one")));
      swarm.removeAll();
      await().atMost(Swarm.PATIENCE).until(() -> calls().getLast().equals("ControllerUnpublishVolume"));
    }
  }
}
