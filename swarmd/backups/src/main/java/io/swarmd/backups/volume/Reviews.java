package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupReview;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeBackupStateOrBuilder;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.backups.target.Targets;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** Keeps what nodes find out about a volume's backups in the step TIDY, and decides when a repository is checked. Pure. */
final class Reviews {

  /** Less than a day, so that daily backups do not miss it by a minute. */
  private static final Duration CHECK_INTERVAL = Duration.ofHours(20);
  /** The lock of a lost machine is stale after 30 minutes. */
  private static final Duration LOCK_TOLERANCE = Duration.ofHours(1);

  private Reviews() {}

  static BackupReview of(VolumeBackupStateOrBuilder state, String target) {
    return state.getReviewsOrDefault(target, BackupReview.getDefaultInstance());
  }

  /** Adds what the node needs for TIDY. */
  static void request(VolumeStepCall.Builder call, VolumeBackupStateOrBuilder state, StoreView view, Instant now) {
    String target = state.getRun().getPlan().getTarget();
    List<VolumeBackupState> all = BackedUpVolumes.states(view);
    call.setAcceptedUntil(of(state, target).getAcceptedUntil())
        .setHomeCreated(view.get(Table.RESOURCE, Home.id(state.getVolume())).map(home -> home.getMeta().getCreatedAt())
            .orElse(WireTime.timestamp(now)))
        .setCheckRepository(!of(state, target).getDamage().isEmpty() || isCheckDue(target, all, now))
        .setReviewOnly(all.stream().map(VolumeBackupState::getRun).anyMatch(run -> isAt(Step.FETCH, target, run)));
  }

  static boolean isAt(Step step, String target, VolumeRun run) {
    return run.getStep() == step && run.getPlan().getTarget().equals(target) && !run.hasUnreachableSince();
  }

  /** One good check counts for all volumes of the target, until a restore from it fails. */
  private static boolean isCheckDue(String target, List<VolumeBackupState> all, Instant now) {
    BackupReview last = all.stream().map(state -> of(state, target))
        .max(Comparator.comparing(review -> WireTime.instant(review.getChecked()))).orElse(BackupReview.getDefaultInstance());
    Instant checked = WireTime.instant(last.getChecked());
    return !last.getDamage().isEmpty() || Duration.between(checked, now).abs().compareTo(CHECK_INTERVAL) >= 0
        || all.stream().map(VolumeBackupState::getLastRestore).anyMatch(run -> VolumeBackup.hasFailed(run)
            && run.getPlan().getTarget().equals(target) && WireTime.instant(run.getEnded()).isAfter(checked));
  }

  /** Stores the node's findings, and returns the error of the run. */
  static String record(VolumeBackupState.Builder state, VolumeStepAnswer answer, Instant now) {
    String target = state.getRun().getPlan().getTarget();
    BackupReview.Builder review = of(state, target).toBuilder();
    if (answer.hasNewest()) {
      if (!answer.hasAnomaly()) {
        review.clearAnomaly().setAcceptedUntil(answer.getNewest());
      } else if (!wasAcceptedMeanwhile(answer, review)) {
        review.setAnomaly(answer.getAnomaly());
      }
      review.setNewest(answer.getNewest());
    }
    if (answer.getChecked()) {
      review.setChecked(WireTime.timestamp(now)).setDamage(Runs.shortened(answer.getDamage()));
    }
    if (!answer.getLocked()) {
      review.clearLockedSince();
    } else if (!review.hasLockedSince()) {
      review.setLockedSince(WireTime.timestamp(now));
    }
    state.putReviews(target, review.build());
    boolean postponed = answer.getLocked() && now.isBefore(WireTime.instant(review.getLockedSince()).plus(LOCK_TOLERANCE));
    return postponed ? "" : answer.getError();
  }

  private static boolean wasAcceptedMeanwhile(VolumeStepAnswer answer, BackupReview.Builder review) {
    Instant accepted = WireTime.instant(review.getAcceptedUntil());
    return !SnapshotTags.time(answer.getAnomaly().getAfter()).isAfter(accepted)
        && !accepted.isAfter(WireTime.instant(answer.getNewest()));
  }

  /** Accepts all backups that were reviewed. Returns whether there was an anomaly. */
  static boolean accept(VolumeBackupState.Builder state) {
    List<String> targets = state.getReviewsMap().keySet().stream().filter(target -> of(state, target).hasAnomaly()).toList();
    for (String target : targets) {
      BackupReview review = of(state, target);
      state.putReviews(target, review.toBuilder().clearAnomaly().setAcceptedUntil(review.getNewest()).build());
    }
    return !targets.isEmpty();
  }

  static void dropRemovedTargets(VolumeBackupState.Builder state, StoreView view) {
    state.getReviewsMap().keySet().stream().filter(target -> Targets.named(target, view).isEmpty()).toList()
        .forEach(state::removeReviews);
  }
}
