package io.swarmd.stacks.apply;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployFailure.Reason;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Action;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.stacks.verify.CheckContext;
import io.swarmd.stacks.verify.Pass;
import io.swarmd.stacks.verify.StackCheck;
import io.swarmd.stacks.verify.Verdict;
import io.swarmd.stacks.verify.WorkCheck;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/** Decides how a revision proceeds: its stages in order, then the pruning, then the watch. */
final class Applying implements Phase {

  private static final Duration WATCH = Duration.ofMinutes(1);
  private static final Duration MAX_WATCH = Duration.ofMinutes(5);
  private static final int MAX_WRITES = 10;
  private static final int MAX_WARNINGS = 5;

  private final StackCheck check;
  private final Map<ServiceSpec, String> digests = new HashMap<>();
  private Optional<Instant> watchStart = Optional.empty();
  private Instant watchEnd = Instant.MIN;
  private List<DeployStep> lastWrites = List.of();
  private Optional<DeployFailure> rejection = Optional.empty();

  /** After a rejection, services are written one by one to find its cause. */
  private int batchSize = MAX_WRITES;

  Applying(CheckContext context) {
    this.check = new StackCheck(context);
  }

  @Override
  public void rejected(String why) {
    batchSize = 1;
    if (lastWrites.size() <= 1) {
      String name = lastWrites.isEmpty() ? "" : lastWrites.getFirst().getName();
      rejection = Optional.of(DeployFailure.newBuilder().setReason(Reason.REJECTED).setService(name)
          .setMessage(name.isEmpty() ? why : "service " + name + " is rejected: " + why).build());
    }
  }

  @Override
  public Optional<Decision> next(StackView stack, StackRevision revision, Instant now) {
    lastWrites = List.of();
    if (revision.hasFailure() || rejection.isPresent()) {
      return fail(rejection.orElse(revision.getFailure()));
    }
    Pass pass = new Pass(revision, stack.store(), now);
    check.observe(pass);
    for (DeployStep step : revision.getStepsList()) {
      Optional<Decision> reaction = monitor(pass, step);
      if (reaction.isPresent()) {
        return reaction;
      }
    }
    return check.ofClients(pass).flatMap(Applying::fail).or(() -> recordWarnings(revision))
        .or(() -> revision.getState() == State.WATCHING ? watch(stack, pass) : advance(stack, pass));
  }

  private Optional<Decision> recordWarnings(StackRevision revision) {
    List<String> added = check.warnings().stream().filter(warning -> !revision.getWarningsList().contains(warning))
        .limit(Math.max(0, MAX_WARNINGS - revision.getWarningsCount())).toList();
    return added.isEmpty() ? Optional.empty() : Optional.of(new Decision.AddWarnings(added));
  }

  /** Reacts to changes by others, and to failures of services that are done. */
  private Optional<Decision> monitor(Pass pass, DeployStep step) {
    if (step.getAction() == Action.REMOVE || step.getServiceId().isEmpty() || step.getProgress() == Progress.OVERRIDDEN) {
      return Optional.empty();
    }
    Optional<Service> service = pass.tasks(step).map(ServiceTasks::service);
    if (service.isEmpty()) {
      return supersede(step, "removed");
    }
    if (step.getProgress() == Progress.PENDING) {
      return Optional.empty();
    }
    String digest = digests.computeIfAbsent(service.get().getSpec(), Specs::taskDigest);
    if (digest.equals(step.getTaskDigest())) {
      return step.getProgress() != Progress.DONE ? Optional.empty()
          : check.afterReady(pass, step).flatMap(Applying::fail);
    }
    if (service.get().getRollout().getOfDeploy() && service.get().getRollout().hasTrial()) {
      return Optional.of(new Decision.AdoptEdit(step.getName(), digest));
    }
    // Only a rollback of an unfinished update leaves no previous spec.
    if (!service.get().hasPreviousSpec()) {
      return fail(check.failure(Reason.ROLLED_BACK, pass, step, "service " + step.getName()
          + " was rolled back after its update failed: " + service.get().getUpdateStatus().getMessage()));
    }
    return Optional.of(new Decision.MarkOverridden(step.getName()));
  }

