package io.swarmd.model.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.model.feature.Need;
import io.swarmd.model.release.Release;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupLabelsTest {

  private static ServiceSpec with(String label, String value) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setSource("db")
        .getVolumeOptionsBuilder().putLabels(BackupLabels.SCHEDULE, "@daily").putLabels(label, value);
    return spec.build();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      swarmd.backup      | nightly | swarmd.backup:
      swarmd.backup.to   | s3:x/y  | swarmd.backup.to:
      swarmd.backup.keep | 0       | swarmd.backup.keep:
      swarmd.backup.keep | 7d,3d   | swarmd.backup.keep:
      swarmd.backup.keep | ''      | swarmd.backup.keep:
      swarmd.backup.how  | ' '     | swarmd.backup.how:
      swarmd.backup.max-downtime | 0s | swarmd.backup.max-downtime:
      swarmd.backup.max-downtime | 10 | swarmd.backup.max-downtime:
      swarmd.home        | false   | swarmd.backup: only named local volumes with a home
      """)
  void reportsInvalidLabel(String label, String value, String problem) {
    assertThat(BackupLabels.validate(with(label, value)).orElseThrow()).startsWith("volume db: label " + problem);
    assertThat(BackupLabels.of(with(label, value))).isEmpty();
  }

  @Test
  void onlyReadOnlyTargetsWaitForTheFifthRelease() {
    BackupTarget.Builder target = BackupTarget.newBuilder().setName("production");
    assertThat(Need.of(Secret.getDefaultInstance(), TargetSecrets.secret(target.build()), () -> false)).isEmpty();
    assertThat(Need.of(Secret.getDefaultInstance(), TargetSecrets.secret(target.setReadOnly(true).build()), () -> false))
        .contains(Need.READ_ONLY_TARGET);
  }

  @Test
  void onlyNewLabelsWaitForOlderManagers() {
    ServiceSpec spec = with(BackupLabels.HOW, "live");
    assertThat(Need.ofLabels(Service.getDefaultInstance(), spec).map(Need::release)).contains(Release.FOURTH);
    assertThat(Need.ofLabels(Service.newBuilder().setSpec(spec).build(), spec)).isEmpty();
    assertThat(Need.ofLabels(Service.getDefaultInstance(), ServiceSpec.getDefaultInstance())).isEmpty();
  }
}
