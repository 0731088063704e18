package io.swarmd.stacks.verify;

import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.stack.TaskProbes.Served;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Probes one task once, for declared ports that no old version has served. It only warns, as the task may open them later. */
final class PortCheck {

  private final CheckContext context;
  private Optional<AsyncCall<Optional<Served>>> call = Optional.empty();
  private Optional<String> warning = Optional.empty();
  private boolean hasEnded;

  PortCheck(CheckContext context) {
    this.context = context;
  }

  /** Starts the probe if one is needed, and returns whether the deploy may continue. */
  boolean run(DeployStep step, ServiceTasks tasks, Instant now) {
    if (call.isPresent()) {
      return hasEnded;
    }
    ServiceTraits version = tasks.traits();
    if (!isNeeded(step, version) || tasks.working().isEmpty()) {
      return true;
    }
    Task task = tasks.working().getFirst();
    call = Optional.of(context.newCall().apply(TaskCheck.POLICY));
    call.get().start(now, () -> context.probes().probe(task, List.of()), (result, _) -> {
      hasEnded = true;
      if (result instanceof CallResult.Succeeded(Optional<Served> served)) {
        warning = served.flatMap(found -> DeclaredPorts.warning(version, found.ports()));
      }
    });
    return false;
  }

  private static boolean isNeeded(DeployStep step, ServiceTraits version) {
    return step.getAction() != DeployStep.Action.KEEP && version.isVerified()
        && !step.getBaseline().getPortsList().containsAll(version.declaredPorts());
  }

  Optional<String> warning() {
    return warning;
  }
}
