package io.swarmd.swarmctl.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.LocalVolume;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VolumeRestoreCommandTest {

  @Test
  void anotherSwarmsBackupIsChosenOnlyOnPurpose() {
    BackupSnapshot ours = BackupSnapshot.newBuilder().setId("aaaaaaaa").addTags("swarm=ours").build();
    BackupSnapshot theirs = BackupSnapshot.newBuilder().setId("bbbbbbbb").addTags("swarm=theirs").build();
    ListVolumeBackupsResponse.Builder all = ListVolumeBackupsResponse.newBuilder().setSwarmId("ours").addSnapshots(ours)
        .addSnapshots(theirs).setLatest(ours.getId());
    assertThat(VolumeRestoreCommand.choose(all.build(), Optional.empty())).contains(ours);
    assertThat(VolumeRestoreCommand.choose(all.build(), Optional.of("2027-01-31"))).contains(ours);
    assertThat(VolumeRestoreCommand.choose(all.build(), Optional.of("bbbbbbbb"))).contains(theirs);

    all.removeSnapshots(0).setNoLatest("choose one");
    assertThatThrownBy(() -> VolumeRestoreCommand.choose(all.build(), Optional.empty())).hasMessage("choose one");
    assertThat(VolumeRestoreCommand.choose(all.build(), Optional.of("2027-01-31"))).contains(theirs);
  }

  @Test
  void promptMentionsHomeMove() {
    LocalVolume volume = LocalVolume.newBuilder().setNodeId("n1").setNodeName("m1").build();
    Node.Builder node = Node.newBuilder().setId("n2").setDescription(NodeDescription.newBuilder().setHostname("m2"));

    assertThat(VolumeRestoreCommand.homeMoveNotice(volume, node.build()))
        .isEqualTo(" Its home moves from m1 to m2, and its tasks with it.");
    assertThat(VolumeRestoreCommand.homeMoveNotice(volume, node.setId("n1").build())).isEmpty();
  }
}
