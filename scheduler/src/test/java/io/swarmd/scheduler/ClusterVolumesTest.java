package io.swarmd.scheduler;

import static io.swarmd.scheduler.Samples.moved;
import static io.swarmd.scheduler.Samples.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Topology;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAccessMode.Scope;
import io.swarmd.api.VolumeAccessMode.Sharing;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumePublishStatus.State;
import io.swarmd.api.VolumeSpec.VolumeAvailability;
import io.swarmd.model.volume.VolumeStates;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.LoopOnState;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which tasks get which cluster volumes, and why others wait. */
class ClusterVolumesTest {

  private final LoopOnState cluster = new LoopOnState(new Scheduler()).start().put(Table.SERVICE, service("s", 1));

  private static Node node(String id, Consumer<NodeCSIInfo.Builder> driver) {
    NodeCSIInfo.Builder info = NodeCSIInfo.newBuilder().setPluginName("d").setNodeId("csi-" + id);
    driver.accept(info);
    return Samples.swarmd(id).toBuilder()
        .setDescription(Samples.swarmd(id).getDescription().toBuilder().addCsiInfo(info)).build();
  }

  private static Node node(String id) {
    return node(id, info -> { });
  }

  private static Volume volume(String name, Scope scope, Sharing sharing, Consumer<Volume.Builder> more) {
    Volume.Builder volume = Volume.newBuilder().setId("id-" + name);
    volume.getSpecBuilder().getDriverBuilder().setName("d");
    volume.getSpecBuilder().getAnnotationsBuilder().setName(name);
    volume.getSpecBuilder().getAccessModeBuilder().setScope(scope).setSharing(sharing);
    volume.getVolumeInfoBuilder().setVolumeId("csi-" + name);
    more.accept(volume);
    return volume.build();
  }

  private static Volume volume(String name, Scope scope, Sharing sharing) {
    return volume(name, scope, sharing, volume -> { });
  }

  private static Volume exclusiveVolume(String name) {
    return volume(name, Scope.SINGLE_NODE, Sharing.NONE);
  }

  private static Mount mount(String source, boolean readOnly) {
    return Mount.newBuilder().setType(Mount.Type.CLUSTER).setSource(source).setTarget("/" + source).setReadonly(readOnly).build();
  }

  /** Each task has a spec of its own, as it would be in another service. */
  private static Task task(String id, Mount... mounts) {
    return Samples.pending(id, "s", spec -> spec.getContainerBuilder().setHostname(id).addAllMounts(List.of(mounts)));
  }

  private static Task writer(String id, String source) {
    return task(id, mount(source, false));
  }

  private static Task reader(String id, String source) {
    return task(id, mount(source, true));
  }

  private String nodeOf(String task) {
    return cluster.get(Table.TASK, task).getNodeId();
  }

  private String errorOf(String task) {
    return cluster.get(Table.TASK, task).getStatus().getErr();
  }

  private List<String> volumesOf(String task) {
    return cluster.get(Table.TASK, task).getVolumesList().stream().map(VolumeAttachment::getId).toList();
  }

  private void change(String volume, Consumer<Volume.Builder> change) {
    Volume.Builder changed = cluster.get(Table.VOLUME, "id-" + volume).toBuilder();
    change.accept(changed);
    cluster.put(Table.VOLUME, changed.build()).settle();
  }

  private void end(String task) {
    Task running = cluster.get(Table.TASK, task);
    cluster.put(Table.TASK, running.toBuilder()
        .setStatus(running.getStatus().toBuilder().setState(TaskState.SHUTDOWN).setAppliedBy("m")).build()).settle();
  }

  @Test
  @Tag("scheduling-60")
  void publishIsRequestedInPlacementUnit() {
    cluster.put(Table.NODE, node("n1")).put(Table.VOLUME, exclusiveVolume("data")).put(Table.TASK, writer("a", "data"));
    assertThat(cluster.proposed()).hasSize(1);
    cluster.settle();
    assertThat(cluster.get(Table.TASK, "a").getVolumesList()).containsExactly(
        VolumeAttachment.newBuilder().setId("id-data").setSource("data").setTarget("/data").build());
    assertThat(cluster.get(Table.VOLUME, "id-data").getPublishStatusList()).containsExactly(VolumePublishStatus.newBuilder()
        .setNodeId("n1").setState(State.PENDING_PUBLISH).setCsiNodeId("csi-n1").build());
  }

