package io.swarmd.stacks.verify;

import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.ServingResult.Activity;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.stack.TaskProbes.Served;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Waits for the end of a task's start where no old version shows what it must serve. On a busy node, a program can take longer
 * than the steady time to reach the line at which it crashes. Declared ports that it lacks then only cause a warning, as it may
 * open them later.
 */
final class StartupCheck {

  /** Some programs never stop computing. */
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final CheckContext context;
  private final AsyncCall<Optional<Served>> call;
  private Optional<Instant> deadline = Optional.empty();
  private Instant nextProbe = Instant.MIN;
  private Optional<String> warning = Optional.empty();
  private boolean hasEnded;

  StartupCheck(CheckContext context) {
    this.context = context;
    this.call = context.newCall().apply(TaskCheck.POLICY);
  }

  /** Starts a probe if one is due, and returns whether the deploy may continue. */
  boolean run(DeployStep step, ServiceTasks tasks, Instant now) {
    ServiceTraits version = tasks.traits();
    if (hasEnded || !isNeeded(step, version) || tasks.working().isEmpty()) {
      return true;
    }
    if (now.isBefore(nextProbe)) {
      context.wakeAt().accept(nextProbe);
    } else if (!call.isRunning()) {
      probe(tasks.working().getFirst(), version, now);
    }
    return false;
  }

  private void probe(Task task, ServiceTraits version, Instant now) {
    Instant end = deadline.orElse(now.plus(LIMIT));
    deadline = Optional.of(end);
    call.start(now, () -> context.probes().probe(task, List.of()), (result, at) -> {
      Optional<Served> served = result instanceof CallResult.Succeeded(Optional<Served> found) ? found : Optional.empty();
      if (served.filter(found -> isUnsettled(found, version)).isPresent() && at.isBefore(end)) {
        nextProbe = at.plus(INTERVAL);
      } else {
        hasEnded = true;
        warning = served.flatMap(found -> DeclaredPorts.warning(version, found.ports()));
      }
    });
  }

  /** The report of an exit can be late. A server that listens may be busy with its clients. */
  private static boolean isUnsettled(Served served, ServiceTraits version) {
    boolean listens = !served.ports().isEmpty() && served.ports().containsAll(version.declaredPorts());
    return served.activity() == Activity.EXITED || (served.activity() == Activity.BUSY && !listens);
  }

  private static boolean isNeeded(DeployStep step, ServiceTraits version) {
    List<Integer> oldPorts = step.getBaseline().getPortsList();
    return step.getAction() != DeployStep.Action.KEEP && version.isVerified()
        && (oldPorts.isEmpty() || !oldPorts.containsAll(version.declaredPorts()));
  }

  Optional<String> warning() {
    return warning;
  }
}
