package io.swarmd.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.AssignmentChange;
import io.swarmd.api.AssignmentsMessage;
import io.swarmd.api.Node;
import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateVolumeStatusRequest;
import io.swarmd.api.UpdateVolumeStatusRequest.VolumeStatusUpdate;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumePublishStatus.State;
import io.swarmd.api.VolumeSecret;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Cluster volume assignments to nodes, and their reports. */
class VolumeAssignmentsTest {

  private final DispatcherFixture fixture =
      new DispatcherFixture(Samples.node("n1", NodeStatus.State.READY), Samples.secret("s1"), Samples.secret("s2"));
  private String session;

  @BeforeEach
  void register() {
    session = fixture.sessionId("n1");
  }

  private static Volume volume(VolumePublishStatus... statuses) {
    Volume.Builder volume = Volume.newBuilder().setId("v1").addAllPublishStatus(List.of(statuses));
    volume.getVolumeInfoBuilder().setVolumeId("csi-1").putVolumeContext("of", "volume");
    volume.getSpecBuilder().getAnnotationsBuilder().setName("data");
    volume.getSpecBuilder().getDriverBuilder().setName("d");
    volume.getSpecBuilder().addSecrets(VolumeSecret.newBuilder().setKey("a").setSecret("s1"))
        .addSecrets(VolumeSecret.newBuilder().setKey("b").setSecret("s2"));
    return volume.build();
  }

  private static VolumePublishStatus on(String node, State state) {
    return VolumePublishStatus.newBuilder().setNodeId(node).setState(state).putPublishContext("on", node).build();
  }

  private List<String> after(RecordingOutlet<AssignmentsMessage> outlet, Volume volume) {
    fixture.commit(volume);
    return sentChanges(outlet);
  }

  private List<String> sentChanges(RecordingOutlet<AssignmentsMessage> outlet) {
    fixture.environment.runFor(Duration.ofMillis(250));
    return outlet.take().stream().flatMap(message -> message.getChangesList().stream()).map(change -> change.getAction() + " "
        + change.getAssignment().getItemCase()).toList();
  }

  private static VolumeAssignment volumeIn(AssignmentsMessage message) {
    return message.getChangesList().stream().map(AssignmentChange::getAssignment)
        .filter(item -> item.hasVolume()).findFirst().orElseThrow().getVolume();
  }

  @Test
  @Tag("dispatch-37")
  void nodeIsNotifiedOfAttachAndUnpublish() {
    RecordingOutlet<AssignmentsMessage> outlet = fixture.assignments("n1", session);
    sentChanges(outlet);
    assertThat(after(outlet, volume(on("n1", State.PENDING_PUBLISH)))).isEmpty();
    assertThat(after(outlet, volume(on("n1", State.PUBLISHED))))
        .containsExactly("UPDATE SECRET", "UPDATE SECRET", "UPDATE VOLUME");
    assertThat(after(outlet, volume(on("n1", State.PUBLISHED), on("n2", State.PUBLISHED)))).as("nothing new here").isEmpty();
    assertThat(after(outlet, volume(on("n1", State.PENDING_NODE_UNPUBLISH)))).containsExactly("REMOVE VOLUME");
    assertThat(after(outlet, volume(on("n1", State.PENDING_UNPUBLISH)))).containsExactly("REMOVE SECRET", "REMOVE SECRET");
    assertThat(after(outlet, volume())).isEmpty();
  }

  @Test
  void aNewStreamBeginsWithAllVolumesOfTheNode() {
    fixture.commit(volume(on("n1", State.PENDING_NODE_UNPUBLISH), on("n2", State.PUBLISHED)));
    AssignmentsMessage first = fixture.assignments("n1", session).last();
    assertThat(first.getChangesList()).extracting(AssignmentChange::getAction)
        .containsExactly(AssignmentChange.AssignmentAction.REMOVE);
    assertThat(volumeIn(first)).isEqualTo(VolumeAssignment.newBuilder().setId("v1").setVolumeId("csi-1")
        .setDriver(volume().getSpec().getDriver()).setAccessMode(volume().getSpec().getAccessMode())
        .putVolumeContext("of", "volume").putPublishContext("on", "n1")
        .addAllSecrets(volume().getSpec().getSecretsList()).build());
  }

