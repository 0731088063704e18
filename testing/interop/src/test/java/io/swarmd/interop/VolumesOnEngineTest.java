package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.api.Node;
import io.swarmd.csi.folders.FolderDriver;
import io.swarmd.csi.folders.FolderDriver.Settings;
import io.swarmd.csi.folders.FolderPlugin;
import io.swarmd.csi.folders.FolderStore;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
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

/**
 * A Docker Engine (23 or later) is a worker of {@code swarmd} and mounts cluster volumes. Managers call the driver's controller
 * on a {@code swarmd} node.
 */
@Timeout(400)
@Needs({Tools.ROOT, "ip", "nsenter", "dockerd", "docker"})
class VolumesOnEngineTest {

  private static final double FIRST_API = 1.42;

  private Folder directory;
  private Lan lan;
  private Swarmd manager;
  private Engine engine;
  private FolderStore store;

  @BeforeEach
  void startSwarm() throws IOException {
    directory = Folder.create();
    lan = new Lan(directory.path());
    store = FolderStore.in(directory.path().resolve("store"));
    engine = new Engine(lan.machine("engine"), directory.path().resolve("docker"));
    assumeTrue(Double.parseDouble(engine.docker("version", "-f", "{{.Server.APIVersion}}").orFail()) >= FIRST_API,
        "this Engine has no cluster volumes: OTHER_ENGINE names a later one");
    EngineImage.importInto(engine);
    // Engines neither create a volume's staging directory nor unstage it.
    FolderPlugin.write(directory.path().resolve("plugin"), store, Settings.of("engine").withoutStaging());
    engine.docker("plugin", "create", "folders", directory.path().resolve("plugin").toString()).orFail();
    engine.docker("plugin", "enable", "folders").orFail();

    Machine machine = lan.machine("manager");
    Path socket = Files.createDirectories(directory.path().resolve("csi").resolve("folders")).resolve("csi.sock");
    machine.daemon(directory.path().resolve("driver.log"), FolderDriver.command(socket, store, Settings.of("manager")));
    Path home = directory.path().resolve("manager");
    manager = new Swarmd(machine, lan.address(machine), home, "--executor", "process", "--data-path-addr", "none",
        "--csi-dir", directory.path().resolve("csi").toString(), "--listen-engine-api", "unix://" + home.resolve("docker.sock"));
    manager.enter("init");
    manager.swarm().awaitReady("manager");
    engine.join(manager.docker("swarm", "join-token", "-q", "worker").orFail(), lan.address(engine.machine()),
        manager.address()).orFail();
  }

  @AfterEach
  void remove() throws IOException {
    if (manager != null) {
      manager.close();
    }
    lan.close();
    directory.close();
  }

  @Test
  @Tag("cluster-volumes-38")
  void engineMountsVolumeBeforeStartAndReleasesItAfterwards() throws IOException {
    await().atMost(Swarm.PATIENCE).until(() -> manager.swarm().nodes().stream()
        .filter(node -> node.getDescription().getCsiInfoCount() == 1).map(Node::getId).count() == 2);
    manager.swarm().swarmctl().shows("volume", "create", "data", "--driver", "folders");
    manager.swarm().swarmctl().shows("service", "create", "--name", "writer", "--mount", "type=cluster,source=data,target=/data",
        EngineImage.NAME, "sh", "-c", "echo here > /data/log; exec sleep 1000");
    manager.swarm().awaitRunning("writer", 1);
    await().atMost(Swarm.PATIENCE).until(() -> Files.exists(store.volume("id-data").resolve("log")));

    manager.swarm().removeAll();
    List<String> all = List.of("CreateVolume", "ControllerPublishVolume", "NodePublishVolume", "NodeUnpublishVolume",
        "ControllerUnpublishVolume");
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(store.methods().stream()
        .filter(method -> method.endsWith("Volume"))).containsExactlyElementsOf(all));
  }
}
