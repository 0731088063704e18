package io.swarmd.stacks.apply;

import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Action;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.stacks.verify.CheckContext;
import io.swarmd.stacks.verify.Pass;
import io.swarmd.stacks.verify.StackCheck;
import io.swarmd.stacks.verify.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** Verifies the services that a failed deploy has returned to their old version, as it would a new one. */
final class OldVersionCheck {

  private final StackCheck check;
  private final StackRevision revision;
  private final Duration timeout;
  private boolean isAtWork;

  /** @param steps those of the failed revision whose services have their old version */
  OldVersionCheck(CheckContext context, StackView stack, StackRevision failed, List<DeployStep> steps) {
    this.check = new StackCheck(context);
    StackRevision.Builder restored = StackRevision.newBuilder().setState(State.RESTORING).setBase(failed.getBase())
        .setVerified(true).setCreatedAt(failed.getFailure().getAt());
    for (DeployStep step : steps) {
      restored.addSteps(step.toBuilder().setAction(Action.UPDATE).setProgress(Progress.WRITTEN).setVerified(true)
          .setServiceId(stack.service(step.getName()).orElseThrow().getId()).clearOverlaps().clearStage()
          .setWrittenAt(stack.store().version()));
    }
    this.revision = restored.build();
    this.timeout = steps.stream().map(step -> DeployLabels.timeout(stack.service(step.getName()).orElseThrow().getSpec()))
        .max(Comparator.naturalOrder()).orElse(Duration.ZERO);
  }

  /** The longest that a running task may take to serve. */
  Duration timeout() {
    return timeout;
  }

  /** Whether the last run has found a task at work, such as a database that recovers. */
  boolean isAtWork() {
    return isAtWork;
  }

  /** The first failure, or else what it waits for. */
  Verdict run(StackView stack, Instant now) {
    Pass pass = new Pass(revision, stack.store(), now);
    check.observe(pass);
    isAtWork = check.migration(pass).isPresent();
    Verdict result = new Verdict.Ready();
    for (DeployStep step : revision.getStepsList()) {
      Verdict own = pass.tasks(step).isPresent() ? check.untilReady(pass, step) : new Verdict.Ready();
      if (own instanceof Verdict.Failed) {
        return own;
      }
      if (own instanceof Verdict.Waiting(String why) && result instanceof Verdict.Ready) {
        result = new Verdict.Waiting(why.isEmpty() ? "service " + step.getName() + " is starting" : why);
      }
    }
    return result;
  }
}
