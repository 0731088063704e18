package io.swarmd.swarmctl.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.v1.LocalVolume;
import org.junit.jupiter.api.Test;

class VolumeBackupCommandsTest {

  @Test
  void promptMentionsHomeMove() {
    LocalVolume volume = LocalVolume.newBuilder().setNodeId("n1").setNodeName("m1").build();
    Node.Builder node = Node.newBuilder().setId("n2").setDescription(NodeDescription.newBuilder().setHostname("m2"));

    assertThat(VolumeBackupCommands.homeMoveNotice(volume, node.build()))
        .isEqualTo(" Its home moves from m1 to m2, and its tasks with it.");
    assertThat(VolumeBackupCommands.homeMoveNotice(volume, node.setId("n1").build())).isEmpty();
  }
}
