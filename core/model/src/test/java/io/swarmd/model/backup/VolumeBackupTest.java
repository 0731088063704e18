package io.swarmd.model.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.BackupAnomaly;
import io.swarmd.api.v1.BackupReview;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.model.visibility.VisibleFields;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class VolumeBackupTest {

  @Test
  void failedDumpNamesItsProgramAndNothingElseLeavesTheSwarm() {
    assertThat(VolumeBackup.dumpFailure(List.of("stopped"), 126, "")).isEqualTo("program stopped, or one that it calls, was not "
        + "found or cannot run (the other values of swarmd.backup.how are pause, stop and live): "
        + "the dump command ended with 126");
    String failed = VolumeBackup.dumpFailure(List.of("mysqldump", "-phunter2"), 1, "wrong\nhunter2\n");
    assertThat(failed).endsWith("1: wrong hunter2");
    assertThat(VisibleFields.withoutOutput(failed)).isEqualTo("program mysqldump: the dump command ended with 1");
    assertThat(VolumeBackup.dumpFailure(List.of("PGPASSWORD=hunter2", "pg_dump"), 127, ""))
        .startsWith("program PGPASSWORD=..., or one");
  }

  @Test
  void openProblemHidesNoOther() {
    VolumeBackupState.Builder state = VolumeBackupState.newBuilder().setVolume("db").setObstacle("no target")
        .setPlan(VolumeBackupPlan.getDefaultInstance())
        .putReviews("attic", BackupReview.newBuilder().setAnomaly(BackupAnomaly.getDefaultInstance()).build());

    assertThat(VolumeBackup.problems(state.build(), Instant.EPOCH)).containsOnlyKeys("db", "db contents");
  }
}