  @Test
  @Tag("scheduling-55")
  void aVolumeForOneNodeThatIsInUseFitsOnNoOther() {
    cluster.put(Table.NODE, node("n1")).put(Table.VOLUME, volume("data", Scope.SINGLE_NODE, Sharing.ALL));
    cluster.put(Table.TASK, writer("a", "data")).settle();
    cluster.put(Table.NODE, node("n2")).put(Table.TASK, writer("b", "data")).settle();
    assertThat(nodeOf("b")).as("although n2 has fewer tasks").isEqualTo("n1");
  }

  @Test
  @Tag("cluster-volumes-14")
  @Tag("scheduling-56")
  void aVolumeThatIsNotSharedHasOneUserAtATime() {
    cluster.put(Table.NODE, node("n1"), node("n2")).put(Table.VOLUME, exclusiveVolume("data"));
    cluster.put(Table.TASK, writer("a", "data"), writer("b", "data")).settle();
    assertThat(Stream.of("a", "b").filter(task -> !nodeOf(task).isEmpty())).containsExactly("a");
    assertThat(errorOf("b")).isEqualTo("no suitable node (volume data is in use by task .n1.a: "
        + "cannot fulfill requested CSI volume mounts on 2 nodes)");
    end("a");
    assertThat(nodeOf("b")).as("where the volume still is").isEqualTo(nodeOf("a"));
  }

  @Test
  @Tag("cluster-volumes-15")
  @Tag("scheduling-56")
  void aVolumeForOneWriterHasManyReaders() {
    cluster.put(Table.NODE, node("n1"), node("n2")).put(Table.VOLUME, volume("data", Scope.MULTI_NODE, Sharing.ONE_WRITER));
    cluster.put(Table.TASK, writer("w1", "data"), reader("r1", "data"), reader("r2", "data"), writer("w2", "data")).settle();
    assertThat(List.of(nodeOf("w1"), nodeOf("r1"), nodeOf("r2"))).doesNotContain("");
    assertThat(errorOf("w2")).contains("volume data is written to by task .n1.w1");
    end("w1");
    assertThat(nodeOf("w2")).isNotEmpty();
  }

  @Test
  @Tag("cluster-volumes-16")
  @Tag("scheduling-57")
  void aReadOnlyVolumeIsMountedReadOnly() {
    cluster.put(Table.NODE, node("n1"), node("n2")).put(Table.VOLUME, volume("data", Scope.MULTI_NODE, Sharing.READ_ONLY));
    cluster.put(Table.TASK, writer("w", "data"), reader("r", "data")).settle();
    assertThat(nodeOf("r")).isNotEmpty();
    assertThat(errorOf("w")).contains("volume data can only be mounted read-only");
  }

  @Test
  @Tag("cluster-volumes-18")
  @Tag("scheduling-59")
  void freeVolumesOfAGroupAreSpread() {
    Volume[] group = Stream.of("v1", "v2", "v3").map(name -> volume(name, Scope.SINGLE_NODE, Sharing.ALL,
        volume -> volume.getSpecBuilder().setGroup("g"))).toArray(Volume[]::new);
    cluster.put(Table.NODE, node("n1")).put(Table.VOLUME, group);
    cluster.put(Table.TASK, writer("a", "group:g"), writer("b", "group:g"), writer("c", "group:g")).settle();
    assertThat(Stream.of("a", "b", "c").flatMap(task -> volumesOf(task).stream()))
        .containsExactlyInAnyOrder("id-v1", "id-v2", "id-v3");
    cluster.put(Table.TASK, task("d", mount("group:g", true), mount("group:g", false), mount("v2", false))).settle();
    assertThat(volumesOf("d")).as("different volumes for one task").containsExactly("id-v3", "id-v1", "id-v2");
  }

  @Test
  @Tag("cluster-volumes-19")
  void allVolumesOfATaskMustBeAvailable() {
    cluster.put(Table.NODE, node("n1")).put(Table.VOLUME, exclusiveVolume("data"));
    cluster.put(Table.TASK, task("a", mount("data", false), mount("logs", false))).settle();
    assertThat(errorOf("a")).isEqualTo(
        "no suitable node (there is no volume logs: cannot fulfill requested CSI volume mounts on 1 node)");
    assertThat(cluster.get(Table.VOLUME, "id-data").getPublishStatusList()).isEmpty();
    cluster.put(Table.VOLUME, exclusiveVolume("logs")).settle();
    assertThat(volumesOf("a")).containsExactly("id-data", "id-logs");
  }

