package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.api.Task;
import io.swarmd.csi.folders.FolderDriver;
import io.swarmd.csi.folders.FolderDriver.Settings;
import io.swarmd.csi.folders.FolderStore;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Cluster volumes from their creation to their removal, with the docker command and a CSI plugin. */
@Needs({"root", "ip", "nsenter", "unshare", "mount", "docker"})
@Timeout(300)
class VolumeCommandsTest {

  private Folder directory;
  private Lan lan;
  private FolderStore store;
  private Daemon driver;
  private Swarmd node;

  @BeforeEach
  void start() throws IOException {
    directory = Folder.create();
    lan = new Lan(directory.path());
    Machine machine = lan.machine("m1");
    assumeTrue(machine.run("docker", "volume", "ls", "--help").text().contains("--cluster"),
        "this docker has no cluster volumes");
    store = FolderStore.in(directory.path().resolve("store"));
    Path drivers = directory.path().resolve("csi");
    driver = machine.daemon(directory.path().resolve("driver.log"), FolderDriver.command(
        Files.createDirectories(drivers.resolve("folders")).resolve("csi.sock"), store, Settings.of("m1")));
    node = new Swarmd(machine, lan.address(machine), directory.path().resolve("m1"), "--hostname", "m1", "--executor", "process",
        "--csi-dir", drivers.toString(), "--listen-engine-api", "unix://" + directory.path().resolve("m1/docker.sock"));
    node.enter("init");
  }

  @AfterEach
  void stop() throws IOException {
    if (node != null) {
      node.docker("swarm", "leave", "--force");
      node.close();
      driver.kill();
    }
    lan.close();
    directory.close();
  }

  private String docker(String... words) {
    return node.docker(words).orFail();
  }

  /** Docker takes no format with {@code --cluster}. */
  private void awaitVolumes(String... rows) {
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(docker("volume", "ls", "--cluster").lines().skip(1)
        .map(row -> row.replaceAll(" +", " "))).containsExactly(rows));
  }

  @Test
  @Tag("cluster-volumes-24")
  @Tag("cluster-volumes-26")
  @Tag("cluster-volumes-40")
  void volumeIsCreatedUsedPausedAndRemoved() {
    docker("volume", "create", "--driver", "folders", "--type", "mount", "--sharing", "all", "--required-bytes", "1M", "data");
    awaitVolumes("data folders active created");
    assertThat(docker("volume", "inspect", "--format", "{{.Scope}} {{.ClusterVolume.Spec.AccessMode.Sharing}} "
        + "{{.ClusterVolume.Spec.CapacityRange.RequiredBytes}} {{.ClusterVolume.Info.VolumeID}}", "data"))
        .isEqualTo("global all 1048576 id-data");

    Path file = store.volume("id-data").resolve("written");
    docker("service", "create", "--detach", "--no-resolve-image", "--name", "writer", "--mount",
        "type=cluster,source=data,target=/mnt/data", "host", "sh", "-c", "echo hello > /mnt/data/written; exec sleep 1000");
    Task first = node.swarm().awaitRunning("writer", 1).getFirst();
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(file).hasContent("hello\n"));
    awaitVolumes("data folders active in use (1 node)");
    Output refused = node.docker("volume", "rm", "data");
    assertThat(refused.succeeded()).isFalse();
    assertThat(refused.text()).contains("volume is still in use");

    docker("volume", "update", "--availability", "pause", "data");
    docker("service", "scale", "--detach", "writer=2");
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(docker("service", "ps", "--no-trunc", "--format",
        "{{.ID}} {{.CurrentState}} {{.Error}}", "writer")).contains(first.getId() + " Running", " Pending",
            "volume data takes no new tasks: its availability is pause"));
    docker("volume", "update", "--availability", "active", "data");
    node.swarm().awaitRunning("writer", 2);

    docker("service", "rm", "writer");
    awaitVolumes("data folders active created");
    docker("volume", "rm", "data");
    awaitVolumes();
    assertThat(store.volume("id-data")).doesNotExist();
  }
}
