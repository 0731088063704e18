package io.swarmd.orchestrator.enforcer;

import static io.swarmd.orchestrator.TestObjects.node;
import static io.swarmd.orchestrator.TestObjects.replicated;
import static io.swarmd.orchestrator.TestObjects.running;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.api.VolumeSpec.VolumeAvailability;
import io.swarmd.orchestrator.LoopRig;
import io.swarmd.store.Table;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class VolumeEnforcerTest {

  private static final Service SERVICE = replicated("s", 1);

  private final LoopRig rig = new LoopRig(new VolumeEnforcer());

  private static Task task(String id, String volume) {
    return running(SERVICE, id, 1, "n1").toBuilder().addVolumes(VolumeAttachment.newBuilder().setId(volume)).build();
  }

  private static Volume with(Volume volume, VolumeAvailability availability) {
    return volume.toBuilder().setSpec(volume.getSpec().toBuilder().setAvailability(availability)).build();
  }

  @Test
  @Tag("cluster-volumes-25")
  @Tag("cluster-volumes-24")
  @Tag("orchestration-87")
  void onlyADrainedVolumeLosesItsTasks() {
    Volume data = Volume.newBuilder().setId("data").build();
    rig.given(SERVICE, node("n1"), data, task("t", "data"), task("other", "logs")).start().settle();
    rig.update(Table.VOLUME, "data", volume -> with(volume, VolumeAvailability.PAUSE)).settle();
    assertThat(rig.task("t").getStatus().getState()).isEqualTo(TaskState.RUNNING);
    rig.update(Table.VOLUME, "data", volume -> with(volume, VolumeAvailability.DRAIN)).settle();
    TaskStatus status = rig.task("t").getStatus();
    assertThat(status.getState()).isEqualTo(TaskState.REJECTED);
    assertThat(status.getMessage()).isEqualTo("task rejected by volume enforcer");
    assertThat(status.getErr()).isEqualTo("attached to volume which is being drained");
    assertThat(rig.task("t").getDesiredState()).as("the orchestrator replaces it").isEqualTo(TaskState.RUNNING);
    assertThat(rig.task("other").getStatus().getState()).isEqualTo(TaskState.RUNNING);
  }
}
