package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupReview;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.CapturedRevision;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.OperationPartOrBuilder;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.backups.manifest.ManifestKey;
import io.swarmd.backups.manifest.Manifests;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.DataSnapshots;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.stack.StoredStacks;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The transitions of a backup. Pure. */
record BackupSteps(Operation operation) implements Steps {

  /** A deploy that hangs must not leave the data without backups. */
  private static final Duration DEPLOY_TIMEOUT = Duration.ofMinutes(15);
  private static final Duration RETRY_DELAY = Duration.ofMinutes(10);
  private static final int FINGERPRINT_LENGTH = 32;

  private static VolumeBackupPlan plan(OperationPartOrBuilder part) {
    return part.getRun().getPlan();
  }

  private static boolean stops(OperationPartOrBuilder part) {
    return BackupLabels.stopsTasks(plan(part));
  }

  private String stack() {
    return operation.data().getStack();
  }

  private StoreView view() {
    return operation.view();
  }

  @Override
  public void begin() {
    if (awaitsDeploy()) {
      noteDeploy();
      operation.data().setProgress("stack " + stack() + " is being deployed");
    } else if (areTasksBusy()) {
      operation.data().setProgress("a job or an update uses the data");
    } else if (operation.live().stream().anyMatch(BackupSteps::stops)) {
      operation.enter(Step.CHECK, BackupSteps::stops);
    } else {
      capture();
    }
  }

  private boolean areTasksBusy() {
    return operation.live().stream().filter(BackupSteps::stops)
        .anyMatch(part -> VolumeTasks.of(part.getName(), part.getRun().getNodeId(), view()).areBusy());
  }

  private boolean awaitsDeploy() {
    return !isDeployOverdue() && isBeingDeployed();
  }

  void noteDeploy() {
    if (!operation.data().hasDeploySeen()) {
      operation.data().setDeploySeen(WireTime.timestamp(operation.now()));
    }
  }

  private boolean isDeployOverdue() {
    return operation.data().hasDeploySeen()
        && operation.now().isAfter(WireTime.instant(operation.data().getDeploySeen()).plus(DEPLOY_TIMEOUT));
  }

  /** By any client. */
  private boolean isBeingDeployed() {
    boolean hasRevision = StoredStacks.history(view(), stack()).flatMap(StackRecord::active)
        .filter(revision -> revision.getState() != StackRevision.State.WATCHING).isPresent();
    return hasRevision || StoredStacks.services(view(), stack()).stream().anyMatch(VolumeTasks::isUpdating);
  }

  private void capture() {
    if (!stack().isEmpty()) {
      long number = StoredStacks.history(view(), stack()).flatMap(history -> StackRecord.runningAt(history, Instant.MAX))
          .map(StackRevision::getNumber).orElse(0L);
      operation.data().setRevision(
          key().identify(Manifests.ofCurrent(stack(), view())).setNumber(number).setDuringDeploy(isBeingDeployed()));
    }
    if (operation.data().getRevision().getDuringDeploy()) {
      operation.data().addWarnings("a deploy has not finished, so a restore uses this backup only with --at");
    }
    operation.enter(Step.CAPTURE, part -> !BackupLabels.isDump(plan(part)));
  }

  private ManifestKey key() {
    return ManifestKey.of(stack(), view()).orElseThrow();
  }

  /** A deploy never waits for a backup. The capture is repeated after it instead, so that data and services are of one time. */
  boolean isOvertaken() {
    if (operation.step() != Step.CAPTURE || operation.isCancelled() || operation.data().getRevision().getDuringDeploy()
        || StoredStacks.services(view(), stack()).isEmpty()) {
      return false;
    }
    String digest = key().identify(Manifests.ofCurrent(stack(), view())).getDigest();
    return isBeingDeployed() || !digest.equals(operation.data().getRevision().getDigest());
  }

  @Override
  public void request(Job job, VolumeStepCall.Builder call) {
    if (operation.step() == Step.CAPTURE && !stack().isEmpty()) {
      call.setManifest(key().encrypt(Manifests.ofCurrent(stack(), view())));
    } else if (operation.step() == Step.SAVE) {
      requestUpload(job, call);
    }
  }

