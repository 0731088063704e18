package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.schedule.PlannedTimes;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.ControlLoop;
import io.swarmd.store.StoreView;
import io.swarmd.store.backup.VolumeRuns;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Applies the settings to the states of a stack's data, and starts one backup of all that is due. Pure. */
final class BackupSchedule {

  private BackupSchedule() {}

  /** Returns when the state has to be looked at again. */
  static Optional<Instant> plan(VolumeBackupState.Builder state, StoreView view, Instant now) {
    Optional<VolumeBackupPlan> plan = BackedUpVolumes.plan(state.getVolume(), view);
    if (plan.isEmpty()) {
      state.clearPlan().clearTimes().clearOwed().clearObstacle().clearRetryAt();
      return Optional.empty();
    }
    PlannedTimes times = PlannedTimes.of(state.getTimes(), BackupLabels.schedule(plan.get()), now);
    if (!state.hasOwed() || !state.getTimes().getSince().equals(times.updatedRuns().getSince())) {
      if (!state.getTimes().getSince().equals(times.updatedRuns().getSince())) {
        state.clearRetryAt();
      }
      state.clearOwed();
      times.due().or(times::next).map(WireTime::timestamp).ifPresent(state::setOwed);
    }
    state.setPlan(plan.get()).setTimes(times.updatedRuns())
        .setObstacle(BackedUpVolumes.obstacle(state.getVolume(), plan.get(), view).orElse(""));
    // One that is due during the previous one is skipped.
    if (times.due().isPresent() && !isInScheduledBackup(state.getVolume(), view)) {
      state.setRetryAt(WireTime.timestamp(now));
    } else if (now.isAfter(WireTime.instant(state.getTimes().getPlanned()).plus(BackupLabels.MAX_START_DELAY))) {
      state.clearRetryAt();
    }
    return ControlLoop.earlier(times.next(), Optional.of(WireTime.instant(state.getRetryAt())).filter(now::isBefore));
  }

  private static boolean isInScheduledBackup(String name, StoreView view) {
    return VolumeRuns.of(name, view).stream().anyMatch(other -> other.getKind() == Kind.BACKUP && other.getIsScheduled());
  }

  /** @param stack empty for a volume outside of stacks */
  static void startDue(String stack, List<VolumeBackupState.Builder> states, BackupRecords records) {
    Instant now = records.now();
    List<VolumeBackupState.Builder> due = states.stream().filter(state -> state.hasRetryAt() && state.getObstacle().isEmpty()
        && !now.isBefore(WireTime.instant(state.getRetryAt()))).toList();
    if (due.isEmpty()) {
      return;
    }
    String id = now.toEpochMilli() + "-" + SlotVolumes.hash(due.getFirst().getVolume());
    BackupOperation.Builder backup = Operation.create(Kind.BACKUP, id, stack, now).setIsScheduled(true);
    for (VolumeBackupState.Builder state : due) {
      String target =
          BackedUpVolumes.target(state.getVolume(), state.getPlan().getTarget(), records.view()).orElseThrow().getName();
      backup.addPartsBuilder().setName(state.getVolume()).getRunBuilder().setPlan(state.getPlan().toBuilder().setTarget(target));
      state.clearRetryAt();
    }
    records.edit(backup.build());
  }
}
