package io.swarmd.csi;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Driver;
import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.Topology;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeAccessMode.Sharing;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.api.csi.ControllerGrpc;
import io.swarmd.api.csi.ControllerPublishVolumeRequest;
import io.swarmd.api.csi.CreateVolumeRequest;
import io.swarmd.csi.folders.FolderDriver;
import io.swarmd.csi.folders.FolderMounts;
import io.swarmd.csi.folders.FolderStore;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeDriversTest {

  private static final VolumeAssignment DATA = VolumeAssignment.newBuilder().setId("v1").setVolumeId("id-data")
      .setDriver(Driver.newBuilder().setName("folders:latest")).build();

  @TempDir
  Path directory;
  private FolderStore store;
  private NodeDrivers drivers;

  @BeforeEach
  void openDirectory() throws IOException {
    store = FolderStore.in(directory.resolve("store"));
    drivers = NodeDrivers.find(new RealEnvironment(), List.of(DriverDirectory.open(directory.resolve("csi"))));
  }

  @AfterEach
  void close() throws Exception {
    drivers.close();
    FolderMounts.removeBelow(directory);
  }

  private FolderDriver start(FolderDriver.Settings settings) throws IOException {
    return start("folders", settings);
  }

  private FolderDriver start(String name, FolderDriver.Settings settings) throws IOException {
    return FolderDriver.start(directory.resolve("csi").resolve(name).resolve("csi.sock"), store, settings);
  }

  private void awaitDriver() {
    await().until(() -> !drivers.offer().join().volumes().isEmpty());
  }

  /** Creates a volume and attaches it to the node, as the leader does. */
  private void createAttachedVolume() {
    drivers.call(ControllerCalls.call("folders", ControllerGrpc.getCreateVolumeMethod(), CreateVolumeRequest.newBuilder()
        .setName("data").addVolumeCapabilities(CsiConversions.capability(DATA.getAccessMode())).build())).join();
    drivers.call(ControllerCalls.call("folders", ControllerGrpc.getControllerPublishVolumeMethod(),
        ControllerPublishVolumeRequest.newBuilder().setVolumeId("id-data").setNodeId("n1")
            .setVolumeCapability(CsiConversions.capability(DATA.getAccessMode())).build())).join();
  }

  private List<String> nodeCalls() throws IOException {
    return store.methods().stream().filter(method -> method.startsWith("Node") && !method.startsWith("NodeGet")).toList();
  }

  @Test
  void describesAddedAndRemovedDrivers() throws IOException {
    assertThat(drivers.offer().join()).isEqualTo(new NodeStorage.Offer(List.of(), List.of()));

    try (FolderDriver running = start(FolderDriver.Settings.of("n1").inZone("a").withVolumesMax(5))) {
      awaitDriver();
      assertThat(drivers.offer().join()).isEqualTo(new NodeStorage.Offer(
          List.of(NodeCSIInfo.newBuilder().setPluginName("folders").setNodeId("n1").setMaxVolumesPerNode(5)
              .setAccessibleTopology(Topology.newBuilder().putSegments("zone", "a")).build()),
          List.of("folders")));
    }
    await().until(() -> drivers.offer().join().volumes().isEmpty());
  }

  @Test
  @Needs(Tools.ROOT)
  @Tag("cluster-volumes-8")
  void stagesThenPublishes() throws IOException {
    try (FolderDriver running = start(FolderDriver.Settings.of("n1"))) {
      awaitDriver();
      createAttachedVolume();

      Path mounted = drivers.mount(DATA, Map.of()).join();
      Files.writeString(mounted.resolve("hello"), "there");

      assertThat(store.volume("id-data").resolve("hello")).hasContent("there");
      assertThat(drivers.mount(DATA, Map.of()).join()).isEqualTo(mounted);
      assertThat(nodeCalls()).containsExactly("NodeStageVolume", "NodePublishVolume");
    }
  }

  @Test
  @Needs(Tools.ROOT)
  @Tag("cluster-volumes-12")
  void unpublishesThenUnstages() throws IOException {
    try (FolderDriver running = start(FolderDriver.Settings.of("n1"))) {
      awaitDriver();
      createAttachedVolume();
      Path mounted = drivers.mount(DATA, Map.of()).join();

      drivers.unmount(DATA).join();
      drivers.unmount(DATA).join();

      assertThat(mounted).doesNotExist();
      assertThat(directory.resolve("csi/folders/staged")).isEmptyDirectory();
      assertThat(nodeCalls()).containsExactly("NodeStageVolume", "NodePublishVolume", "NodeUnpublishVolume",
          "NodeUnstageVolume", "NodeUnpublishVolume", "NodeUnstageVolume");
    }
  }

  @Test
  @Needs(Tools.ROOT)
  @Tag("cluster-volumes-10")
  void aDriverWithoutStagingOnlyPublishes() throws IOException {
    try (FolderDriver running = start(FolderDriver.Settings.of("n1").withoutStaging())) {
      awaitDriver();
      createAttachedVolume();
      drivers.mount(DATA, Map.of()).join();
      drivers.unmount(DATA).join();

      assertThat(nodeCalls()).containsExactly("NodePublishVolume", "NodeUnpublishVolume");
      assertThat(store.calls()).filteredOn(call -> call.method().equals("NodePublishVolume"))
          .allSatisfy(call -> assertThat(call.request()).doesNotContain("staging_target_path"));
    }
  }

  @Test
  @Needs(Tools.ROOT)
  @Tag("cluster-volumes-34")
  @Tag("cluster-volumes-35")
  void aVolumeWhoseMountIsGoneIsMountedAgain() throws Exception {
    try (FolderDriver running = start(FolderDriver.Settings.of("n1"))) {
      awaitDriver();
      createAttachedVolume();
      drivers.mount(DATA, Map.of()).join();
      Files.writeString(store.volume("id-data").resolve("hello"), "there");

      FolderMounts.removeBelow(directory);
      Path mounted = drivers.mount(DATA, Map.of()).join();

      assertThat(mounted.resolve("hello")).hasContent("there");
      assertThat(nodeCalls()).containsExactly("NodeStageVolume", "NodePublishVolume", "NodeStageVolume", "NodePublishVolume");
    }
  }

  @Test
  @Needs(Tools.ROOT)
  void mountsReadOnlyVolumeReadOnly() throws IOException {
    try (FolderDriver running = start(FolderDriver.Settings.of("n1"))) {
      awaitDriver();
      createAttachedVolume();
      Path mounted = drivers.mount(DATA.toBuilder()
          .setAccessMode(VolumeAccessMode.newBuilder().setSharing(Sharing.READ_ONLY)).build(), Map.of()).join();

      assertThatThrownBy(() -> Files.writeString(mounted.resolve("hello"), "there"))
          .isInstanceOf(FileSystemException.class).hasMessageContaining("Read-only");
    }
  }

  @Test
  @Needs({Tools.ROOT, "losetup"})
  void aDeviceIsADeviceForTasks() throws IOException {
    VolumeAssignment disk = DATA.toBuilder().setAccessMode(
        VolumeAccessMode.newBuilder().setBlock(VolumeAccessMode.BlockVolume.getDefaultInstance())).build();
    try (FolderDriver running = start(FolderDriver.Settings.of("n1"))) {
      awaitDriver();
      createAttachedVolume();
      Path mounted = drivers.mount(disk, Map.of()).join();

      assertThat(Files.readAttributes(mounted, "unix:mode").get("mode")).asString().satisfies(
          mode -> assertThat(Integer.parseInt(mode) >> 12).isEqualTo(6));
      drivers.unmount(disk).join();
      assertThat(mounted).doesNotExist();
    }
  }

  @Test
  @Needs(Tools.ROOT)
  @Tag("cluster-volumes-36")
  void hungDriverDoesNotBlockOthers() throws IOException {
    try (FolderDriver hanging = FolderDriver.start(directory.resolve("csi/stuck/csi.sock"),
            FolderStore.in(directory.resolve("stuck")), FolderDriver.Settings.of("n1").withoutAttaching());
        FolderDriver running = start(FolderDriver.Settings.of("n1"))) {
      await().until(() -> drivers.offer().join().volumes().size() == 2);
      FolderStore.in(directory.resolve("stuck")).hang("NodeStageVolume");
      var stuck = drivers.mount(DATA.toBuilder().setDriver(Driver.newBuilder().setName("stuck")).build(), Map.of());
      await().until(() -> FolderStore.in(directory.resolve("stuck")).calls().stream()
          .anyMatch(call -> call.outcome().equals("hangs")));
      createAttachedVolume();

      assertThat(drivers.mount(DATA, Map.of()).join()).isDirectory();
      assertThat(stuck).isNotDone();
    }
  }

  @Test
  void aMissingDriverIsNamed() {
    assertThatThrownBy(() -> drivers.mount(DATA, Map.of()).join())
        .satisfies(failure -> assertThat(DriverFailure.reason(failure))
            .isEqualTo("the driver does not run on this node"))
        .satisfies(failure -> assertThat(DriverFailure.isTransient(failure)).isTrue());
  }

  @Test
  void reportsDriverRestart() throws IOException {
    AtomicInteger changes = new AtomicInteger();
    drivers.onChange(changes::incrementAndGet);
    start(FolderDriver.Settings.of("n1")).kill();
    try (FolderDriver first = start(FolderDriver.Settings.of("n1"))) {
      awaitDriver();
      int before = changes.get();

      first.kill();
      try (FolderDriver second = start(FolderDriver.Settings.of("n1"))) {
        await().until(() -> changes.get() > before);
      }
    }
  }

  @Test
  @Needs(Tools.ROOT)
  void restartedDriverRepairsItsMounts() throws IOException {
    try (FolderDriver first = start(FolderDriver.Settings.of("n1"))) {
      awaitDriver();
      createAttachedVolume();
      Path mounted = drivers.mount(DATA, Map.of()).join();

      first.kill();
      try (FolderDriver second = start(FolderDriver.Settings.of("n1"))) {
        await().untilAsserted(() -> {
          assertThat(drivers.mount(DATA, Map.of()).join()).isEqualTo(mounted);
          assertThat(nodeCalls()).filteredOn("NodePublishVolume"::equals).hasSizeGreaterThan(1);
        });
      }
    }
  }
}
