package io.swarmd.backups.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.UseFolderRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.store.state.StoreState;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TargetDirectoriesServiceTest {

  private static BackupTarget target(String name) {
    return BackupTarget.newBuilder().setName(name).setRepository("node:w2:/srv/" + name).setNodeId("w2").build();
  }

  private Optional<BackupTarget> allowed(String caller, String target, VolumeBackupState.Builder state) {
    return TargetDirectoriesService.targetFor(UseFolderRequest.newBuilder().setVolume("db").setTarget(target).build(), caller,
        StoreState.EMPTY.with(TargetSecrets.secret(target("attic"))).with(TargetSecrets.secret(target("cellar")))
            .with(VolumeBackup.resource(state.build(), Optional.empty())));
  }

  @Test
  void onlyTheNodeOfARunUsesOnlyItsTarget() {
    VolumeBackupState.Builder state = VolumeBackupState.newBuilder().setVolume("db");
    state.getRunBuilder().setNodeId("home").getPlanBuilder().setTarget("attic");

    assertThat(allowed("home", "attic", state)).contains(target("attic"));
    assertThat(allowed("other", "attic", state)).isEmpty();
    assertThat(allowed("home", "cellar", state)).isEmpty();
    assertThat(allowed("home", "attic", state.setLastBackup(state.getRun()).clearRun())).isEmpty();
  }
}
