package io.swarmd.agent.docker.data;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.SnapshotHistory;
import io.swarmd.restic.Restic;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The step TIDY: reviews a volume's backups, checks the repository, and removes what has expired. Blocks. */
record RepositoryUpkeep(VolumeStepCall call, Restic restic) {

  /** Keeps the command line short. The rest expires after the next backup. */
  private static final int MAX_EXPIRED = 1000;

  VolumeStepAnswer run() throws IOException {
    SnapshotHistory history = measuredHistory();
    VolumeStepAnswer.Builder answer = history.review(call);
    if (call.getReviewOnly()) {
      return answer.build();
    }
    try {
      if (call.getCheckRepository()) {
        answer.setDamage(damage()).setChecked(true);
      }
      List<BackupSnapshot> expired = history.expired(call);
      if (answer.getDamage().isEmpty() && !expired.isEmpty()) {
        restic.run(Stream.concat(Stream.of("forget", "--quiet", "--prune"),
            expired.stream().limit(MAX_EXPIRED).map(BackupSnapshot::getId)).toArray(String[]::new));
      }
    } catch (IOException failure) {
      answer.setError(String.valueOf(failure.getMessage()))
          .setLocked(failure instanceof Restic.Failure exit && exit.reason() == Restic.Reason.LOCKED);
    }
    return answer.build();
  }

  private SnapshotHistory measuredHistory() throws IOException {
    SnapshotHistory listed = new SnapshotHistory(call.getVolume(), call.getSwarmId(), restic.snapshots()).upTo(Instant.now());
    List<BackupSnapshot> all = new ArrayList<>(listed.repository());
    for (BackupSnapshot backup : listed.unmeasured(call)) {
      all.set(all.indexOf(backup), backup.toBuilder().setSize(restic.measure(backup.getId())).build());
    }
    return new SnapshotHistory(call.getVolume(), call.getSwarmId(), all);
  }

  /** Finds any missing or truncated object, and reads a sample of the data. Empty if all is well. */
  private String damage() throws IOException {
    try {
      restic.run("check", "--quiet", "--read-data-subset=1%");
      return "";
    } catch (Restic.Failure failure) {
      if (failure.reason() == Restic.Reason.LOCKED) {
        throw failure;
      }
      return failure.getMessage();
    }
  }
}
