package io.swarmd.backups;

import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.backups.volume.BackedUpVolumes;
import io.swarmd.leader.data.LocalVolumeStatuses;
import io.swarmd.model.backup.ImageBackupRecord;
import io.swarmd.model.backup.RestoreTests;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.service.Stack;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusRules;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.MountedVolumes;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The statuses of backups and restores that are in progress or have a problem. Pure. */
final class BackupStatuses {

  private BackupStatuses() {}

  /** Members see those of their volumes, and viewers see no reasons. */
  static Stream<ObjectStatus> of(StoreView visible, Instant now) {
    return Stream.concat(Stream.concat(ofSwarm(visible, now), ofImages(visible)),
        BackedUpVolumes.states(visible).stream()
            .flatMap(state -> ofVolume(state, visible, now)
                .map(status -> LocalVolumeStatuses.named(state.getVolume(), status, visible)).stream()));
  }

  private static Optional<ObjectStatus.Builder> ofVolume(VolumeBackupState state, StoreView view, Instant now) {
    Map<String, String> problems = VolumeBackup.problems(state, now);
    if (problems.isEmpty()) {
      return state.hasRun() ? Optional.of(inProgress(state, now)) : Optional.empty();
    }
    // A problem lasts until the next run has succeeded.
    ObjectStatus.Builder status = state.hasRun() ? inProgress(state, now).setLevel(Level.WARNING)
        : StateName.BACKUP_PROBLEM.with(Level.WARNING, "")
            .setNextStep(nextStep(state, problems.size(), view));
    status.setReason(ProblemRules.line(String.join("; ", problems.values())));
    problems.forEach((id, text) ->
        status.addAlerts(ProblemRules.of(StatusRules.BACKUP, id, "volume " + state.getVolume(), text)));
    return Optional.of(status.setCause(BackedUpVolumes.home(state.getVolume(), view).filter(NodeFitness::down)
        .map(node -> StatusRules.causedByNode(node.getId())).orElse("")));
  }

  private static String nextStep(VolumeBackupState state, int problems, StoreView view) {
    Optional<String> stack = MountedVolumes.users(state.getVolume(), view).stream()
        .map(service -> Stack.of(service.getSpec().getAnnotations())).filter(name -> !name.isEmpty()).findFirst();
    if (stack.isEmpty()) {
      return NextStep.RETRY_BACKUP.text(state.getVolume());
    }
    // A backup of one volume would end the problem, and leave the stack without a whole restore point.
    return (RestoreTests.hasFailed(state) && problems == 1 ? NextStep.RETEST_BACKUP : NextStep.RETRY_STACK_BACKUP)
        .text(stack.get());
  }

  /** Only admins see the record. */
  private static Stream<ObjectStatus> ofImages(StoreView visible) {
    return ImageBackupRecord.read(visible.get(Table.RESOURCE, ImageBackupRecord.ID)
            .filter(stored -> !InternalRecord.isUnreadable(stored))).stream()
        .flatMap(backup -> ImageBackupRecord.problem(backup).stream().map(text -> ProblemRules.of(StatusRules.BACKUP,
            "image " + backup.getImage().getReference() + " " + backup.getTarget(),
            "image " + ImageBackupRecord.shown(backup.getImage().getName()), text)))
        .map(problem -> StateName.BACKUP_PROBLEM.of(problem.build(), NextStep.CHECK_DESTINATION.text()));
  }

  private static ObjectStatus.Builder inProgress(VolumeBackupState state, Instant now) {
    return (VolumeBackup.isRestore(state.getRun()) ? StateName.RESTORING : StateName.BACKING_UP)
        .with(Level.PROGRESS, VolumeBackup.status(state, now)).setSince(state.getRun().getBegan());
  }

  /** Only admins see the record. Ids contain a space, which volume names cannot. */
  private static Stream<ObjectStatus> ofSwarm(StoreView visible, Instant now) {
    return SwarmBackupRecord.read(visible.get(Table.RESOURCE, SwarmBackupRecord.ID)
            .filter(stored -> !InternalRecord.isUnreadable(stored))).getPlacesList().stream()
        .flatMap(place -> SwarmBackupRecord.problem(place, now).stream()
            .map(text -> ProblemRules.of(StatusRules.BACKUP, "swarm " + SwarmBackupRecord.id(place), "the swarm", text).build()))
        .map(problem -> StateName.BACKUP_PROBLEM.of(problem, NextStep.CHECK_DESTINATION.text()));
  }
}
