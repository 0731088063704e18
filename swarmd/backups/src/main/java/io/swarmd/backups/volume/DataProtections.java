package io.swarmd.backups.volume;

import io.swarmd.api.v1.DataProtection;
import io.swarmd.api.v1.ImageBackup;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.backups.target.Targets;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.ImageBackupRecord;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.service.Stack;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.backup.SafeBackup;
import io.swarmd.store.data.Homes;
import io.swarmd.store.image.NeededImage;
import io.swarmd.store.stack.StoredStacks;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Describes how a volume or directory is protected. Pure. */
final class DataProtections {

  private DataProtections() {}

  /** @param isOwner others get no errors, which may hold the output of a dump command */
  static DataProtection of(StackData data, boolean isOwner, Instant now) {
    StoreView view = data.view();
    DataProtection.Builder row = DataProtection.newBuilder().setName(data.name()).setStack(data.stack())
        .setNodeName(Homes.named(data.name(), view).map(Home::nodeName).orElse(""));
    SafeBackup.of(data.name(), view)
        .ifPresent(backup -> row.setBackupTime(WireTime.timestamp(backup.time())).setBackupTarget(backup.target()));
    BackedUpVolumes.state(data.name(), view).filter(VolumeBackupState::hasTested)
        .map(state -> isOwner ? state : VolumeBackup.forViewers(state)).ifPresent(state -> row.setTested(state.getTested()));
    Optional<VolumeBackupPlan> plan = BackedUpVolumes.plan(data.name(), view);
    if (plan.isEmpty() && data.uses().isEmpty()) {
      return row.setNote("no service uses it, and its backups are kept").build();
    }
    if (plan.isEmpty()) {
      return row.setNote(data.omission().orElse("backups are off")).build();
    }
    Optional<String> problem = BackedUpVolumes.obstacle(data.name(), plan.get(), view).map(why -> "cannot back up: " + why)
        .or(() -> BackedUpVolumes.state(data.name(), view)
            .flatMap(state -> VolumeBackup.problem(isOwner ? state : VolumeBackup.forViewers(state), now)))
        .or(() -> targetOnHome(data, plan.get()));
    return row.setPlan(plan.get()).setNote(problem.orElseGet(() -> cost(data, plan.get()))).build();
  }

  /** @param stack empty for all services */
  static List<DataProtection> ofImages(String stack, boolean isAdmin, StoreView view) {
    List<ImageBackup> backups = ImageBackupRecord.read(view.get(Table.RESOURCE, ImageBackupRecord.ID));
    return (stack.isEmpty() ? view.all(Table.SERVICE) : StoredStacks.services(view, stack)).stream()
        .flatMap(service -> NeededImage.all(service.getSpec(), true))
        .flatMap(image -> backups.stream().filter(backup -> backup.getImage().getReference().equals(image.reference()))
            .map(backup -> ofImage(backup, image, isAdmin, view)))
        .sorted(Comparator.comparing(DataProtection::getStack).thenComparing(DataProtection::getName))
        .collect(Collectors.toMap(row -> row.toBuilder().clearStack().build(), row -> row, (first, _) -> first,
            LinkedHashMap::new)).values().stream().toList();
  }

  private static DataProtection ofImage(ImageBackup backup, NeededImage image, boolean isAdmin, StoreView view) {
    DataProtection.Builder row = DataProtection.newBuilder().setIsImage(true).setName(ImageBackupRecord.shown(image.name()))
        .setStack(Stack.of(image.spec().getAnnotations())).setBackupTarget(backup.getTarget())
        .setIsPending(!backup.hasSavedAt() && backup.getError().isEmpty())
        .setNote(ImageBackupRecord.problem(backup).map(text -> isAdmin ? text : "it has a problem").orElse(""));
    if (!backup.hasSavedAt()) {
      return row.build();
    }
    // In a larger swarm, other nodes keep copies of an image.
    boolean isOnOnlyNode = view.all(Table.NODE).size() == 1
        && Targets.named(backup.getTarget(), view).filter(target -> !target.getNodeId().isEmpty()).isPresent();
    if (isOnOnlyNode && row.getNote().isEmpty()) {
      return row.setNote(onSameNode(backup.getTarget())).setIsUnsafe(true).build();
    }
    return row.setBackupTime(backup.getSavedAt()).build();
  }

  private static Optional<String> targetOnHome(StackData data, VolumeBackupPlan plan) {
    String home = BackedUpVolumes.claim(data.name(), data.view()).getNodeId();
    return BackedUpVolumes.target(data.name(), plan.getTarget(), data.view())
        .filter(target -> !home.isEmpty() && target.getNodeId().equals(home))
        .map(target -> onSameNode(target.getName()));
  }

  private static String onSameNode(String target) {
    return "target " + target + " is on the same node, and would be lost with it";
  }

  private static String cost(StackData data, VolumeBackupPlan plan) {
    String writers = String.join(", ", data.writers());
    if (BackupLabels.pausesTasks(plan)) {
      return "needs room for a local copy" + (writers.isEmpty() ? "" : ", and briefly pauses " + writers);
    }
    if (BackupLabels.stopsTasks(plan)) {
      return writers.isEmpty() ? "" : "stops " + writers;
    }
    return BackupLabels.isDump(plan) ? "runs a dump command" : "reads files while they may change";
  }
}
