package io.swarmd.backups.volume;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.ReplacedData;
import io.swarmd.api.v1.RestoreTestResult;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.RestoreTests;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.schedule.PlannedTimes;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.ControlLoop;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.data.Homes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** State transitions of a volume's backups and restores (docs/reference/volume-backups.md). Pure. */
final class Runs {

  /** How long data replaced by a restore is retained. Configurable for tests. */
  static final Duration RETENTION = Duration.parse(System.getProperty("swarmd.backup.retention", "P1D"));

  private static final Duration RETRY_DELAY = Duration.ofMinutes(10);
  private static final int MAX_ERROR_LENGTH = 500;

  private Runs() {}

  /** Applies the labels and starts a backup if one is due. One due during another backup is skipped. Returns the next time. */
  static Optional<Instant> plan(VolumeBackupState.Builder state, StoreView view, Instant now) {
    Optional<VolumeBackupPlan> plan = BackedUpVolumes.plan(state.getVolume(), view);
    if (plan.isEmpty()) {
      state.clearPlan().clearTimes().clearOwed().clearObstacle().clearRetryAt();
      return Optional.empty();
    }
    PlannedTimes times = PlannedTimes.of(state.getTimes(), BackupLabels.schedule(plan.get()), now);
    if (!state.hasOwed() || !state.getTimes().getSince().equals(times.updatedRuns().getSince())) {
      state.clearOwed().clearRetryAt();
      times.due().or(times::next).map(WireTime::timestamp).ifPresent(state::setOwed);
    }
    state.setPlan(plan.get()).setTimes(times.updatedRuns())
        .setObstacle(BackedUpVolumes.obstacle(state.getVolume(), plan.get(), view).orElse(""));
    if (times.due().isPresent() && (!state.hasRun() || VolumeBackup.isRestore(state.getRun()) || state.getRun().getIsTest())) {
      state.setRetryAt(WireTime.timestamp(now));
    } else if (now.isAfter(planned(state).plus(BackupLabels.MAX_START_DELAY))) {
      state.clearRetryAt();
    }
    Optional<Instant> retry = Optional.of(WireTime.instant(state.getRetryAt())).filter(now::isBefore);
    if (state.hasRetryAt() && retry.isEmpty() && !state.hasRun() && state.getObstacle().isEmpty()) {
      state.clearRetryAt().getRunBuilder().setId(planned(state).toString()).setBegan(WireTime.timestamp(now))
          .setStepBegan(WireTime.timestamp(now)).setPlan(plan.get().toBuilder()
              .setTarget(BackedUpVolumes.target(state.getVolume(), plan.get().getTarget(), view).orElseThrow().getName()));
    }
    return ControlLoop.earlier(times.next(), retry);
  }

  private static Instant planned(VolumeBackupState.Builder state) {
    return WireTime.instant(state.getTimes().getPlanned());
  }

  static void enterStep(VolumeBackupState.Builder state, Step step, Instant now) {
    state.getRunBuilder().setStep(step).setStepBegan(WireTime.timestamp(now));
  }

  /** Moves on from STOP. The volume may have moved during the download, which raises its generation. */
  static void tasksStopped(VolumeBackupState.Builder state, StoreView view, Instant now) {
    if (state.getRun().hasStamp()) {
      VolumeStamp.Builder stamp = state.getRunBuilder().getStampBuilder();
      stamp.setGeneration(Math.max(stamp.getGeneration(), claim(state.getVolume(), view).getGeneration() + 1));
    }
    enterStep(state, VolumeBackup.isRestore(state.getRun()) ? Step.SWAP : Step.SAVE, now);
  }

  static VolumeClaim claim(String volume, StoreView view) {
    return Homes.named(volume, view).orElse(Home.undecided(volume)).claim();
  }

  /** Why the leader cancels a run that has left the queue. */
  static Optional<String> reasonToCancel(String volume, VolumeRun run, StoreView view, Instant now) {
    String target = run.getPlan().getTarget();
    boolean needsTarget = !VolumeBackup.isRestore(run) || run.getStep() == Step.FETCH;
    if (needsTarget && BackedUpVolumes.target(volume, run, view).isEmpty()) {
      return Optional.of(BackedUpVolumes.noTarget(volume, target, view));
    }
    if (VolumeBackup.isRestore(run)) {
      return JointRestores.reasonToGiveUp(run, view);
    }
    if (!run.getIsTest() && BackedUpVolumes.target(volume, target, view).orElseThrow().getReadOnly()) {
      return Optional.of("target " + target + " is read-only");
    }
    if (run.getStep() != Step.TIDY && !claim(volume, view).getNodeId().equals(run.getNodeId())) {
      return Optional.of("the volume's home has changed");
    }
    return deadline(run).filter(deadline -> !now.isBefore(deadline))
        .map(_ -> run.hasUnreachableSince() ? "its node did not respond in time" : VolumeBackup.downtimeExceeded(run));
  }

