package io.swarmd.model.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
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
}
