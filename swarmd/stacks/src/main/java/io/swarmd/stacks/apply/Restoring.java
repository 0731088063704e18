package io.swarmd.stacks.apply;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Action;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.stacks.revision.Conversions;
import io.swarmd.stacks.revision.EarlierStack;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackEditor;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.stacks.verify.CheckContext;
import io.swarmd.stacks.verify.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides how a stack returns to the base of a failed revision. Each step can be repeated, so a new leader starts again. */
final class Restoring implements Phase {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final CheckContext context;
  private final Map<String, String> rejections = new LinkedHashMap<>();
  private String lastService = "";
  private Optional<Instant> deadline = Optional.empty();
  private Optional<OldVersionCheck> check = Optional.empty();

  Restoring(CheckContext context) {
    this.context = context;
  }

  /** A service that was broken before and was not changed is no reason to undo the rest. */
  static boolean restores(StackRevision failed) {
    if (StackRecord.isRestore(failed)) {
      // The data returns too only if no task has started on it.
      return failed.getFailure().getReason() == DeployFailure.Reason.REJECTED;
    }
    boolean wasBroken = StackRecord.step(failed, failed.getFailure().getService())
        .filter(step -> step.getAction() == Action.KEEP && !step.getWasRunning()).isPresent();
    return failed.getVerified() && failed.getBase() != 0 && !wasBroken;
  }

  @Override
  public void rejected(String why) {
    rejections.put(lastService, "service " + lastService + " cannot be restored: " + why);
  }

  @Override
  public Optional<Decision> next(StackView stack, StackRevision revision, Instant now) {
    EarlierStack base = EarlierStack.of(stack.specs(revision.getBase()), stack.currentSpecs(), name -> works(revision, name));
    // New services first, as they may have the ports or volumes of pruned ones.
    List<DeployStep> steps = revision.getStepsList().reversed().stream()
        .filter(step -> step.getProgress() != Progress.OVERRIDDEN && !base.untouched().contains(step.getName()))
        .filter(step -> !rejections.containsKey(step.getName()))
        .sorted(Comparator.comparing(step -> base.specs().containsKey(step.getName()))).toList();
    // Once it waits, changes are those of other clients.
    if (revision.getWaitsFor().isEmpty()) {
      for (DeployStep step : steps) {
        Optional<Decision> write = undo(stack, revision, step, Optional.ofNullable(base.specs().get(step.getName())));
        if (write.isPresent()) {
          lastService = step.getName();
          return write;
        }
      }
    }
    return awaitOldVersions(stack, revision, steps, base, now);
  }

  private Optional<Decision> awaitOldVersions(StackView stack, StackRevision revision, List<DeployStep> steps, EarlierStack base,
      Instant now) {
    deadline = Optional.of(deadline.orElse(now.plus(TIMEOUT)));
    boolean mayHaveConverted = Conversions.mayHaveHappened(stack, revision);
    List<DeployStep> checked = steps.stream().filter(step -> needsCheck(step, mayHaveConverted) && isOld(stack, step, base))
        .toList();
    check = check.or(() -> Optional.of(new OldVersionCheck(context, stack, revision, restores(revision) ? checked : List.of())));
    Verdict verdict = check.get().run(stack, now);
    if (check.get().isAtWork()) {
      deadline = Optional.of(now.plus(TIMEOUT));
    }
    Optional<String> starting = steps.stream().filter(step -> isStarting(stack, step, base)).map(DeployStep::getName).findFirst();
    boolean waits = switch (verdict) {
      case Verdict.Waiting _ -> now.isBefore(deadline.get().plus(check.get().timeout()));
      case Verdict.Ready _ -> starting.isPresent() && now.isBefore(deadline.get());
      case Verdict.Failed _ -> false;
    };
    if (waits) {
      String service = starting.or(() -> checked.stream().map(DeployStep::getName).findFirst()).orElse(revision.getWaitsFor());
      return Decision.waitFor(revision, service, "restoring revision " + revision.getBase());
    }
    List<String> notes = new ArrayList<>(restores(revision) ? base.notes() : List.of());
    notes.addAll(rejections.values());
    if (restores(revision) && staysBroken(stack, revision.getFailure().getService(), base)) {
      notes.add("service " + revision.getFailure().getService() + " still has the version that failed, and may be down");
    }
    Optional<String> problem = problem(verdict, starting);
    problem.ifPresent(notes::add);
    boolean isRestored = revision.getBase() != 0 && notes.isEmpty() && restores(revision)
        && Specs.isSameStack(stack.specs(revision.getBase()), stack.currentSpecs());
    return Optional.of(new Decision.EndFailed(isRestored, problem.isPresent(), mayHaveConverted, notes));
  }