  /** A backup must not stop tasks at an unplanned time, long after its node was lost. */
  static Optional<Instant> deadline(VolumeRun run) {
    if (run.hasStopDeadline() && VolumeBackup.holdsTasks(run)) {
      return Optional.of(WireTime.instant(run.getStopDeadline()));
    }
    return !run.hasUnreachableSince() || VolumeBackup.isRestore(run) ? Optional.empty()
        : Optional.of(WireTime.instant(run.getUnreachableSince()).plus(BackupLabels.MAX_START_DELAY));
  }

  /** Handles a step that the node has ended. Returns additional writes to commit with the state. */
  static List<Unit.Write> completeStep(VolumeBackupState.Builder state, VolumeStepAnswer answer, StoreView view, Instant now) {
    VolumeRun run = state.getRunBuilder().clearUnreachableSince().build();
    Node node = view.get(Table.NODE, run.getNodeId()).orElseThrow();
    if (run.getStep() == Step.TIDY) {
      finish(state, Reviews.record(state, answer, now), now);
      testIfDue(state, now);
    } else if (run.getIsTest()) {
      tested(state, answer, now);
    } else if (!answer.getError().isEmpty()) {
      finish(state, answer.getError(), now);
    } else if (run.getStep() == Step.SWAP) {
      finish(state, "", now);
      return swapped(state, answer, node, view, now);
    } else if (run.getStep() == Step.SAVE) {
      saved(state, now);
    } else if (!run.getCancelReason().isEmpty()) {
      finish(state, run.getCancelReason(), now);
    } else if (run.getStep() == Step.FETCH && run.getTogetherCount() > 0) {
      state.getRunBuilder().setFetched(true);
    } else if (run.getStep() == Step.FETCH) {
      enterStep(state, Step.STOP, now);
    } else {
      checked(state, node, view, now);
    }
    return List.of();
  }

  /** A test follows a scheduled backup, as its time was chosen for such work. */
  private static void testIfDue(VolumeBackupState.Builder state, Instant now) {
    VolumeRun backup = state.getLastBackup();
    if (backup.getId().equals(planned(state).toString()) && RestoreTests.isDue(state, now)) {
      state.getRunBuilder().setId("test-" + backup.getId()).setIsTest(true).setBegan(WireTime.timestamp(now))
          .setStepBegan(WireTime.timestamp(now)).getPlanBuilder().setTarget(backup.getPlan().getTarget());
    }
  }

  /** Only a test that restores the files ends the failure of an earlier one. */
  private static void tested(VolumeBackupState.Builder state, VolumeStepAnswer answer, Instant now) {
    String cancelReason = state.getRun().getCancelReason();
    RestoreTestResult.Builder result = answer.getTest().toBuilder().setTestedAt(WireTime.timestamp(now));
    if (!answer.getError().isEmpty()) {
      result.setOutcome(RestoreTestResult.Outcome.FAILED).setReason(answer.getError());
    }
    if (!cancelReason.isEmpty()) {
      finish(state, cancelReason, now);
    } else if (result.getOutcome() == RestoreTestResult.Outcome.SKIPPED && RestoreTests.hasFailed(state)) {
      finish(state, result.getReason(), now);
    } else {
      state.setTested(result.setReason(shortened(result.getReason())).setLog(shortened(result.getLog())));
      finish(state, "", now);
    }
  }

  private static void checked(VolumeBackupState.Builder state, Node node, StoreView view, Instant now) {
    VolumeBackupPlan plan = state.getRun().getPlan();
    if (!BackupLabels.stopsTasks(plan)) {
      enterStep(state, Step.SAVE, now);
    } else if (VolumeTasks.of(state.getVolume(), node.getId(), view).areBusy()) {
      enterStep(state, Step.WAIT, now);
    } else {
      enterStep(state, Step.STOP, now);
      state.getRunBuilder().setStopDeadline(WireTime.timestamp(now.plus(BackupLabels.maxDowntime(plan))));
    }
  }

