package io.swarmd.store.backup;

import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.v1.BackupReview;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.model.backup.ImageBackupRecord;
import io.swarmd.model.backup.RestoreTests;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/** The newest backup of a volume or directory that outlives its node. Pure. */
public record SafeBackup(String target, Instant time) {

  /** @param view has the targets, so it must not be that of a caller */
  public static Optional<SafeBackup> of(String volume, StoreView view) {
    String home = Homes.named(volume, view).map(Home::nodeId).orElse("");
    return view.get(Table.RESOURCE, VolumeBackup.id(volume)).flatMap(VolumeBackup::of).stream()
        .flatMap(state -> view.byIdPrefix(Table.SECRET, TargetSecrets.PREFIX).stream()
            .flatMap(target -> in(target, state, home, view).stream()))
        .max(Comparator.comparing(SafeBackup::time));
  }

  /** Whether the image of the service would return from a target after the loss of this node. */
  public static boolean hasImageOf(Service service, String nodeId, StoreView view) {
    String reference = ResolvedImages.exactReference(service.getSpec().getTask().getContainer());
    return ImageBackupRecord.read(view.get(Table.RESOURCE, ImageBackupRecord.ID).filter(all -> !InternalRecord.isUnreadable(all)))
        .stream().filter(backup -> backup.hasSavedAt() && backup.getImage().getReference().equals(reference))
        .flatMap(backup -> view.get(Table.SECRET, TargetSecrets.id(backup.getTarget())).flatMap(TargetSecrets::of).stream())
        .anyMatch(target -> outlives(target, nodeId, view));
  }

  private static Optional<SafeBackup> in(Secret stored, VolumeBackupState state, String home, StoreView view) {
    Instant added = WireTime.instant(stored.getMeta().getCreatedAt());
    return TargetSecrets.of(stored).filter(target -> outlives(target, home, view))
        .flatMap(target -> newest(state, target.getName(), added));
  }

  private static boolean outlives(BackupTarget target, String home, StoreView view) {
    return target.getNodeId().isEmpty() || (!target.getNodeId().equals(home)
        && view.get(Table.NODE, target.getNodeId()).filter(node -> !NodeFitness.down(node)).isPresent());
  }

  private static Optional<SafeBackup> newest(VolumeBackupState state, String target, Instant added) {
    BackupReview review = state.getReviewsOrDefault(target, BackupReview.getDefaultInstance());
    if (!review.getDamage().isEmpty()) {
      return Optional.empty();
    }
    if (RestoreTests.hasFailed(state) && state.getLastTest().getPlan().getTarget().equals(target)) {
      return state.hasPassed() ? Optional.of(new SafeBackup(target, WireTime.instant(state.getPassed()))) : Optional.empty();
    }
    if (review.hasNewest()) {
      return Optional.of(new SafeBackup(target,
          WireTime.instant(review.hasCurrentAt() ? review.getCurrentAt() : review.getNewest())));
    }
    // Nodes before 0.5 review nothing. A target that was added later may be another repository of the same name.
    boolean wasLast = WireTime.instant(state.getSaved()).isAfter(added) && state.getLastBackup().getError().isEmpty()
        && state.getLastBackup().getPlan().getTarget().equals(target);
    return wasLast ? Optional.of(new SafeBackup(target, WireTime.instant(state.getSaved()))) : Optional.empty();
  }
}
