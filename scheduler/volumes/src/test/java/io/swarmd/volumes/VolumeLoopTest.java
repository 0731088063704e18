package io.swarmd.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.Topology;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumePublishStatus.State;
import io.swarmd.api.VolumeSecret;
import io.swarmd.api.csi.CreateVolumeRequest;
import io.swarmd.model.volume.VolumeStates;
import io.swarmd.store.Table;
import io.swarmd.store.backup.Drill;
import io.swarmd.store.fixture.LoopOnState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How volumes are created, attached, detached and deleted. */
class VolumeLoopTest {

  private final ScriptedDriver drivers = new ScriptedDriver();
  private LoopOnState cluster =
      new LoopOnState(new VolumeLoop(drivers), node("n1"), node("n2"), node("n3")).start().settle();

  private static Node node(String id) {
    Node.Builder node = Node.newBuilder().setId(id);
    node.getStatusBuilder().setState(NodeStatus.State.READY);
    node.getSpecBuilder().setAvailability(Availability.ACTIVE);
    node.getDescriptionBuilder().setHostname(id).addCsiControllers("d").addCsiControllers("slow")
        .addCsiInfo(NodeCSIInfo.newBuilder().setPluginName("d").setNodeId("csi-" + id));
    return node.build();
  }

  private static Volume volume(String name, String driver, Consumer<Volume.Builder> more) {
    Volume.Builder volume = Volume.newBuilder().setId(name);
    volume.getSpecBuilder().getAnnotationsBuilder().setName(name);
    volume.getSpecBuilder().getDriverBuilder().setName(driver);
    volume.getSpecBuilder().getAccessModeBuilder().setMount(VolumeAccessMode.MountVolume.getDefaultInstance());
    more.accept(volume);
    return volume.build();
  }

  private static Volume volume(String name) {
    return volume(name, "d", volume -> { });
  }

  /** A created volume that is on these nodes. */
  private static Volume created(String name, VolumePublishStatus... statuses) {
    return volume(name, "d", volume -> {
      volume.getVolumeInfoBuilder().setVolumeId("storage-of-" + name);
      volume.addAllPublishStatus(List.of(statuses));
    });
  }

  private static VolumePublishStatus on(String node, State state) {
    return VolumePublishStatus.newBuilder().setNodeId(node).setCsiNodeId("csi-" + node).setState(state).build();
  }