  @Test
  @Tag("cluster-volumes-20")
  @Tag("cluster-volumes-21")
  void globalTasksRunWhereTheDriverIs() {
    cluster.put(Table.NODE, node("n1"), Samples.swarmd("without"))
        .put(Table.VOLUME, volume("data", Scope.MULTI_NODE, Sharing.ALL));
    cluster.put(Table.TASK, writer("a", "data").toBuilder().setNodeId("n1").build(),
        writer("b", "data").toBuilder().setNodeId("without").build()).settle();
    assertThat(volumesOf("a")).containsExactly("id-data");
    assertThat(errorOf("b")).isEqualTo("no CSI plugin d: cannot fulfill requested CSI volume mounts on 1 node");
    cluster.put(Table.TASK, writer("c", "data")).settle();
    assertThat(nodeOf("c")).isEqualTo("n1");
  }

  @Test
  void aGlobalTaskUsesItsVolumeAsOthersDo() {
    cluster.put(Table.NODE, node("n1")).put(Table.VOLUME, exclusiveVolume("data"));
    cluster.put(Table.TASK, writer("global", "data").toBuilder().setNodeId("n1").build()).settle();
    cluster.put(Table.TASK, writer("b", "data")).settle();
    assertThat(errorOf("b")).contains("volume data is in use by task .n1.global");
    end("global");
    assertThat(nodeOf("b")).isEqualTo("n1");
  }

  @Test
  @Tag("cluster-volumes-22")
  @Tag("scheduling-58")
  void aNodeMustReachTheVolume() {
    Topology a = Topology.newBuilder().putSegments("zone", "a").build();
    Topology b = Topology.newBuilder().putSegments("zone", "b").putSegments("rack", "1").build();
    cluster.put(Table.NODE, node("n1", info -> info.setAccessibleTopology(b)), node("n2", info -> info.setAccessibleTopology(a)),
        node("nowhere"));
    cluster.put(Table.VOLUME, volume("data", Scope.SINGLE_NODE, Sharing.ALL,
        volume -> volume.getVolumeInfoBuilder().addAccessibleTopology(a)));
    cluster.put(Table.TASK, writer("a", "data")).settle();
    assertThat(nodeOf("a")).isEqualTo("n2");
    cluster.put(Table.VOLUME, volume("far", Scope.SINGLE_NODE, Sharing.ALL,
        volume -> volume.getVolumeInfoBuilder().addAccessibleTopologyBuilder().putSegments("zone", "c")));
    cluster.put(Table.TASK, writer("b", "far")).settle();
    assertThat(errorOf("b")).isEqualTo(
        "no suitable node (volume far is not accessible there: cannot fulfill requested CSI volume mounts on 3 nodes)");
  }

  @Test
  @Tag("cluster-volumes-23")
  void respectsDriverVolumeLimit() {
    cluster.put(Table.NODE, node("n1", info -> info.setMaxVolumesPerNode(1)), node("n2", info -> info.setMaxVolumesPerNode(1)));
    cluster.put(Table.VOLUME, exclusiveVolume("v1"), exclusiveVolume("v2"), exclusiveVolume("v3"));
    cluster.put(Table.TASK, writer("a", "v1")).settle();
    cluster.put(Table.TASK, writer("b", "v2")).settle();
    cluster.put(Table.TASK, writer("c", "v3")).settle();
    assertThat(List.of(nodeOf("a"), nodeOf("b"))).containsExactlyInAnyOrder("n1", "n2");
    assertThat(errorOf("c")).contains("CSI plugin d has reached its per-node volume limit of 1");
    cluster.put(Table.NODE, node("n3", info -> info.setMaxVolumesPerNode(2)));
    cluster.put(Table.TASK, task("d", mount("v3", false), mount("v4", false)));
    assertThat(nodeOf("c")).isEmpty();
    cluster.settle();
    assertThat(nodeOf("c")).isEqualTo("n3");
  }

  @Test
  @Tag("cluster-volumes-24")
  void aPausedVolumeTakesNoNewTasks() {
    cluster.put(Table.NODE, node("n1")).put(Table.VOLUME, volume("data", Scope.SINGLE_NODE, Sharing.ALL));
    cluster.put(Table.TASK, writer("a", "data")).settle();
    change("data", volume -> volume.getSpecBuilder().setAvailability(VolumeAvailability.PAUSE));
    cluster.put(Table.TASK, writer("b", "data")).settle();
    assertThat(nodeOf("a")).isEqualTo("n1");
    assertThat(errorOf("b")).contains("volume data takes no new tasks: its availability is pause");
    change("data", volume -> volume.getSpecBuilder().setAvailability(VolumeAvailability.ACTIVE));
    assertThat(nodeOf("b")).isEqualTo("n1");
  }

