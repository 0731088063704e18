package io.swarmd.stacks.apply;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.stacks.revision.CurrentSecrets;
import io.swarmd.stacks.revision.ServiceWriter;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackEditor;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Map;

/** Carries out one decision in a transaction. */
final class DecisionWriter {

  private final Environment environment;
  private final StackEditor editor;
  private final StackRevision revision;
  private final long number;

  DecisionWriter(Environment environment, StackEditor editor, StackRevision revision) {
    this.environment = environment;
    this.editor = editor;
    this.revision = revision;
    this.number = revision.getNumber();
  }

  void write(Decision decision) {
    switch (decision) {
      case Decision.Wait(String service, String message, boolean isOverdue) ->
          editor.revision(number).setWaitsFor(service).setWaitMessage(message).setIsOverdue(isOverdue);
      case Decision.AddWarnings(List<String> warnings) -> editor.revision(number).addAllWarnings(warnings);
      case Decision.WriteSteps(List<DeployStep> steps) -> steps().write(steps);
      case Decision.CompleteSteps(List<DeployStep> steps, StackView verified) -> steps().complete(steps, verified);
      case Decision.AdoptEdit(String service, String digest) -> editor.step(number, service).setTaskDigest(digest);
      case Decision.MarkOverridden(String service) -> editor.step(number, service).setProgress(DeployStep.Progress.OVERRIDDEN);
      case Decision.BeginWatch() -> beginWatch();
      case Decision.SucceedWithoutWatch() -> {
        beginWatch();
        succeed();
      }
      case Decision.RemoveOldTasks(String service) -> editor.view().service(service).ifPresent(editor::removeOldTasks);
      case Decision.Succeed() -> succeed();
      case Decision.EndUnverified(String obstacle) -> endUnverified(obstacle);
      case Decision.Supersede(String service, String message) -> supersede(service, message);
      case Decision.Fail(DeployFailure failure) -> beginRestore(revision.toBuilder().setFailure(failure).build());
      case Decision.PinRollback(String service) -> editor.view().service(service).ifPresent(editor::pinRollback);
      case Decision.RemoveService(String service) -> editor.view().service(service).ifPresent(services()::remove);
      case Decision.Revert(ServiceSpec earlier) -> revert(earlier);
      case Decision.EndFailed end -> editor.end(number, State.FAILED).setRestored(end.isRestored())
          .setOldVersionFails(end.oldVersionFails()).setMayHaveConverted(end.mayHaveConverted()).addAllNotes(end.notes());
    }
  }

  private StepWriter steps() {
    return new StepWriter(environment, editor, revision);
  }

  private ServiceWriter services() {
    return new ServiceWriter(environment, editor.tx(), editor.view().name(), editor.view().content(number));
  }

  private void beginWatch() {
    editor.snapshot(number);
    if (StackRecord.goesBack(revision)) {
      markBaseAsBad();
    }
    editor.revision(number).setState(State.WATCHING).clearWaitsFor()
        .setWaitMessage("managers watch the new version for crashes and errors");
  }

  /** Otherwise a second rollback would return to the version that this one has left. */
  private void markBaseAsBad() {
    Map<String, ServiceSpec> left = editor.view().specs(revision.getBase());
    CurrentSecrets secrets = new CurrentSecrets(editor.view());
    if (!secrets.isSameStack(left, editor.view().currentSpecs())) {
      editor.history().getRevisionsBuilderList().stream()
          .filter(other -> secrets.isSameStack(editor.view().specs(other.getNumber()), left))
          .filter(StackRevision.Builder::getGood).forEach(other -> other.clearGood().setRolledBackBy(number));
    }
  }

  private void succeed() {
    editor.end(number, State.SUCCEEDED);
    editor.removeOldTasks();
  }

  private void endUnverified(String obstacle) {
    succeed();
    editor.revision(number).clearGood().setUnverified(true).addWarnings("the new version could not be checked, as " + obstacle);
  }

  private void supersede(String service, String message) {
    editor.end(number, State.SUPERSEDED).getFailureBuilder().setReason(DeployFailure.Reason.OTHER_CLIENT).setService(service)
        .setMessage(message);
    editor.discardTrials("another command");
    editor.removeOldTasks();
  }

  /** The traffic returns to the old tasks in the transaction that records the failure. */
  private void beginRestore(StackRevision failed) {
    editor.revision(failed.getNumber()).setState(State.RESTORING).clearWaitsFor().clearWaitMessage()
        .setFailure(failed.getFailure().toBuilder().setAt(WireTime.timestamp(editor.now())));
    editor.discardTrials(cause(failed));
    Map<String, ServiceSpec> base = editor.view().specs(failed.getBase());
    for (Service service : editor.overlapping()) {
      ServiceSpec earlier = base.get(Specs.name(service.getSpec()));
      if (Restoring.restores(failed) && earlier != null && Specs.isSameVersion(service.getPreviousSpec(), earlier)) {
        editor.switchBack(service, cause(failed));
      }
    }
    editor.removeOldTasks();
  }

  private static String cause(StackRevision failed) {
    return "a failed deploy: " + failed.getFailure().getMessage();
  }

  private void revert(ServiceSpec earlier) {
    String name = Specs.name(earlier);
    if (editor.view().service(name).filter(service -> Specs.isSameVersion(service.getSpec(), earlier)).isEmpty()) {
      services().revert(earlier);
    }
    Service.Builder reverted = editor.view().service(name).orElseThrow().toBuilder();
    if (!Specs.isSameVersion(reverted.getSpec(), earlier)) {
      throw Refusal.failedPrecondition("its secrets or volumes have changed");
    }
    if (earlier.hasReplicated() && !reverted.hasScaling()) {
      reverted.getSpecBuilder().setReplicated(earlier.getReplicated());
    }
    if (reverted.getUpdateStatus().getState() == UpdateState.ROLLBACK_STARTED) {
      reverted.setUpdateStatus(editor.rollbackStatus(cause(revision)));
    }
    editor.pinRollback(editor.tx().update(Table.SERVICE, reverted.build()));
  }
}
