package io.swarmd.backups.volume;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.ReplacedData;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.schedule.PlannedTimes;
import io.swarmd.model.sticky.VolumeHome;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.home.Homes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** State transitions of a volume's backups. Pure. */
final class Runs {

  /** How long data replaced by a restore is retained. */
  static final Duration RETENTION = Duration.ofDays(1);

  private Runs() {}

  /** Applies the labels and starts a backup if one is due. A backup due during another run is skipped. */
  static Optional<Instant> plan(VolumeBackupState.Builder state, StoreView view, Instant now) {
    Optional<VolumeBackupPlan> plan = BackedUpVolumes.plan(state.getVolume(), view);
    if (plan.isEmpty()) {
      state.clearPlan().clearTimes().clearOwed().clearObstacle();
      return Optional.empty();
    }
    PlannedTimes times = PlannedTimes.of(state.getTimes(), BackupLabels.schedule(plan.get()), now);
    if (!state.hasOwed() || !state.getTimes().getSince().equals(times.updatedRuns().getSince())) {
      state.clearOwed();
      times.due().or(times::next).map(WireTime::timestamp).ifPresent(state::setOwed);
    }
    state.setPlan(plan.get()).setTimes(times.updatedRuns())
        .setObstacle(BackedUpVolumes.obstacle(state.getVolume(), plan.get(), view).orElse(""));
    if (times.due().isPresent() && !state.hasRun() && state.getObstacle().isEmpty()) {
      state.getRunBuilder().setId(times.due().get().toString()).setBegan(WireTime.timestamp(now))
          .setStepBegan(WireTime.timestamp(now)).setPlan(plan.get().toBuilder()
              .setTarget(BackedUpVolumes.target(state.getVolume(), plan.get().getTarget(), view).orElseThrow().getName()));
    }
    return times.next();
  }

  static void enterStep(VolumeBackupState.Builder state, Step step, Instant now) {
    state.getRunBuilder().setStep(step).setStepBegan(WireTime.timestamp(now));
  }

  /** Handles a step that the node has completed. Returns additional writes to commit with the state. */
  static List<Unit.Write> completeStep(VolumeBackupState.Builder state, StoreView view, Instant now) {
    VolumeRun run = state.getRun();
    switch (run.getStep()) {
      case CHECK -> enterStep(state, !run.getPlan().getHow().equals(BackupLabels.STOP) ? Step.SAVE
          : VolumeTasks.of(state.getVolume(), run.getNodeId(), view).areBusy() ? Step.WAIT : Step.STOP, now);
      case FETCH -> enterStep(state, Step.STOP, now);
      case SAVE -> {
        state.setSaved(WireTime.timestamp(now)).clearOwed();
        if (run.getPlan().getKeep().isEmpty()) {
          finish(state, "", now);
        } else {
          enterStep(state, Step.TIDY, now);
        }
      }
      case SWAP -> {
        finish(state, "", now);
        return moveHome(state, view.get(Table.NODE, run.getNodeId()).orElseThrow(), view, now);
      }
      case WAIT, STOP, TIDY, UNRECOGNIZED -> finish(state, "", now);
    }
    return List.of();
  }

  /** @param error empty on success */
  static void finish(VolumeBackupState.Builder state, String error, Instant now) {
    VolumeRun run = state.getRunBuilder().setError(error).setEnded(WireTime.timestamp(now)).build();
    state.clearRun();
    if (!VolumeBackup.isRestore(run)) {
      state.setLastBackup(run);
      return;
    }
    // Before the swap the spare volume holds only downloaded data. Afterwards it may hold the old data.
    state.setLastRestore(run).addReplacedBuilder().setNodeId(run.getNodeId()).setVolume(run.getSpare())
        .setUntil(WireTime.timestamp(run.getStep() == Step.SWAP ? now.plus(RETENTION) : now));
  }

  private static List<Unit.Write> moveHome(VolumeBackupState.Builder state, Node node, StoreView view, Instant now) {
    String volume = state.getVolume();
    Optional<Resource> stored = view.get(Table.RESOURCE, VolumeHome.id(volume));
    Optional<VolumeHome> before = stored.flatMap(VolumeHome::of);
    BackedUpVolumes.home(volume, view).filter(old -> !old.getId().equals(node.getId()))
        .ifPresent(old -> state.addReplacedBuilder()
        .setNodeId(old.getId()).setVolume(volume).setUntil(WireTime.timestamp(now.plus(RETENTION)))
        .setAway(NodeFitness.down(old)));
    // The data was replaced, so a copy left by a move must not count as an older version of it.
    VolumeHome home = before.map(old -> old.forgotten(stored.get())).orElse(VolumeHome.undecided(volume)).on(node);
    return Records.putting(view, Table.RESOURCE, home.resource(stored));
  }

  /** Whether to keep the data permanently: a user has made it a home, or has unpinned the home that replaced it. */
  static boolean isReclaimed(ReplacedData data, String volume, StoreView view) {
    Optional<VolumeHome> home = Homes.named(data.getVolume(), view);
    return !data.getVolume().equals(volume) ? home.isPresent()
        : home.filter(its -> !its.isForgotten() && !its.nodeId().equals(data.getNodeId())).isEmpty();
  }
}
