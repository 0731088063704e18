package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.swarmd.api.ControlGrpc.ControlBlockingStub;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.GetVolumeRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.RemoveVolumeRequest;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeSpec;
import io.swarmd.csi.folders.FolderDriver;
import io.swarmd.csi.folders.FolderStore;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes with CSI plugins and processes that write to volumes: everything is real but the storage. */
@Needs({Tools.ROOT, "unshare", "mount"})
@Timeout(180)
class ClusterVolumesTest {

  @TempDir
  private Path base;
  private final List<FolderDriver> drivers = new ArrayList<>();
  private LocalSwarm swarm;
  private FolderStore store;

  @BeforeEach
  void createSwarm() throws IOException {
    store = FolderStore.in(base.resolve("store"));
    swarm = new LocalSwarm(base);
    start("m1");
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> !swarm.cluster("m1").getId().isEmpty());
    start("w1", "--join-addr", swarm.address("m1"), "--join-token",
        swarm.cluster("m1").getRootCa().getJoinTokens().getWorker());
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> nodes().stream()
        .filter(node -> node.getStatus().getState() == NodeStatus.State.READY
            && node.getDescription().getCsiControllersCount() == 1).count() == 2);
  }

  private void start(String name, String... flags) throws IOException {
    Path directory = base.resolve(name + "-csi");
    drivers.add(FolderDriver.start(directory.resolve("d").resolve("csi.sock"), store, FolderDriver.Settings.of("csi-" + name)));
    List<String> all = new ArrayList<>(List.of("--executor", "process", "--csi-dir", directory.toString()));
    all.addAll(List.of(flags));
    swarm.start(name, all.toArray(String[]::new));
  }

  /** What is still mounted would keep the directory from being deleted. */
  @AfterEach
  void stop() throws IOException {
    control().listVolumes(ListVolumesRequest.getDefaultInstance()).getVolumesList().forEach(volume ->
        control().removeVolume(RemoveVolumeRequest.newBuilder().setVolumeId(volume.getId()).setForce(true).build()));
    await().atMost(WAIT_TIMEOUT).until(() -> Files.readString(Path.of("/proc/self/mountinfo")).lines()
        .noneMatch(mount -> mount.contains(base.toString())));
    swarm.close();
    for (FolderDriver driver : drivers) {
      driver.close();
    }
  }

  private ControlBlockingStub control() {
    return swarm.control("m1");
  }

  private List<Node> nodes() {
    return control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
  }

  private String createVolume(String name) {
    VolumeSpec.Builder spec = VolumeSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getDriverBuilder().setName("d");
    spec.getAccessModeBuilder().setMount(VolumeAccessMode.MountVolume.getDefaultInstance());
    return control().createVolume(CreateVolumeRequest.newBuilder().setSpec(spec).build()).getVolume().getId();
  }

  private Volume volume(String id) {
    return control().getVolume(GetVolumeRequest.newBuilder().setVolumeId(id).build()).getVolume();
  }

  /** Each task adds the name of its node to a file in the volume. */
  private String createService() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("db");
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage("host").addEnv("NODE={{.Node.Hostname}}")
        .addAllCommand(List.of("sh", "-c", "echo $NODE >> " + base + "/data/log; exec sleep 1000"))
        .addMounts(Mount.newBuilder().setType(Mount.Type.CLUSTER).setSource("data").setTarget(base + "/data"));
    return control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build()).getService().getId();
  }

  private Optional<Task> running() {
    return control().listTasks(ListTasksRequest.getDefaultInstance()).getTasksList().stream()
        .filter(task -> task.getStatus().getState() == TaskState.RUNNING && task.getDesiredState() == TaskState.RUNNING)
        .findFirst();
  }

  private void drain(String nodeId) {
    swarm.updateNode("m1", nodeId, spec -> spec.setAvailability(Availability.DRAIN));
  }

  @Test
  @Tag("cluster-volumes-8")
  @Tag("cluster-volumes-12")
  @Tag("cluster-volumes-13")
  void aVolumeFollowsItsTaskAndKeepsItsContent() throws IOException {
    String data = createVolume("data");
    String service = createService();
    await().atMost(WAIT_TIMEOUT).until(() -> running().isPresent());
    String first = running().orElseThrow().getNodeId();

    // A task counts as running before its command has done anything.
    Path log = store.volume("id-data").resolve("log");
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> Files.size(log) > 0);
    drain(first);
    await().atMost(WAIT_TIMEOUT).until(() -> running().filter(task -> !task.getNodeId().equals(first)).isPresent());
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(Files.readAllLines(log)).containsExactlyInAnyOrder("m1", "w1"));

    control().removeService(RemoveServiceRequest.newBuilder().setServiceId(service).build());
    await().atMost(WAIT_TIMEOUT).until(() -> volume(data).getPublishStatusCount() == 0);
    control().removeVolume(RemoveVolumeRequest.newBuilder().setVolumeId(data).build());
    await().atMost(WAIT_TIMEOUT).until(() -> control().listVolumes(ListVolumesRequest.getDefaultInstance())
        .getVolumesCount() == 0);
    assertThat(store.volume("id-data")).doesNotExist();
    List<String> inUse = List.of("ControllerPublishVolume", "NodeStageVolume", "NodePublishVolume", "NodeUnpublishVolume",
        "NodeUnstageVolume", "ControllerUnpublishVolume");
    List<String> all = new ArrayList<>(List.of("CreateVolume"));
    all.addAll(inUse);
    all.addAll(inUse);
    all.add("DeleteVolume");
    assertThat(store.calls().stream().filter(FolderStore.Call::succeeded).map(FolderStore.Call::method)
        .filter(method -> method.endsWith("Volume"))).containsExactlyElementsOf(all);
  }

  @Test
  @Tag("cluster-volumes-3")
  void theDriversReasonIsShown() throws IOException {
    store.fail("CreateVolume", Status.Code.OUT_OF_RANGE);
    String data = createVolume("data");
    await().atMost(WAIT_TIMEOUT).until(() -> !volume(data).getMessage().isEmpty());
    assertThat(volume(data).getMessage()).isEqualTo("CSI plugin d: the test wants CreateVolume to fail");
    createService();
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(control().listTasks(ListTasksRequest.getDefaultInstance())
        .getTasks(0).getStatus().getErr()).contains("volume data is not created yet: CSI plugin d: the test wants"));
  }
}
