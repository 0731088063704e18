package io.swarmd.agent.docker.data;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.RepositoryReview;
import io.swarmd.restic.Restic;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The step TIDY: reviews a repository's backups, checks it, and removes what has expired. Blocks. */
record RepositoryUpkeep(VolumeStepCall call, Restic restic) {

  /** Keeps the command line short. The rest expires after the next backup. */
  private static final int MAX_EXPIRED = 1000;

  VolumeStepAnswer run() throws IOException {
    RepositoryReview review = measuredReview();
    VolumeStepAnswer.Builder answer = review.findings();
    try {
      if (call.getCheckRepository()) {
        answer.setDamage(damage()).setChecked(true);
      }
      if (answer.getDamage().isEmpty()) {
        remove(review.expired());
      }
    } catch (IOException failure) {
      answer.setError(String.valueOf(failure.getMessage()))
          .setLocked(failure instanceof Restic.Failure exit && exit.reason() == Restic.Reason.LOCKED);
    }
    return answer.build();
  }

  private void remove(List<String> expired) throws IOException {
    if (!expired.isEmpty()) {
      restic.run(Stream.concat(Stream.of("forget", "--quiet", "--prune"), expired.stream().limit(MAX_EXPIRED))
          .toArray(String[]::new));
    } else if (call.getHasLeftovers()) {
      restic.run("prune", "--quiet");
    }
  }

  private RepositoryReview measuredReview() throws IOException {
    List<BackupSnapshot> all = new ArrayList<>(restic.backups());
    for (BackupSnapshot backup : new RepositoryReview(call, all, Instant.now()).unmeasured()) {
      all.set(all.indexOf(backup), backup.toBuilder().setSize(restic.measure(backup.getId())).build());
    }
    return new RepositoryReview(call, all, Instant.now());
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