  private void requestUpload(Job job, VolumeStepCall.Builder call) {
    if (stops(job.first())) {
      Duration left = Duration.between(operation.now(), WireTime.instant(job.first().getRun().getStopDeadline()));
      call.setDowntimeLeft(WireTime.span(left.isNegative() ? Duration.ZERO : left));
    }
    for (VolumeStepCall.Builder part : call.getPartsBuilderList()) {
      part.setIsDatabase(StackData.of(part.getVolume(), view()).isDatabase());
      VolumeTasks.of(part.getVolume(), job.nodeId(), view()).forDump(part.getRun().getPlan())
          .ifPresent(task -> part.setTaskId(task.getId()));
    }
    List<StackData> all = stack().isEmpty() ? List.of() : StackData.ofStack(stack(), view());
    all.forEach(data -> data.reasonLeftOut().ifPresent(why -> call.putLeftOut(data.name(), why)));
    operation.parts().stream().filter(BackupOperations::hasFailed)
        .forEach(part -> call.putLeftOut(part.getName(), part.getRun().getError()));
    Map<String, String> siblings = siblingTags(all);
    Optional<String> fingerprint = fingerprint(siblings.values());
    boolean isUnchanged = fingerprint.isPresent() && operation.parts().stream().map(this::review)
        .allMatch(review -> review.getDamage().isEmpty() && SnapshotTags.content(review.getLast()).equals(fingerprint.get()));
    BackupSnapshot last = review(job.first()).getLast();
    if (isUnchanged) {
      call.setUnchangedSince(last.getId());
    }
    // If the target has lost one snapshot of an unchanged backup, its replacement joins the others.
    call.addAllTags(SnapshotTags.origin(call.getSwarmId(), stack(), isUnchanged ? SnapshotTags.run(last)
        : operation.data().getId()));
    fingerprint.map(SnapshotTags::contentTag).ifPresent(call::addTags);
    job.parts().forEach(part -> siblings.remove(part.getName()));
    call.addAllTags(siblings.values());
    if (operation.data().hasRevision()) {
      call.addAllTags(SnapshotTags.revisionTags(operation.data().getRevision()));
      Manifests.ofCurrent(stack(), view()).getImagesList()
          .forEach(image -> call.addTags(DataSnapshots.imageTag(image.getHost())));
    }
  }

  /** By the name of each volume and directory of the stack. Data with the same schedule belongs to the same restore point. */
  private Map<String, String> siblingTags(List<StackData> all) {
    Set<String> schedules = operation.parts().stream().map(part -> plan(part).getSchedule()).collect(Collectors.toSet());
    Map<String, String> tags = new TreeMap<>();
    for (StackData data : all.stream().filter(StackData::isMeantForBackups).toList()) {
      VolumeBackupPlan own =
          BackedUpVolumes.plan(data.name(), view()).orElse(VolumeBackupPlan.newBuilder().setHow(data.mode()).build());
      boolean belongs = schedules.contains(own.getSchedule()) && !BackupLabels.isDump(own);
      tags.put(data.name(), belongs ? DataSnapshots.withTag(data.name()) : DataSnapshots.otherTag(data.name()));
    }
    operation.parts().stream().filter(part -> !BackupLabels.isDump(plan(part)))
        .forEach(part -> tags.put(part.getName(), DataSnapshots.withTag(part.getName())));
    return tags;
  }

  /** Empty unless all parts are uploaded from kept copies, whose versions say whether anything has changed. */
  private Optional<String> fingerprint(Collection<String> siblings) {
    if (operation.parts().stream().anyMatch(part -> part.getVersion().isEmpty() || BackupOperations.hasFailed(part))) {
      return Optional.empty();
    }
    List<Object> parts = operation.parts().stream().<Object>map(part -> {
      VolumeClaim claim = BackedUpVolumes.claim(part.getName(), view());
      return List.of(part.getName(), part.getVersion(), plan(part).getTarget(), claim.getIdentity(), claim.getGeneration());
    }).toList();
    CapturedRevision revision = operation.data().getRevision();
    String text = List.of(revision.getChecksum(), revision.getDuringDeploy(), parts, List.copyOf(siblings)).toString();
    return Optional.of(Sha256.hex(text).substring(0, FINGERPRINT_LENGTH));
  }