  @Test
  @Tag("cluster-volumes-13")
  void singleNodeVolumeIsDetachedBeforeMoving() {
    cluster.put(Table.NODE, node("n1")).put(Table.VOLUME, volume("data", Scope.SINGLE_NODE, Sharing.ALL));
    cluster.put(Table.TASK, writer("a", "data")).settle();
    change("data", volume -> volume.getPublishStatusBuilder(0).setState(State.PENDING_NODE_UNPUBLISH));
    cluster.put(Table.NODE, node("n2")).put(Table.TASK, writer("b", "data")).settle();
    end("a");
    assertThat(errorOf("b")).isEqualTo("no suitable node (volume data is being detached from node n1: "
        + "cannot fulfill requested CSI volume mounts on 2 nodes)");
    change("data", Volume.Builder::clearPublishStatus);
    assertThat(nodeOf("b")).isNotEmpty();
  }

  @Test
  @Tag("cluster-volumes-31")
  void aNodeThatIsDownKeepsItsVolume() {
    cluster.put(Table.NODE, node("n1")).put(Table.VOLUME, exclusiveVolume("data"));
    cluster.put(Table.TASK, moved(writer("a", "data"), TaskState.PENDING)).settle();
    Node.Builder down = node("n1").toBuilder();
    down.getStatusBuilder().setState(NodeStatus.State.DOWN);
    cluster.put(Table.NODE, down.build(), node("n2")).put(Table.TASK, writer("b", "data")).settle();
    assertThat(errorOf("b")).isEqualTo("no suitable node (1 node not available for new tasks; volume data may still be in use on "
        + "node n1, which is down: start it, or remove it from the swarm: cannot fulfill requested CSI volume mounts on 1 node)");
    Task lost = cluster.get(Table.TASK, "a");
    cluster.put(Table.TASK, moved(lost, TaskState.ORPHANED)).settle();
    assertThat(nodeOf("b")).as("a lost task may still run").isEmpty();
    cluster.delete(Table.TASK, "a").settle();
    assertThat(nodeOf("b")).as("the volume is still there").isEmpty();
    change("data", Volume.Builder::clearPublishStatus);
    assertThat(nodeOf("b")).isEqualTo("n2");
  }

  /** The manager only knows that it wants the task to end. */
  @Test
  void aRejectedWriterCountsUntilItsNodeConfirms() {
    cluster.put(Table.NODE, node("n1"), node("n2")).put(Table.VOLUME, volume("data", Scope.MULTI_NODE, Sharing.ONE_WRITER));
    cluster.put(Table.TASK, writer("a", "data")).settle();
    Task rejected = moved(cluster.get(Table.TASK, "a"), TaskState.REJECTED);
    cluster.put(Table.TASK, rejected).put(Table.TASK, writer("b", "data")).settle();
    assertThat(nodeOf("b")).isEmpty();
    cluster.put(Table.TASK, rejected.toBuilder().setStatus(rejected.getStatus().toBuilder().setAppliedBy("m")).build()).settle();
    assertThat(nodeOf("b")).isNotEmpty();
  }

  @Test
  void twoDecisionsInFlightNeverShareAVolume() {
    cluster.put(Table.NODE, node("n1"), node("n2")).put(Table.VOLUME, exclusiveVolume("data"));
    cluster.put(Table.TASK, writer("a", "data"));
    cluster.put(Table.TASK, writer("b", "data"));
    cluster.settle();
    assertThat(Stream.of("a", "b").filter(task -> !nodeOf(task).isEmpty())).hasSize(1);
    assertThat(cluster.get(Table.VOLUME, "id-data").getPublishStatusCount()).isEqualTo(1);
  }

  @Test
  void aDecisionOnAVolumeThatHasChangedIsRepeated() {
    cluster.put(Table.NODE, node("n1"), node("n2")).put(Table.VOLUME, exclusiveVolume("data"))
        .put(Table.TASK, writer("a", "data"));
    change("data", volume -> volume.getSpecBuilder().setAvailability(VolumeAvailability.DRAIN));
    assertThat(nodeOf("a")).isEmpty();
    assertThat(VolumeStates.on("n1", cluster.get(Table.VOLUME, "id-data"))).isEmpty();
  }

  @Test
  void manyNodesGetAVolumeTogether() {
    cluster.put(Table.NODE, Stream.of("n1", "n2", "n3", "n4").map(ClusterVolumesTest::node).toArray(Node[]::new));
    cluster.put(Table.VOLUME, volume("data", Scope.MULTI_NODE, Sharing.ALL));
    cluster.put(Table.TASK, Stream.of("a", "b", "c", "d").map(id -> writer(id, "data")).toArray(Task[]::new));
    assertThat(cluster.proposed()).hasSize(4);
    cluster.settle();
    assertThat(cluster.unitsWritten()).isEqualTo(4);
    assertThat(cluster.get(Table.VOLUME, "id-data").getPublishStatusCount()).isEqualTo(4);
  }
}
