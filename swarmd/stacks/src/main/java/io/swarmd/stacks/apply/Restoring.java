package io.swarmd.stacks.apply;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Action;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.stacks.revision.EarlierStack;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.ServiceWriter;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackEditor;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Returns a stack to the base of a failed revision. Each step can be repeated, so a new leader starts from the first. */
final class Restoring implements Phase {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Environment environment;
  private final Map<String, String> rejections = new LinkedHashMap<>();
  private String lastService = "";
  private Optional<Instant> deadline = Optional.empty();

  Restoring(Environment environment) {
    this.environment = environment;
  }

  /** The traffic returns to the old tasks in the transaction that records the failure. */
  static void begin(StackEditor stack, StackRevision failed) {
    stack.revision(failed.getNumber()).setState(State.RESTORING).clearWaitsFor().clearWaitMessage()
        .setFailure(failed.getFailure().toBuilder().setAt(WireTime.timestamp(stack.now())));
    stack.discardTrials(cause(failed));
    Map<String, ServiceSpec> base = stack.view().specs(failed.getBase());
    for (Service service : stack.overlapping()) {
      ServiceSpec earlier = base.get(Specs.name(service.getSpec()));
      if (restores(failed) && earlier != null && Specs.isSameVersion(service.getPreviousSpec(), earlier)) {
        stack.switchBack(service, cause(failed));
      }
    }
    stack.removeOldTasks();
  }

  private static String cause(StackRevision failed) {
    return "a failed deploy: " + failed.getFailure().getMessage();
  }

  /** A service that was broken before and was not changed is no reason to undo the rest. */
  private static boolean restores(StackRevision failed) {
    boolean wasBroken = StackRecord.step(failed, failed.getFailure().getService())
        .filter(step -> step.getAction() == Action.KEEP && !step.getWasRunning()).isPresent();
    return failed.getVerified() && failed.getBase() != 0 && !wasBroken;
  }

  @Override
  public void rejected(String why) {
    rejections.put(lastService, "service " + lastService + " cannot be restored: " + why);
  }

  @Override
  public Optional<Consumer<StackEditor>> next(StackView stack, StackRevision revision, Instant now) {
    EarlierStack base = EarlierStack.of(stack.specs(revision.getBase()), stack.currentSpecs());
    // New services first, as they may have the ports or volumes of pruned ones.
    List<DeployStep> steps = revision.getStepsList().reversed().stream()
        .filter(step -> step.getProgress() != Progress.OVERRIDDEN && !base.untouched().contains(step.getName()))
        .filter(step -> !rejections.containsKey(step.getName()))
        .sorted(Comparator.comparing(step -> base.specs().containsKey(step.getName()))).toList();
    // Once it waits, changes are those of other clients.
    for (DeployStep step : revision.getWaitsFor().isEmpty() ? steps : List.<DeployStep>of()) {
      Optional<Consumer<StackEditor>> write = undo(stack, revision, step, Optional.ofNullable(base.specs().get(step.getName())));
      if (write.isPresent()) {
        lastService = step.getName();
        return write;
      }
    }
    deadline = Optional.of(deadline.orElse(now.plus(TIMEOUT)));
    Optional<String> starting = steps.stream().filter(step -> isStarting(stack, step, base)).map(DeployStep::getName).findFirst();
    if (starting.isPresent() && now.isBefore(deadline.get())) {
      return Phase.waitFor(revision, starting.get(), "restoring revision " + revision.getBase());
    }
    List<String> notes = new ArrayList<>(restores(revision) ? base.notes() : List.of());
    notes.addAll(rejections.values());
    starting.ifPresent(name -> notes.add("service " + name + " has its old version again, but does not run yet"));
    boolean isRestored = revision.getBase() != 0 && notes.isEmpty() && restores(revision)
        && Specs.isSameStack(stack.specs(revision.getBase()), stack.currentSpecs());
    return Optional.of(editor -> editor.end(revision.getNumber(), State.FAILED).setRestored(isRestored).addAllNotes(notes));
  }

  private static boolean isStarting(StackView stack, DeployStep step, EarlierStack base) {
    ServiceSpec earlier = base.specs().get(step.getName());
    return earlier != null && step.getWasRunning() && step.getAction() != Action.KEEP && stack.service(step.getName())
        .filter(service -> Specs.isSameVersion(service.getSpec(), earlier))
        .filter(service -> !new ServiceTasks(service, stack.store()).isConverged()).isPresent();
  }

  private Optional<Consumer<StackEditor>> undo(StackView stack, StackRevision revision, DeployStep step,
      Optional<ServiceSpec> earlier) {
    Optional<Service> current = stack.service(step.getName());
    boolean isCause = step.getName().equals(revision.getFailure().getService());
    if (current.isPresent() && earlier.isPresent() && !differs(current.get(), earlier.get(), step)) {
      // A version that was broken before the deploy keeps its rollback target.
      boolean wasGood = step.getWasRunning() && !(isCause && step.getAction() == Action.KEEP);
      return current.filter(service -> wasGood && !StackEditor.isPinned(service))
          .map(_ -> editor -> editor.view().service(step.getName()).ifPresent(editor::pinRollback));
    }
    boolean hasOwnFailureAction = isCause && step.getAction() == Action.UPDATE && !step.getVerified()
        && current.filter(service -> new ServiceTasks(service, stack.store()).isPaused()).isPresent();
    if (!restores(revision) || hasOwnFailureAction) {
      return Optional.empty();
    }
    if (earlier.isEmpty()) {
      return current.map(_ -> editor -> editor.view().service(step.getName()).ifPresent(writer(editor, revision)::remove));
    }
    return earlier.filter(_ -> current.isPresent() || step.getAction() != Action.UPDATE)
        .map(spec -> editor -> revert(editor, revision, spec));
  }

  private static boolean differs(Service current, ServiceSpec earlier, DeployStep step) {
    boolean wasScaled = step.getAction() == Action.UPDATE && step.getProgress() != Progress.PENDING && !current.hasScaling()
        && !current.getSpec().getReplicated().equals(earlier.getReplicated());
    return wasScaled || !Specs.isSameVersion(current.getSpec(), earlier);
  }

  private ServiceWriter writer(StackEditor editor, StackRevision revision) {
    return new ServiceWriter(environment, editor.tx(), editor.view().name(), editor.view().content(revision.getNumber()));
  }

  private void revert(StackEditor editor, StackRevision revision, ServiceSpec earlier) {
    String name = Specs.name(earlier);
    if (editor.view().service(name).filter(service -> Specs.isSameVersion(service.getSpec(), earlier)).isEmpty()) {
      writer(editor, revision).revert(earlier);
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