  private BackupReview review(OperationPartOrBuilder part) {
    return Reviews.of(operation.state(part), plan(part).getTarget());
  }

  @Override
  public void record(OperationPart.Builder part, VolumeStepAnswer answer) {
    VolumeBackupState.Builder state = operation.state(part);
    if (operation.step() == Step.CAPTURE) {
      part.setVersion(answer.getVersion());
      state.setTracingProblem(Operation.shortened(answer.getTracingProblem()));
    } else if (operation.step() == Step.SAVE) {
      state.setSaved(WireTime.timestamp(operation.now())).clearOwed().clearRetryAt();
      Reviews.recordUpload(state, plan(part).getTarget(), answer, operation.now());
      part.setDamage(review(part).getDamage());
      if (part.getDamage().isEmpty()) {
        VolumeBackup.reviewProblem(state.build()).ifPresent(part::addWarnings);
      }
    }
  }

  @Override
  public void next() {
    if (operation.step() == Step.SAVE || operation.live().isEmpty()) {
      operation.end();
    } else if (operation.isCancelled()) {
      operation.endWith(operation.data().getCancelReason());
    } else if (operation.step() == Step.CHECK) {
      capture();
    } else if (operation.step() == Step.STOP || operation.live().stream().noneMatch(BackupSteps::stops)) {
      operation.enter(Step.SAVE, _ -> true);
    } else if (areTasksBusy()) {
      operation.enter(Step.WAIT, _ -> true);
    } else {
      operation.enter(Step.STOP, BackupSteps::stops);
      Duration limit = Collections.min(operation.open().stream().map(part -> BackupLabels.maxDowntime(plan(part))).toList());
      operation.open().forEach(part -> part.getRunBuilder().setStopDeadline(WireTime.timestamp(operation.now().plus(limit))));
    }
  }

  void recordEnd() {
    Instant now = operation.now();
    boolean isRetried = operation.data().getIsScheduled() && operation.parts().stream().anyMatch(this::isWorthRetrying);
    for (OperationPart.Builder part : operation.parts()) {
      VolumeRun run = operation.run(part);
      VolumeBackupState.Builder state = operation.state(part).setLastBackup(run);
      // The others are repeated too, so that the stack has a whole restore point.
      if (isRetried && (isWorthRetrying(part) || !stops(part))) {
        state.setRetryAt(WireTime.timestamp(now.plus(RETRY_DELAY)));
      }
      if (!run.getError().isEmpty() && (run.getStep() == Step.SAVE || run.getStep() == Step.CHECK)) {
        state.putReviews(plan(part).getTarget(), review(part).toBuilder().setHasLeftovers(true).build());
      }
    }
    operation.live().stream().collect(Collectors.toMap(part -> plan(part).getTarget(), part -> part.getRun().getNodeId(),
        (first, _) -> first, TreeMap::new)).forEach((target, nodeId) -> UpkeepSteps.schedule(target, nodeId, operation));
    // A test follows a scheduled backup, as its time was chosen for such work.
    if (operation.data().getIsScheduled() && (!isRetried || isTooLateForRetry())) {
      TestSteps.scheduleIfDue(operation);
    }
  }

  private boolean isTooLateForRetry() {
    return operation.parts().stream().map(part -> WireTime.instant(operation.state(part).getTimes().getPlanned()))
        .allMatch(planned -> operation.now().plus(RETRY_DELAY).isAfter(planned.plus(BackupLabels.MAX_START_DELAY)));
  }

  /** A failure while tasks were stopped would likely recur, and multiply the downtime. */
  private boolean isWorthRetrying(OperationPartOrBuilder part) {
    VolumeRun run = part.getRun();
    return VolumeBackup.hasFailed(run) && (!VolumeBackup.holdsTasks(run) || run.hasUnreachableSince());
  }
}
