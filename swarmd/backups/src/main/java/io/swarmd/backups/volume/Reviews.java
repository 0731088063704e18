package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupReview;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeBackupStateOrBuilder;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.backups.target.Targets;
import io.swarmd.model.backup.BackupAnomalies;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** Keeps what nodes find out about a volume's backups, and decides when a repository is checked. Pure. */
final class Reviews {

  /** Less than a day, so that daily backups do not miss it by a minute. */
  private static final Duration CHECK_INTERVAL = Duration.ofHours(20);
  /** The lock of a lost machine is stale after 30 minutes. */
  private static final Duration LOCK_TOLERANCE = Duration.ofHours(1);

  private Reviews() {}

  static BackupReview of(VolumeBackupStateOrBuilder state, String target) {
    return state.getReviewsOrDefault(target, BackupReview.getDefaultInstance());
  }

  /** One good check counts for all volumes of the target, until a restore from it fails. */
  static boolean isCheckDue(String target, List<VolumeBackupState> all, Instant now) {
    BackupReview last = all.stream().map(state -> of(state, target))
        .max(Comparator.comparing(review -> WireTime.instant(review.getChecked()))).orElse(BackupReview.getDefaultInstance());
    Instant checked = WireTime.instant(last.getChecked());
    return all.stream().anyMatch(state -> !of(state, target).getDamage().isEmpty())
        || Duration.between(checked, now).abs().compareTo(CHECK_INTERVAL) >= 0
        || all.stream().map(VolumeBackupState::getLastRestore).anyMatch(run -> VolumeBackup.hasFailed(run)
            && run.getPlan().getTarget().equals(target) && WireTime.instant(run.getEnded()).isAfter(checked));
  }

  /** Compares the new backup with the last one at once, so that its command can warn. The upkeep compares all. */
  static void recordUpload(VolumeBackupState.Builder state, String target, VolumeStepAnswer answer, Instant now) {
    BackupReview.Builder review = of(state, target).toBuilder().setCurrentAt(WireTime.timestamp(now));
    if (answer.hasSaved()) {
      BackupSnapshot saved = SnapshotTags.brief(answer.getSaved());
      if (review.hasLast() && !review.hasAnomaly() && BackupAnomalies.isAnomaly(review.getLast(), saved)) {
        review.getAnomalyBuilder().setBefore(review.getLast()).setAfter(saved);
      }
      review.setLast(saved).setNewest(saved.getTime()).setCurrentAt(saved.getTime());
    }
    state.putReviews(target, review.build());
  }

  /** Stores the node's findings, and returns the error to report. */
  static String recordUpkeep(VolumeBackupState.Builder state, String target, VolumeStepAnswer answer, Instant now) {
    BackupReview.Builder review = of(state, target).toBuilder();
    VolumeStepAnswer own = answer.getPartsOrDefault(state.getVolume(), VolumeStepAnswer.getDefaultInstance());
    if (own.hasNewest()) {
      if (!own.hasAnomaly()) {
        review.clearAnomaly().setAcceptedUntil(own.getNewest());
      } else if (!wasAcceptedMeanwhile(own, review)) {
        review.getAnomalyBuilder().setBefore(SnapshotTags.brief(own.getAnomaly().getBefore()))
            .setAfter(SnapshotTags.brief(own.getAnomaly().getAfter()));
      }
      review.setNewest(own.getNewest());
    }
    if (answer.getChecked()) {
      review.setChecked(WireTime.timestamp(now)).setDamage(Operation.shortened(answer.getDamage()));
    }
    if (answer.getError().isEmpty() && review.getDamage().isEmpty()) {
      review.clearHasLeftovers();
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