  private Optional<Decision> advance(StackView stack, Pass pass) {
    StackRevision revision = pass.revision();
    Optional<String> entry = check.awaitedEntry();
    if (entry.isPresent()) {
      return Decision.waitFor(revision, entry.get(), "checking that service " + entry.get() + " still responds as before");
    }
    List<DeployStep> open = revision.getStepsList().stream()
        .filter(step -> step.getProgress() == Progress.PENDING || step.getProgress() == Progress.WRITTEN).toList();
    if (open.isEmpty()) {
      return applied(stack, pass);
    }
    int first = open.stream().mapToInt(step -> order(revision, step)).min().orElseThrow();
    List<DeployStep> stage = open.stream().filter(step -> order(revision, step) == first).toList();
    List<DeployStep> writes = stage.stream().filter(step -> step.getProgress() == Progress.PENDING).limit(batchSize).toList();
    if (writes.isEmpty()) {
      return await(stack, pass, stage);
    }
    Optional<String> job = StepWriter.runningJob(stack, revision);
    if (job.isPresent()) {
      return Decision.waitFor(revision, job.get(), "waiting for job " + job.get() + ", which is still running; to abort it: "
          + "swarmctl service stop " + job.get());
    }
    lastWrites = writes;
    return Optional.of(new Decision.WriteSteps(writes));
  }

  /** Unchanged services come last, so that a broken one does not block the fix of another. */
  private static int order(StackRevision revision, DeployStep step) {
    if (StackRecord.isRestore(revision)) {
      return 0;
    }
    return switch (step.getAction()) {
      case REMOVE -> Integer.MAX_VALUE - 1;
      case KEEP -> Integer.MAX_VALUE;
      default -> step.getStage();
    };
  }

  private Optional<Decision> await(StackView stack, Pass pass, List<DeployStep> stage) {
    StackRevision revision = pass.revision();
    SequencedMap<String, String> waiting = new LinkedHashMap<>();
    for (DeployStep step : stage) {
      switch (check.untilReady(pass, step)) {
        case Verdict.Failed(DeployFailure failure) -> {
          return fail(failure);
        }
        case Verdict.Waiting(String message) -> waiting.put(step.getName(), message);
        case Verdict.Ready() -> { }
      }
    }
    if (waiting.isEmpty()) {
      return Optional.of(new Decision.CompleteSteps(stage, stack));
    }
    Optional<WorkCheck.Migration> migration = check.migration(pass);
    if (migration.isPresent()) {
      return Decision.waitFor(revision,
          new Decision.Wait(migration.get().service(), migration.get().message(), migration.get().isOverdue()));
    }
    Map.Entry<String, String> first =
        waiting.entrySet().stream().filter(entry -> !entry.getValue().isEmpty()).findFirst().orElse(waiting.firstEntry());
    return Decision.waitFor(revision, first.getKey(), first.getValue());
  }

  private static Optional<Decision> applied(StackView stack, Pass pass) {
    Optional<DeployStep> overridden =
        pass.revision().getStepsList().stream().filter(step -> step.getProgress() == Progress.OVERRIDDEN).findFirst();
    if (overridden.isPresent()) {
      return supersede(overridden.get(), "changed");
    }
    boolean isWatched = isVerified(pass) || hasTimedTrial(stack);
    return Optional.of(isWatched ? new Decision.BeginWatch() : new Decision.SucceedWithoutWatch());
  }

  /** The watch starts again whenever errors would prove nothing. A version that it cannot check is not good. */
  private Optional<Decision> watch(StackView stack, Pass pass) {
    Instant now = pass.now();
    Optional<DeployStep> pooled = check.withPooledConnections(pass);
    if (pooled.isPresent()) {
      watchEnd = now.plus(WATCH);
      return Optional.of(new Decision.RemoveOldTasks(pooled.get().getName()));
    }
    Optional<String> obstacle = check.whyInconclusive(pass);
    if (isVerified(pass) && (watchStart.isEmpty() || obstacle.isPresent())) {
      watchEnd = now.plus(WATCH);
    }
    watchStart = Optional.of(watchStart.orElse(now));
    if (hasTimedTrial(stack)) {
      return Optional.empty();
    }
    if (obstacle.isPresent() && now.isAfter(watchStart.get().plus(MAX_WATCH))) {
      return Optional.of(new Decision.EndUnverified(obstacle.get()));
    }
    return now.isBefore(watchEnd) ? Optional.empty() : Optional.of(new Decision.Succeed());
  }

  private static boolean isVerified(Pass pass) {
    return pass.revision().getStepsList().stream().anyMatch(pass::undoesCrashOf);
  }

  /** Canaries that managers will promote or roll back decide the outcome too. */
  private static boolean hasTimedTrial(StackView stack) {
    return stack.services().stream().filter(service -> VolumeWriter.isActive(service.getSpec()))
        .filter(service -> service.getRollout().hasTrial() && service.getRollout().getTrial().getFailure().isEmpty())
        .anyMatch(service -> RolloutPolicy.of(service.getSpec()).flatMap(RolloutPolicy::promoteAfter).isPresent());
  }

  private static Optional<Decision> supersede(DeployStep step, String verb) {
    String message = "service " + step.getName() + " was " + verb + " by another command";
    return Optional.of(new Decision.Supersede(step.getName(), message));
  }

  private static Optional<Decision> fail(DeployFailure failure) {
    return Optional.of(new Decision.Fail(failure));
  }
}