  @Test
  void forceRemovedVolumeIsUnassigned() {
    fixture.commit(volume(on("n1", State.PUBLISHED)));
    RecordingOutlet<AssignmentsMessage> outlet = fixture.assignments("n1", session);
    sentChanges(outlet);
    fixture.store.delete(Table.VOLUME, "v1");
    assertThat(sentChanges(outlet)).containsExactly("REMOVE VOLUME", "REMOVE SECRET", "REMOVE SECRET");
  }

  /** The name that the Engine itself reports, or it would not find the driver. */
  @Test
  @Tag("cluster-volumes-38")
  void aDockerEngineIsGivenItsOwnNameOfTheDriver() {
    Node.Builder node = fixture.node("n1").toBuilder();
    node.getDescriptionBuilder().addCsiInfo(NodeCSIInfo.newBuilder().setPluginName("d:latest").setNodeId("csi-n1"));
    fixture.commit(node.build(), volume(on("n1", State.PUBLISHED)));
    assertThat(volumeIn(fixture.assignments("n1", session).last()).getDriver().getName()).isEqualTo("d:latest");
  }

  private State reported(Volume stored) {
    fixture.commit(stored);
    assertThat(fixture.dispatcher.updateVolumeStatus("n1", UpdateVolumeStatusRequest.newBuilder().setSessionId(session)
        .addUpdates(VolumeStatusUpdate.newBuilder().setId("v1").setUnpublished(true)).build())).isNotNull();
    fixture.environment.runDue();
    return fixture.store.get(Table.VOLUME, "v1").getPublishStatus(0).getState();
  }

  @Test
  void releasesOnlyVolumePendingUnpublish() {
    assertThat(reported(volume(on("n1", State.PENDING_NODE_UNPUBLISH)))).isEqualTo(State.PENDING_UNPUBLISH);
    assertThat(reported(volume(on("n1", State.PUBLISHED)))).as("an old report").isEqualTo(State.PUBLISHED);
    assertThat(reported(volume(on("n2", State.PENDING_NODE_UNPUBLISH)))).isEqualTo(State.PENDING_NODE_UNPUBLISH);
  }

  @Test
  void theReasonWhyAVolumeStaysMountedIsStored() {
    fixture.commit(volume(on("n1", State.PENDING_NODE_UNPUBLISH)));
    VolumeStatusUpdate failed = VolumeStatusUpdate.newBuilder().setId("v1").setFailure("away").build();
    fixture.dispatcher.updateVolumeStatus("n1",
        UpdateVolumeStatusRequest.newBuilder().setSessionId(session).addUpdates(failed).build());
    fixture.environment.runDue();
    assertThat(fixture.store.get(Table.VOLUME, "v1").getPublishStatus(0))
        .isEqualTo(on("n1", State.PENDING_NODE_UNPUBLISH).toBuilder().setMessage("away").build());
  }

  @Test
  void theEndOfARejectedTaskWithVolumesIsNoted() {
    Task rejected = Samples.task("t1", "n1", TaskState.REJECTED);
    fixture.commit(rejected.toBuilder().addVolumes(VolumeAttachment.newBuilder().setId("v1")).build(),
        rejected.toBuilder().setId("t2").build());
    fixture.report("n1", session, Map.of("t1", Samples.status(TaskState.RUNNING)));
    assertThat(fixture.task("t1").getStatus().getAppliedBy()).isEmpty();
    fixture.report("n1", session, Map.of("t1", Samples.status(TaskState.SHUTDOWN), "t2", Samples.status(TaskState.SHUTDOWN)));
    assertThat(fixture.task("t1").getStatus().getAppliedBy()).isEqualTo("manager-1");
    assertThat(fixture.state("t1")).isEqualTo(TaskState.REJECTED);
    assertThat(fixture.task("t2").getStatus().getAppliedBy()).isEmpty();
  }
}
