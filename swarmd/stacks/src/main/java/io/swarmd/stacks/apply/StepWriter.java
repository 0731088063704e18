package io.swarmd.stacks.apply;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Action;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.api.v1.RevisionContent;
import io.swarmd.api.v1.RevisionService;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.RolloutTransitions;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.ServiceWriter;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackEditor;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.store.Index;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;

/** Carries out steps of a revision, and records that in the same transaction. */
final class StepWriter {

  private final StackEditor stack;
  private final StackRevision revision;
  private final RevisionContent content;
  private final ServiceWriter services;

  StepWriter(Environment environment, StackEditor stack, StackRevision revision) {
    this.stack = stack;
    this.revision = revision;
    this.content = stack.view().content(revision.getNumber());
    this.services = new ServiceWriter(environment, stack.tx(), stack.view().name(), content);
  }

  /** A job that this revision has not started, and that its writes could break. A rollback is too urgent to wait. */
  static Optional<String> runningJob(StackView stack, StackRevision revision) {
    if (StackRecord.goesBack(revision)) {
      return Optional.empty();
    }
    return stack.services().stream().filter(service -> new ServiceTasks(service, stack.store()).isRunningJob())
        .map(service -> Specs.name(service.getSpec()))
        .filter(name -> StackRecord.step(revision, name).filter(step -> step.getProgress() != Progress.PENDING).isEmpty())
        .findFirst();
  }

  void write(List<DeployStep> steps) {
    if (runningJob(stack.view(), revision).isEmpty()) {
      steps.forEach(step -> {
        if (step.getAction() == Action.REMOVE) {
          remove(step);
        } else {
          put(step);
        }
      });
    }
  }

  private void remove(DeployStep step) {
    stack.view().service(step.getName()).ifPresent(services::remove);
    stack.step(revision.getNumber(), step.getName()).setProgress(Progress.DONE);
  }

  private void put(DeployStep step) {
    RevisionService.Builder wanted = content.getServicesList().stream()
        .filter(service -> Specs.name(service.getSpec()).equals(step.getName())).findFirst()
        .orElseThrow(() -> Refusal.failedPrecondition("its spec is no longer stored")).toBuilder();
    removePredecessors(wanted.getSpec());
    Optional<Service> before = stack.view().service(step.getName());
    // Somebody has scaled it since the revision was submitted.
    before.map(service -> service.getSpec().getReplicated()).filter(count -> count.getReplicas() != step.getReplicas())
        .ifPresent(wanted.getSpecBuilder()::setReplicated);
    if (!StackRecord.goesBack(revision)) {
      services.put(wanted.build());
    } else {
      services.revert(wanted.getSpec());
    }
    Service written = stack.view().service(step.getName()).orElseThrow();
    if (StackRecord.isRestore(revision)) {
      dropTasks(written);
    }
    // A rollback has switched already if the old tasks were still there.
    if (step.getOverlaps() && before.isPresent() && !written.getRollout().hasKept()) {
      Service.Builder trial = RolloutTransitions.beginForDeploy(before.get(), written.toBuilder());
      if (!trial.hasUpdateStatus()) {
        trial.getUpdateStatusBuilder().setState(UpdateState.UPDATING).setStartedAt(WireTime.timestamp(stack.now()))
            .setMessage("verifying the new version while the old one serves");
      }
      stack.tx().update(Table.SERVICE, trial.build());
    }
    stack.step(revision.getNumber(), step.getName()).setProgress(Progress.WRITTEN).setServiceId(written.getId())
        .setWrittenAt(stack.tx().version()).setTaskDigest(Specs.taskDigest(written.getSpec()))
        .setStartedAt(WireTime.timestamp(stack.now()));
  }

  /** An update would replace them one by one, and the others would meanwhile start on the restored data. */
  private void dropTasks(Service written) {
    for (Task task : List.copyOf(stack.tx().find(Index.TASK_BY_SERVICE, written.getId()))) {
      if (TaskStates.wanted(task)) {
        stack.tx().update(Table.TASK, TaskStates.desire(task, TaskState.REMOVE));
      }
    }
    stack.tx().update(Table.SERVICE, RolloutTransitions.ended(written.toBuilder()).clearUpdateStatus().build());
  }

  /** Pruning comes last, unless a service takes over a port or data. */
  private void removePredecessors(ServiceSpec spec) {
    Optional<ServiceSpec> old = stack.view().service(Specs.name(spec)).map(Service::getSpec);
    for (DeployStep step : revision.getStepsList()) {
      if (step.getAction() == Action.REMOVE) {
        stack.view().service(step.getName()).map(Service::getSpec)
            .filter(pruned -> Specs.sharePort(pruned, spec) || takesData(pruned, old, spec)).ifPresent(_ -> remove(step));
      }
    }
  }

  private static boolean takesData(ServiceSpec pruned, Optional<ServiceSpec> old, ServiceSpec next) {
    return !Specs.isJob(next) && Specs.shareData(pruned, next) && old.filter(spec -> Specs.shareData(pruned, spec)).isEmpty();
  }

  /**
   * Switches the traffic of all these services together.
   *
   * @param verified the state in which they were ready; earlier exits no longer count
   */
  void complete(List<DeployStep> steps, StackView verified) {
    if (!steps.stream().map(DeployStep::getName).allMatch(name ->
        verified.service(name).map(Service::getSpec).equals(stack.view().service(name).map(Service::getSpec)))) {
      return;
    }
    for (DeployStep step : steps) {
      stack.view().service(step.getName()).filter(service -> service.getRollout().getOfDeploy())
          .filter(service -> service.getRollout().hasTrial()).ifPresent(service ->
              stack.tx().update(Table.SERVICE, RolloutTransitions.promotedByDeploy(service.toBuilder()).build()));
      stack.step(revision.getNumber(), step.getName()).setProgress(Progress.DONE).setWrittenAt(verified.store().version())
          .setDoneAt(WireTime.timestamp(stack.now()));
    }
  }
}
