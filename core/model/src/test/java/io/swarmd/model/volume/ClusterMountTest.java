package io.swarmd.model.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.api.VolumeAttachment;
import org.junit.jupiter.api.Test;

class ClusterMountTest {

  private static Task.Builder task() {
    Task.Builder task = Task.newBuilder();
    task.getSpecBuilder().getContainerBuilder()
        .addMounts(Mount.newBuilder().setType(Mount.Type.CLUSTER).setSource("group:db").setTarget("/a"))
        .addMounts(Mount.newBuilder().setType(Mount.Type.BIND).setSource("/etc").setTarget("/b"))
        .addMounts(Mount.newBuilder().setType(Mount.Type.CLUSTER).setSource("data").setTarget("/c"));
    return task;
  }

  @Test
  void eachClusterMountHasTheVolumeThatWasChosenForIt() {
    Task placed = task().addVolumes(VolumeAttachment.newBuilder().setId("v1"))
        .addVolumes(VolumeAttachment.newBuilder().setId("v2")).build();

    assertThat(ClusterMount.of(placed)).extracting(mount -> mount.mount().getTarget(), ClusterMount::volumeId)
        .containsExactly(tuple("/a", "v1"), tuple("/c", "v2"));
  }

  @Test
  void aMountWithoutVolumeIsNamed() {
    Task placed = task().addVolumes(VolumeAttachment.newBuilder().setId("v1")).build();

    assertThatThrownBy(() -> ClusterMount.of(placed)).hasMessage("no cluster volume was chosen for the mount at /c");
  }
}