  private static void saved(VolumeBackupState.Builder state, Instant now) {
    state.setSaved(WireTime.timestamp(now)).clearOwed().clearRetryAt();
    if (!state.getRun().getCancelReason().isEmpty()) {
      finish(state, "", now);
    } else {
      enterStep(state, Step.TIDY, now);
    }
  }

  /** Ends a run without the word of its node. */
  static void abandon(VolumeBackupState.Builder state, String reason, Instant now) {
    Step step = state.getRun().getStep();
    state.getRunBuilder().setOutcomeUnknown(step == Step.SAVE || step == Step.SWAP);
    finish(state, reason, now);
  }

  /** @param error empty on success */
  static void finish(VolumeBackupState.Builder state, String error, Instant now) {
    VolumeRun run = state.getRunBuilder().setError(shortened(error)).setEnded(WireTime.timestamp(now)).build();
    state.clearRun();
    if (run.getIsTest()) {
      state.setLastTest(run);
      return;
    }
    if (!VolumeBackup.isRestore(run)) {
      state.setLastBackup(run);
      if (run.getId().equals(planned(state).toString()) && isWorthRetrying(run)) {
        state.setRetryAt(WireTime.timestamp(now.plus(RETRY_DELAY)));
      }
      return;
    }
    state.setLastRestore(run);
    if (run.getStep() != Step.SWAP && !run.hasUndo()) {
      // Until then the spare holds only a download.
      state.addReplacedBuilder().setNodeId(run.getNodeId()).setVolume(run.getSpare()).setUntil(WireTime.timestamp(now))
          .setDisposable(true);
    } else if (run.hasUndo() && run.getOutcomeUnknown()) {
      dropReplaced(state, run.getNodeId(), run.getSpare());
    } else if (run.hasUndo() && !error.isEmpty()) {
      // The user wants these files, and needs time for another attempt.
      state.getReplacedBuilderList().stream().filter(data -> data.getVolume().equals(run.getSpare()))
          .forEach(data -> data.setUntil(WireTime.timestamp(now.plus(RETENTION))));
    }
  }

  static String shortened(String error) {
    return error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH));
  }

  /** A failure while tasks were stopped would likely recur, and multiply the downtime. */
  private static boolean isWorthRetrying(VolumeRun run) {
    return VolumeBackup.hasFailed(run) && run.getStep() != Step.TIDY
        && (!VolumeBackup.holdsTasks(run) || run.hasUnreachableSince());
  }

  private static List<Unit.Write> swapped(VolumeBackupState.Builder state, VolumeStepAnswer answer, Node node, StoreView view,
      Instant now) {
    String volume = state.getVolume();
    String spare = state.getLastRestore().getSpare();
    Optional<Resource> stored = view.get(Table.RESOURCE, Home.id(volume));
    Home before = stored.flatMap(Home::of).orElse(Home.undecided(volume));
    VolumeClaim.Builder undo = before.with(before.data().verified()).claim().toBuilder();
    dropReplaced(state, node.getId(), spare);
    dropReplaced(state, node.getId(), volume);
    if (!spare.equals(volume)) {
      state.addReplacedBuilder().setNodeId(node.getId()).setVolume(spare).setDisposable(answer.getReplacedNothing())
          .setUntil(WireTime.timestamp(answer.getReplacedNothing() ? now : now.plus(RETENTION)));
    }
    if (before.isForgotten() || before.nodeId().equals(node.getId())) {
      undo.setName(spare).setNodeId(node.getId()).setNodeName(NodeName.of(node));
    } else if (!StackData.of(volume, view).isHostPath()) {
      // Files outside the Engine's directory are never deleted.
      view.get(Table.NODE, before.nodeId()).ifPresent(old -> state.addReplacedBuilder().setNodeId(old.getId()).setVolume(volume)
          .setUntil(WireTime.timestamp(now.plus(RETENTION))).setAway(NodeFitness.down(old)));
    }
    state.setUndo(undo);
    // The data was replaced, so a copy left by a move must not count as an older version of it.
    Home home = stored.map(before::forgotten).orElse(before).on(node).withToCreate(false).withUnused(false);
    return Records.putting(view, Table.RESOURCE, (answer.hasStamp() ? home.confirmed(answer.getStamp()) : home).resource(stored));
  }

  private static void dropReplaced(VolumeBackupState.Builder state, String nodeId, String volume) {
    List<ReplacedData> others = state.getReplacedList().stream()
        .filter(data -> !data.getNodeId().equals(nodeId) || !data.getVolume().equals(volume)).toList();
    state.clearReplaced().addAllReplaced(others);
  }
}