  private static Optional<String> problem(Verdict verdict, Optional<String> starting) {
    if (verdict instanceof Verdict.Failed(DeployFailure failure)) {
      boolean namesVersion = failure.getReason() != DeployFailure.Reason.NOT_CONVERGED;
      return Optional.of((namesVersion ? "" : "the old version does not work: ") + failure.getMessage());
    }
    if (starting.isEmpty() && verdict instanceof Verdict.Waiting(String why)) {
      return Optional.of("the old version does not work yet: " + why);
    }
    return starting.map(name -> "service " + name + " has its old version again, but does not run yet");
  }

  /** Old tasks that have kept running can only suffer from what the new version has done to the data. */
  private static boolean needsCheck(DeployStep step, boolean mayHaveConverted) {
    boolean wasReplaced = step.getVerified() && step.hasStartedAt() && !step.getOverlaps();
    return step.getWasRunning() && (wasReplaced || (mayHaveConverted && step.hasBaseline()));
  }

  private static boolean isOld(StackView stack, DeployStep step, EarlierStack base) {
    ServiceSpec earlier = base.specs().get(step.getName());
    return earlier != null
        && stack.service(step.getName()).filter(service -> Specs.isSameVersion(service.getSpec(), earlier)).isPresent();
  }

  private static boolean works(StackRevision failed, String service) {
    return !service.equals(failed.getFailure().getService())
        && StackRecord.step(failed, service).filter(step -> step.getProgress() == Progress.DONE).isPresent();
  }

  private static boolean staysBroken(StackView stack, String cause, EarlierStack base) {
    return base.untouched().contains(cause) && !Specs.isJob(stack.currentSpecs().get(cause));
  }

  private static boolean isStarting(StackView stack, DeployStep step, EarlierStack base) {
    return step.getWasRunning() && step.getAction() != Action.KEEP && isOld(stack, step, base)
        && !new ServiceTasks(stack.service(step.getName()).orElseThrow(), stack.store()).isConverged();
  }

  /** Empty if the service stays as it is. */
  private static Optional<Decision> undo(StackView stack, StackRevision revision, DeployStep step,
      Optional<ServiceSpec> earlier) {
    Optional<Service> current = stack.service(step.getName());
    boolean isCause = step.getName().equals(revision.getFailure().getService());
    if (current.isPresent() && earlier.isPresent() && !differs(current.get(), earlier.get(), step)) {
      // A version that was broken before the deploy keeps its rollback target.
      boolean wasGood = step.getWasRunning() && !(isCause && step.getAction() == Action.KEEP);
      boolean needsPin = wasGood && !StackEditor.isPinned(current.get());
      return needsPin ? Optional.of(new Decision.PinRollback(step.getName())) : Optional.empty();
    }
    boolean hasOwnFailureAction = isCause && step.getAction() == Action.UPDATE && !step.getVerified()
        && current.filter(service -> new ServiceTasks(service, stack.store()).isPaused()).isPresent();
    if (!restores(revision) || hasOwnFailureAction) {
      return Optional.empty();
    }
    if (earlier.isEmpty()) {
      return current.isPresent() ? Optional.of(new Decision.RemoveService(step.getName())) : Optional.empty();
    }
    boolean wasRemovedByUser = current.isEmpty() && step.getAction() == Action.UPDATE;
    return wasRemovedByUser ? Optional.empty() : Optional.of(new Decision.Revert(earlier.get()));
  }

  private static boolean differs(Service current, ServiceSpec earlier, DeployStep step) {
    boolean wasScaled = step.getAction() == Action.UPDATE && step.getProgress() != Progress.PENDING && !current.hasScaling()
        && !current.getSpec().getReplicated().equals(earlier.getReplicated());
    return wasScaled || !Specs.isSameVersion(current.getSpec(), earlier);
  }
}
