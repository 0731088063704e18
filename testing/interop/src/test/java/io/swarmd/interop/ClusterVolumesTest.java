package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.swarmd.api.Task;
import io.swarmd.csi.folders.FolderDriver;
import io.swarmd.csi.folders.FolderDriver.Settings;
import io.swarmd.csi.folders.FolderStore;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The lifecycle of cluster volumes in a single-node swarm, with process tasks. */
@Timeout(400)
@Needs({Tools.ROOT, "ip", "nsenter", "unshare", "bash", "mount"})
@Tag("on-change")
class ClusterVolumesTest {

  private Folder directory;
  private Lan lan;
  private Machine machine;
  private Swarmd node;
  private FolderStore store;

  @BeforeEach
  void startNode() throws IOException {
    directory = Folder.create();
    lan = new Lan(directory.path());
    machine = lan.machine("only");
    store = FolderStore.in(directory.path().resolve("store"));
    startDriver("folders", store);
    node = newNode();
  }

  private Swarmd newNode() {
    return new Swarmd(machine, lan.address(machine), directory.path().resolve("node"), "--executor", "process",
        "--data-path-addr", "none", "--csi-dir", directory.path().resolve("csi").toString());
  }

  private Daemon startDriver(String name, FolderStore files) throws IOException {
    Path socket = Files.createDirectories(directory.path().resolve("csi").resolve(name)).resolve("csi.sock");
    return machine.daemon(directory.path().resolve(name + ".log"), FolderDriver.command(socket, files, Settings.of("here")));
  }

  @AfterEach
  void remove() throws IOException {
    node.close();
    lan.close();
    directory.close();
  }

  private Path target(String volume) {
    return directory.path().resolve("seen").resolve(volume);
  }

  private void createVolume(String name, String driver) {
    await().atMost(Swarm.PATIENCE).until(() -> node.swarm().swarmctl()
        .run("volume", "create", name, "--driver", driver, "--sharing", "all").succeeded());
  }

  private void createWriter(String name, String volume) {
    node.swarm().swarmctl().shows("service", "create", "--name", name, "--mount",
        "type=cluster,source=" + volume + ",target=" + target(volume), "host", "sh", "-c",
        "echo " + name + " >> " + target(volume) + "/writers; exec sleep 1000");
  }

  private List<String> calls() throws IOException {
    return store.methods().stream().filter(method -> !method.contains("Get") && !method.equals("Probe")).toList();
  }

  @Test
  @Tag("cluster-volumes-8")
  @Tag("cluster-volumes-12")
  @Tag("cluster-volumes-34")
  void aVolumeOutlivesItsMachinesRestart() throws IOException {
    createVolume("data", "folders");
    createWriter("writer", "data");
    String before = node.swarm().awaitRunning("writer", 1).getFirst().getId();
    assertThat(calls()).containsExactly("CreateVolume", "ControllerPublishVolume", "NodeStageVolume", "NodePublishVolume");

    // A running task may not have written yet.
    Path writers = store.volume("id-data").resolve("writers");
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(writers).hasContent("writer"));
    machine.close();
    node.close();
    machine = lan.restart(machine);
    startDriver("folders", store);
    node = newNode();
    await().atMost(Swarm.PATIENCE).ignoreExceptions().until(() ->
        node.swarm().running("writer").stream().map(Task::getId).anyMatch(id -> !id.equals(before)));
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(writers).hasContent("writer\nwriter"));
    assertThat(calls()).endsWith("NodeStageVolume", "NodePublishVolume");

    node.swarm().removeAll();
    await().atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(calls()).endsWith("NodeUnpublishVolume", "NodeUnstageVolume", "ControllerUnpublishVolume"));
  }

  @Test
  @Tag("cluster-volumes-36")
  void hungDriverBlocksOnlyItsOwnTasks() throws IOException {
    FolderStore stuck = FolderStore.in(directory.path().resolve("stuck"));
    stuck.hang("NodeStageVolume");
    startDriver("stuck", stuck);
    createVolume("slow", "stuck");
    createVolume("data", "folders");
    createWriter("waiting", "slow");
    createWriter("writer", "data");

    node.swarm().awaitRunning("writer", 1);
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(node.swarm().tasks("waiting")).singleElement().satisfies(
        task -> assertThat(task.getStatus().getErr()).isEqualTo(
            "waiting for volume slow: CSI plugin stuck is mounting it")));
  }

  @Test
  void taskReportsMountFailure() throws IOException {
    store.fail("NodePublishVolume", Status.Code.INVALID_ARGUMENT);
    createVolume("data", "folders");
    createWriter("writer", "data");

    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(
        node.swarm().swarmctl().shows("service", "ps", "writer", "--no-trunc")).contains("volume data cannot be mounted: "
        + "CSI plugin folders: the test wants NodePublishVolume to fail"));
  }
}