  private static Task task(String id, String node, String volume, TaskState state) {
    Task.Builder task = Task.newBuilder().setId(id).setNodeId(node).setServiceId("s").setDesiredState(TaskState.RUNNING)
        .setStatus(TaskStatus.newBuilder().setState(state).setAppliedBy("m"));
    task.getSpecBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.CLUSTER).setSource(volume);
    return node.isEmpty() ? task.build() : task.addVolumes(VolumeAttachment.newBuilder().setId(volume)).build();
  }

  private Volume stored(String id) {
    return cluster.get(Table.VOLUME, id);
  }

  private State stateOn(String node, String volume) {
    return VolumeStates.on(node, stored(volume)).orElseThrow().getState();
  }

  private boolean isGone(String volume) {
    return cluster.state().get(Table.VOLUME, volume).isEmpty();
  }

  @Test
  @Tag("cluster-volumes-1")
  void driverReceivesVolumeSpec() {
    cluster.put(Table.SECRET, Secret.newBuilder().setId("s1")
        .setSpec(io.swarmd.api.SecretSpec.newBuilder().setData(ByteString.copyFromUtf8("hush"))).build());
    cluster.put(Table.VOLUME, volume("data", "d", volume -> {
      volume.getSpecBuilder().getDriverBuilder().putOptions("fast", "yes");
      volume.getSpecBuilder().getCapacityRangeBuilder().setRequiredBytes(5).setLimitBytes(9);
      volume.getSpecBuilder().getAccessibilityRequirementsBuilder().addRequisiteBuilder().putSegments("zone", "a");
      volume.getSpecBuilder().addSecrets(VolumeSecret.newBuilder().setKey("password").setSecret("s1"));
    })).settle();
    CreateVolumeRequest request = (CreateVolumeRequest) drivers.requests.getFirst();
    assertThat(request.getName()).isEqualTo("data");
    assertThat(request.getCapacityRange().getRequiredBytes()).isEqualTo(5);
    assertThat(request.getCapacityRange().getLimitBytes()).isEqualTo(9);
    assertThat(request.getParametersMap()).containsExactly(java.util.Map.entry("fast", "yes"));
    assertThat(request.getSecretsMap()).containsExactly(java.util.Map.entry("password", "hush"));
    assertThat(request.getAccessibilityRequirements().getRequisite(0).getSegmentsMap()).containsEntry("zone", "a");
    assertThat(stored("data").getVolumeInfo().getVolumeId()).isEqualTo("storage-of-data");
    assertThat(stored("data").getVolumeInfo().getCapacityBytes()).isEqualTo(5);
  }

  @Test
  @Tag("cluster-volumes-2")
  void missingDriverIsReportedAndOthersContinue() {
    cluster.put(Table.VOLUME, volume("lost", "nobody", volume -> { }), volume("data")).settle();
    assertThat(stored("lost").getMessage()).isEqualTo("CSI plugin nobody: its controller is not running on any available node");
    assertThat(VolumeStates.isCreated(stored("data"))).isTrue();
    Node late = node("n4").toBuilder()
        .setDescription(node("n4").getDescription().toBuilder().addCsiControllers("nobody:latest")).build();
    cluster.put(Table.NODE, late).settle();
    assertThat(VolumeStates.isCreated(stored("lost"))).isTrue();
    assertThat(stored("lost").getMessage()).isEmpty();
  }

  @Test
  @Tag("cluster-volumes-3")
  void permanentFailureIsNotRetried() {
    drivers.fail("CreateVolume", Status.OUT_OF_RANGE.withDescription("too large"));
    cluster.put(Table.VOLUME, volume("data")).settle();
    assertThat(stored("data").getMessage()).isEqualTo("CSI plugin d: too large");
    drivers.takeCalls();
    cluster.pass(Duration.ofDays(1)).settle();
    assertThat(drivers.takeCalls()).isEmpty();
    cluster.put(Table.VOLUME, stored("data").toBuilder().setPendingDelete(true).build()).settle();
    assertThat(isGone("data")).as("there is no storage to delete").isTrue();
  }

  @Test
  @Tag("cluster-volumes-4")
  void transientFailureIsRetried() {
    drivers.fail("CreateVolume", Status.UNAVAILABLE.withDescription("one"), Status.UNAVAILABLE.withDescription("two"));
    cluster.put(Table.VOLUME, volume("data")).settle();
    assertThat(stored("data").getMessage()).isEqualTo("CSI plugin d: one");
    cluster.pass(Duration.ofMillis(99)).settle();
    assertThat(drivers.takeCalls()).containsExactly("capabilities", "create data");
    cluster.pass(Duration.ofMillis(1)).settle().pass(Duration.ofMillis(199)).settle();
    assertThat(drivers.takeCalls()).containsExactly("create data");
    cluster.pass(Duration.ofMillis(1)).settle();
    assertThat(drivers.takeCalls()).containsExactly("create data");
    assertThat(stored("data").getMessage()).isEmpty();
    cluster.pass(Duration.ofDays(1)).settle();
    assertThat(drivers.takeCalls()).isEmpty();
  }

  @Test
  @Tag("scheduling-61")
  void aVolumeIsAttachedWhereATaskWantsItAndDetachedAfterwards() {
    cluster.put(Table.TASK, task("t", "n1", "data", TaskState.ASSIGNED));
    cluster.put(Table.VOLUME, created("data", on("n1", State.PENDING_PUBLISH))).settle();
    assertThat(drivers.takeCalls()).containsExactly("capabilities", "attach storage-of-data to csi-n1");
    assertThat(stored("data").getPublishStatus(0).getPublishContextMap()).containsEntry("device", "1");
    cluster.put(Table.TASK, task("t", "n1", "data", TaskState.SHUTDOWN).toBuilder()
        .setDesiredState(TaskState.SHUTDOWN).build()).settle();
    assertThat(stateOn("n1", "data")).isEqualTo(State.PENDING_NODE_UNPUBLISH);
    assertThat(drivers.takeCalls()).as("the node unmounts it first").isEmpty();
    cluster.put(Table.VOLUME, created("data", on("n1", State.PENDING_UNPUBLISH))).settle();
    assertThat(drivers.takeCalls()).containsExactly("detach storage-of-data from csi-n1");
    assertThat(stored("data").getPublishStatusList()).isEmpty();
  }

  @Test
  @Tag("scheduling-62")
  void anAttachmentThatFailsIsTriedAgainAndUndoesNoOther() {
    drivers.fail("ControllerPublishVolume", Status.UNAVAILABLE.withDescription("busy"));
    Volume.Builder shared = created("data", on("n1", State.PENDING_PUBLISH), on("n2", State.PENDING_PUBLISH)).toBuilder();
    shared.getSpecBuilder().getAccessModeBuilder().setScope(VolumeAccessMode.Scope.MULTI_NODE)
        .setSharing(VolumeAccessMode.Sharing.ALL);
    cluster.put(Table.TASK, task("t", "n1", "data", TaskState.ASSIGNED), task("u", "n2", "data", TaskState.ASSIGNED));
    cluster.put(Table.VOLUME, shared.build()).settle();
    assertThat(stateOn("n1", "data")).isEqualTo(State.PENDING_PUBLISH);
    assertThat(stateOn("n2", "data")).isEqualTo(State.PUBLISHED);
    drivers.takeCalls();
    cluster.pass(Duration.ofMillis(100)).settle();
    assertThat(drivers.takeCalls()).containsExactly("attach storage-of-data to csi-n1");
    assertThat(stateOn("n1", "data")).isEqualTo(State.PUBLISHED);
  }

  @Test
  @Tag("cluster-volumes-9")
  void skipsAttachIfUnsupported() {
    drivers.onlyCreates();
    cluster.put(Table.TASK, task("t", "n1", "data", TaskState.ASSIGNED));
    cluster.put(Table.VOLUME, created("data", on("n1", State.PENDING_PUBLISH), on("n2", State.PENDING_UNPUBLISH))).settle();
    assertThat(drivers.takeCalls()).containsExactly("capabilities");
    assertThat(stateOn("n1", "data")).isEqualTo(State.PUBLISHED);
    assertThat(stored("data").getPublishStatusCount()).isEqualTo(1);
  }

  @Test
  void aDriverWithoutAControllerMountsWhatExists() {
    drivers.fail("ControllerGetCapabilities", Status.UNIMPLEMENTED.withDescription("unknown service"));
    cluster.put(Table.VOLUME, volume("data")).settle();
    assertThat(stored("data").getVolumeInfo().getVolumeId()).isEqualTo("data");
    cluster.put(Table.VOLUME, stored("data").toBuilder().setPendingDelete(true).build()).settle();
    assertThat(isGone("data")).isTrue();
    assertThat(drivers.takeCalls()).containsExactly("capabilities");
  }

  @Test
  @Tag("cluster-volumes-13")
  void aVolumeForOneNodeIsDetachedBeforeItIsAttachedElsewhere() {
    drivers.fail("ControllerUnpublishVolume", Status.INVALID_ARGUMENT.withDescription("busy"));
    cluster.put(Table.TASK, task("t", "n2", "data", TaskState.ASSIGNED));
    cluster.put(Table.VOLUME, created("data", on("n1", State.PENDING_UNPUBLISH), on("n2", State.PENDING_PUBLISH))).settle();
    assertThat(stored("data").getPublishStatus(0).getMessage())
        .isEqualTo("error unpublishing volume: CSI plugin d: busy");
    assertThat(stateOn("n2", "data")).isEqualTo(State.PENDING_PUBLISH);
    cluster.pass(Duration.ofMillis(100)).settle();
    assertThat(drivers.takeCalls()).containsExactly("capabilities", "detach storage-of-data from csi-n1",
        "detach storage-of-data from csi-n1", "attach storage-of-data to csi-n2");
  }

  @Test
  void anUnusedVolumeWaitsALittleForTheNextTaskOfItsService() {
    cluster.put(Table.VOLUME, created("data", on("n1", State.PUBLISHED)), created("logs", on("n1", State.PUBLISHED)));
    cluster.put(Table.TASK, task("t", "n1", "data", TaskState.RUNNING), task("u", "n1", "logs", TaskState.RUNNING)).settle();
    cluster.put(Table.TASK, task("t", "n1", "data", TaskState.FAILED), task("u", "n1", "logs", TaskState.FAILED)).settle();
    assertThat(stateOn("n1", "data")).isEqualTo(State.PUBLISHED);
    cluster.put(Table.TASK, task("next", "n1", "data", TaskState.ASSIGNED)).settle();
    cluster.pass(VolumeLoop.UNUSED_GRACE).settle();
    assertThat(stateOn("n1", "data")).isEqualTo(State.PUBLISHED);
    assertThat(stateOn("n1", "logs")).as("nobody came").isEqualTo(State.PENDING_NODE_UNPUBLISH);
  }

  /** Docker Engines unmount a volume at once, whatever still runs. */
  @Test
  void aRejectedTaskKeepsItsVolumeUntilItHasEnded() {
    Task rejected = task("t", "n1", "data", TaskState.REJECTED);
    cluster.put(Table.VOLUME, created("data", on("n1", State.PUBLISHED))).put(Table.TASK,
        rejected.toBuilder().setStatus(rejected.getStatus().toBuilder().clearAppliedBy())
            .setDesiredState(TaskState.SHUTDOWN).build()).settle();
    assertThat(stateOn("n1", "data")).isEqualTo(State.PUBLISHED);
    cluster.put(Table.TASK, rejected.toBuilder().setDesiredState(TaskState.SHUTDOWN).build()).settle();
    assertThat(stateOn("n1", "data")).isEqualTo(State.PENDING_NODE_UNPUBLISH);
  }

  @Test
  void aVolumeIsNotFreedUnderATaskThatIsJustPlaced() {
    cluster.put(Table.VOLUME, created("data", on("n1", State.PUBLISHED)));
    assertThat(cluster.proposed()).hasSize(1);
    LoopOnState late = new LoopOnState(new VolumeLoop(drivers), cluster.state()).start();
    late.write(tx -> tx.create(Table.TASK, task("t", "n1", "data", TaskState.ASSIGNED)));
    late.settle();
    assertThat(VolumeStates.on("n1", late.get(Table.VOLUME, "data")).orElseThrow().getState()).isEqualTo(State.PUBLISHED);
  }

  /** The attach may succeed although the response is no longer awaited. */
  @Test
  void taskRemovedDuringAttachCausesDetach() {
    drivers.hang("d attach");
    cluster.put(Table.TASK, task("t", "n1", "data", TaskState.ASSIGNED));
    cluster.put(Table.VOLUME, created("data", on("n1", State.PENDING_PUBLISH))).settle();
    cluster.delete(Table.TASK, "t").settle();
    assertThat(stateOn("n1", "data")).as("a new leader would know of the call").isEqualTo(State.PENDING_PUBLISH);
    assertThat(drivers.takeCalls()).as("one call at a time").containsExactly("capabilities", "attach storage-of-data to csi-n1");
    drivers.respondToNext();
    cluster.settle();
    assertThat(drivers.takeCalls()).containsExactly("detach storage-of-data from csi-n1");
    assertThat(stored("data").getPublishStatusList()).isEmpty();
  }

  @Test
  @Tag("cluster-volumes-28")
  @Tag("scheduling-63")
  void aVolumeThatCannotBeDeletedStaysWithTheReason() {
    drivers.fail("DeleteVolume", Status.FAILED_PRECONDITION.withDescription("it has snapshots"));
    cluster.put(Table.VOLUME, created("data").toBuilder().setPendingDelete(true).build()).settle();
    assertThat(stored("data").getMessage()).isEqualTo("CSI plugin d: it has snapshots");
    cluster.pass(Duration.ofMillis(100)).settle();
    assertThat(isGone("data")).isTrue();
    assertThat(drivers.takeCalls()).containsExactly("capabilities", "delete storage-of-data", "delete storage-of-data");
  }

  @Test
  @Tag("cluster-volumes-30")
  void newLeaderRetriesUnconfirmedCreate() {
    drivers.hang("d create");
    cluster.put(Table.VOLUME, volume("data")).settle();
    ScriptedDriver same = new ScriptedDriver();
    cluster = new LoopOnState(new VolumeLoop(same), cluster.state()).start().settle();
    assertThat(same.takeCalls()).as("the same name is the same volume").containsExactly("capabilities", "create data");
    assertThat(stored("data").getVolumeInfo().getVolumeId()).isEqualTo("storage-of-data");
  }

  @Test
  void possiblyCreatedVolumeIsDeletedAtDriver() {
    drivers.hang("d create");
    cluster.put(Table.VOLUME, volume("data"), volume("never", "nobody", volume -> { })).settle();
    cluster.put(Table.VOLUME, stored("data").toBuilder().setPendingDelete(true).build(),
        stored("never").toBuilder().setPendingDelete(true).build()).settle();
    assertThat(isGone("data")).isFalse();
    assertThat(isGone("never")).as("no driver was asked").isTrue();
    drivers.respondToNext();
    cluster.settle();
    assertThat(drivers.takeCalls()).containsExactly("capabilities", "create data", "delete storage-of-data");
    assertThat(isGone("data")).isTrue();
  }

  @Test
  @Tag("cluster-volumes-29")
  void aNewLeaderAttachesWhatItsPredecessorDidNot() {
    cluster.put(Table.TASK, task("t", "n1", "data", TaskState.ASSIGNED));
    cluster.put(Table.VOLUME, created("data", on("n1", State.PENDING_PUBLISH)));
    new LoopOnState(new VolumeLoop(drivers), cluster.state()).start().settle();
    assertThat(drivers.takeCalls()).contains("attach storage-of-data to csi-n1");
  }

  /** A call of the former leader may still be on its way, and reach the driver after one of this leader. */
  @Test
  void newLeaderDelaysOppositeOfInheritedCall() {
    LoopOnState next = new LoopOnState(new VolumeLoop(drivers), node("n1"), node("n2"),
        created("data", on("n1", State.PENDING_PUBLISH)), created("logs", on("n1", State.PENDING_UNPUBLISH))).start().settle();
    assertThat(drivers.takeCalls()).contains("detach storage-of-logs from csi-n1").noneMatch(call -> call.contains("data"));
    next.pass(VolumeProgress.STALE_CALL_WINDOW).settle();
    assertThat(drivers.takeCalls()).containsExactly("detach storage-of-data from csi-n1");
  }

  @Test
  @Tag("cluster-volumes-32")
  void removedNodeKeepsItsCsiNodeId() {
    cluster.put(Table.TASK, task("t", "n1", "data", TaskState.RUNNING));
    cluster.put(Table.VOLUME, created("data", on("n1", State.PUBLISHED))).settle();
    cluster.delete(Table.NODE, "n1").settle();
    assertThat(drivers.takeCalls()).containsExactly("capabilities", "detach storage-of-data from csi-n1");
    assertThat(stored("data").getPublishStatusList()).isEmpty();
  }

  @Test
  void drillCallsNoControllerUnderAnyLeader() {
    cluster.put(Table.EXTENSION, Drill.RECORD);
    cluster.put(Table.TASK, task("t", "n1", "data", TaskState.RUNNING), task("u", "n2", "shared", TaskState.ASSIGNED));
    cluster.put(Table.VOLUME, created("data", on("n1", State.PUBLISHED)), created("shared", on("n2", State.PENDING_PUBLISH)),
        volume("new"), created("old").toBuilder().setPendingDelete(true).build()).settle();
    cluster.delete(Table.NODE, "n1").settle();
    cluster = new LoopOnState(new VolumeLoop(drivers), cluster.state()).start().settle();
    cluster.pass(Duration.ofMinutes(10)).settle();

    assertThat(drivers.takeCalls()).isEmpty();
    assertThat(stateOn("n2", "shared")).isEqualTo(State.PENDING_PUBLISH);
    assertThat(stored("data").getPublishStatus(0).getMessage()).contains("this swarm is a restore drill");
  }

  @Test
  void csiNodeIdIsNeverEmpty() {
    VolumePublishStatus unnamed = VolumePublishStatus.newBuilder().setNodeId("gone").setState(State.PUBLISHED).build();
    cluster.put(Table.VOLUME, created("data", unnamed), created("logs", unnamed.toBuilder().setNodeId("n1").build())).settle();
    assertThat(drivers.takeCalls()).containsExactly("capabilities");
    assertThat(stored("data").getPublishStatus(0).getMessage()).contains("CSI node ID not found for given Swarm node ID gone");
    assertThat(stored("logs").getPublishStatus(0).getCsiNodeId()).as("noted while the node is there").isEqualTo("csi-n1");
  }

  @Test
  void aNodeThatIsDownIsNamedAsTheReason() {
    cluster.put(Table.VOLUME, created("data", on("n1", State.PENDING_NODE_UNPUBLISH))).settle();
    Node.Builder down = node("n1").toBuilder();
    down.getStatusBuilder().setState(NodeStatus.State.DOWN);
    cluster.put(Table.NODE, down.build()).settle();
    assertThat(stored("data").getPublishStatus(0).getMessage())
        .isEqualTo("node n1 is down and cannot unmount it: start the node, or remove it from the swarm");
    cluster.put(Table.NODE, node("n1")).settle();
    assertThat(stored("data").getPublishStatus(0).getMessage()).isEmpty();
    cluster.put(Table.VOLUME, created("data", on("n1", State.PENDING_NODE_UNPUBLISH).toBuilder().setMessage("away").build()))
        .settle();
    assertThat(stored("data").getPublishStatus(0).getMessage()).as("the node's own reason").isEqualTo("away");
  }

  @Test
  @Tag("cluster-volumes-36")
  void aDriverThatHangsHoldsUpNoOther() {
    drivers.hang("slow");
    Volume[] slow = java.util.stream.IntStream.range(0, 2 * DriverLoad.MAX_CALLS)
        .mapToObj(i -> volume("slow-" + i, "slow", volume -> { })).toArray(Volume[]::new);
    cluster.put(Table.VOLUME, slow).settle();
    assertThat(drivers.held).hasSize(DriverLoad.MAX_CALLS);
    cluster.put(Table.VOLUME, volume("data")).settle();
    assertThat(VolumeStates.isCreated(stored("data"))).isTrue();
    cluster.pass(Duration.ofMinutes(3)).settle();
    assertThat(stored("slow-0").getMessage()).isEqualTo("CSI plugin slow: no response within 180 s");
    drivers.hang("");
    while (!drivers.held.isEmpty()) {
      drivers.respondToNext();
    }
    cluster.settle().pass(Duration.ofMinutes(3)).settle();
    assertThat(slow).allMatch(volume -> VolumeStates.isCreated(stored(volume.getId())));
  }

  @Test
  void aControllerOnTheNodeItselfIsPreferred() {
    cluster.put(Table.TASK, task("t", "n2", "data", TaskState.ASSIGNED));
    cluster.put(Table.VOLUME, created("data", on("n2", State.PENDING_PUBLISH))).settle();
    assertThat(drivers.nodes).endsWith("n2");
  }

  @Test
  void onlyNodeInTopologyDeletesVolume() {
    Topology place = Topology.newBuilder().putSegments("node", "n2").build();
    Node.Builder home = cluster.get(Table.NODE, "n2").toBuilder();
    home.getDescriptionBuilder().getCsiInfoBuilder(0).setAccessibleTopology(place);
    Volume volume = volume("data", "d", made -> made.getVolumeInfoBuilder().setVolumeId("id").addAccessibleTopology(place));
    cluster.put(Table.NODE, home.build());
    assertThat(IntStream.range(0, 3).mapToObj(failures -> ControllerNodes.of(new VolumeStep.Delete(), volume, failures,
        cluster.state()))).containsOnly(Optional.of("n2"));

    Node.Builder down = cluster.get(Table.NODE, "n2").toBuilder();
    down.getStatusBuilder().setState(NodeStatus.State.DOWN);
    cluster.put(Table.NODE, down.build());
    assertThat(ControllerNodes.of(new VolumeStep.Delete(), volume, 0, cluster.state())).isEmpty();
  }

  @Test
  void rejectsVolumeCreatedOutsideTopology() {
    drivers.place = Optional.of(Map.of("node", "n1"));
    cluster.put(Table.VOLUME, volume("data", "d", volume ->
        volume.getSpecBuilder().getAccessibilityRequirementsBuilder().addRequisiteBuilder().putSegments("node", "n2"))).settle();
    assertThat(VolumeStates.isCreated(stored("data"))).isFalse();
    assertThat(stored("data").getMessage()).contains("in {node=n1}, outside the required topology");
  }
}
