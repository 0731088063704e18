package io.swarmd.stacks.verify;

import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployFailure.Reason;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Action;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.stacks.revision.Specs;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks a deploy. Its timers are in memory, so a new leader starts them again. */
public final class StackCheck {

  private final CheckContext context;
  private final Map<String, ServiceCheck> services = new LinkedHashMap<>();
  private final Interruptions interruptions = new Interruptions();
  private final EntryCheck entries;
  private final ErrorCheck errors;
  private final PooledConnections pooled;
  private final WorkCheck work;
  /** The services that the current pass found down or starting. */
  private Set<String> starting = Set.of();

  public StackCheck(CheckContext context) {
    this.context = context;
    this.entries = new EntryCheck(context);
    this.errors = new ErrorCheck(context);
    this.pooled = new PooledConnections(context);
    this.work = new WorkCheck(context);
  }

  /** Call this first in each pass. */
  public void observe(Pass pass) {
    work.observe(pass, (step, task) -> check(step).responses().last(task));
    if (pass.revision().getStepsList().stream().anyMatch(DeployStep::getVerified)) {
      interruptions.observe(pass);
      starting = pass.revision().getStepsList().stream().filter(step -> isStarting(pass, step)).map(DeployStep::getName)
          .collect(Collectors.toSet());
    }
  }

  private ServiceCheck check(DeployStep step) {
    return services.computeIfAbsent(step.getName(), _ -> new ServiceCheck(context, work));
  }

  /** Checks a service that has not been ready yet. */
  public Verdict untilReady(Pass pass, DeployStep step) {
    return check(step).untilReady(pass, step, pass.tasks(step).orElseThrow(), hasOtherCause(pass, step));
  }

  /** Checks a service whose new version has the traffic. */
  public Optional<DeployFailure> afterReady(Pass pass, DeployStep step) {
    return check(step).afterReady(pass, step, pass.tasks(step).orElseThrow(), hasOtherCause(pass, step));
  }

  /** Whether another service is down, so that the errors of this one prove nothing. */
  private boolean hasOtherCause(Pass pass, DeployStep step) {
    boolean isOtherStarting = starting.stream().anyMatch(name -> !name.equals(step.getName()));
    return interruptions.hasLostTasks(pass.now()) || (step.getVerified() && isOtherStarting);
  }

  private boolean isStarting(Pass pass, DeployStep step) {
    boolean keepsTasks = step.getAction() == Action.KEEP && !StackRecord.isRestore(pass.revision());
    if (step.getProgress() != Progress.WRITTEN || step.getOverlaps() || keepsTasks) {
      return false;
    }
    return pass.tasks(step).filter(tasks -> !tasks.isIdle() && !Specs.isJob(tasks.service().getSpec()))
        .filter(tasks -> tasks.working().isEmpty() || check(step).responses().isStarting()).isPresent();
  }

  /** Checks what clients get from the stack as a whole. */
  public Optional<DeployFailure> ofClients(Pass pass) {
    return entries.run(pass, interruptions.hasLostTasks(pass.now()))
        .or(() -> errors.run(pass, interruptions.affectsCounters(pass.now())));
  }

  /** The task whose work the deploy waits for. */
  public Optional<WorkCheck.Migration> migration(Pass pass) {
    return work.migration(pass.now());
  }

  /** The service that must respond before the deploy continues. */
  public Optional<String> awaitedEntry() {
    return entries.awaited();
  }

  /** A service whose old tasks keep requests away from its new version. */
  public Optional<DeployStep> withPooledConnections(Pass pass) {
    return pooled.find(pass);
  }

  /** Why the new versions cannot be checked now. */
  public Optional<String> whyInconclusive(Pass pass) {
    if (interruptions.hasLostTasks(pass.now())) {
      return Optional.of("tasks of the stack were lost with their node");
    }
    Optional<DeployStep> stopping = PooledConnections.stopping(pass);
    if (stopping.isPresent()) {
      return Optional.of("old tasks of service " + stopping.get().getName() + " still have connections of other services");
    }
    boolean fails = entries.keepsFailing() || services.values().stream().anyMatch(check -> check.responses().keepsFailing());
    return fails ? Optional.of("requests fail for an unknown reason") : Optional.empty();
  }

  /** What is worth knowing, although it fails no deploy. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    services.forEach((name, check) -> {
      if (check.responses().works()) {
        check.responses().remark().ifPresent(remark -> warnings.add("service " + name + " " + remark));
      }
      check.portWarning().ifPresent(warning -> warnings.add("service " + name + " " + warning));
    });
    warnings.addAll(errors.warnings());
    return warnings;
  }

  public DeployFailure failure(Reason reason, Pass pass, DeployStep step, String message) {
    return check(step).failure(reason, pass, step, message);
  }
}
