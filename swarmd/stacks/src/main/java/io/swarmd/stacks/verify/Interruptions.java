package io.swarmd.stacks.verify;

import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.task.TaskStates;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

/** Tells when errors say nothing about a version, because a service of its stack is down for another reason. */
final class Interruptions {

  /** Replacements need time to listen, and their clients to reconnect. */
  private static final Duration AFTER_LOSS = Duration.ofSeconds(30);
  /** Proxies report their counters every ten seconds. */
  private static final Duration AFTER_RESTART = Duration.ofSeconds(15);

  private final Set<String> lostTasks = new HashSet<>();
  private final Set<String> incompleteServices = new HashSet<>();
  private Instant lossOver = Instant.MIN;
  private Instant restartOver = Instant.MIN;

  void observe(Pass pass) {
    long since = pass.revision().getStepsList().stream().mapToLong(DeployStep::getWrittenAt).filter(version -> version > 0).min()
        .orElse(Long.MAX_VALUE);
    for (DeployStep step : pass.watched()) {
      pass.tasks(step).ifPresent(tasks -> observe(tasks, since, pass.now()));
    }
    if (pass.servers(Progress.WRITTEN).stream().anyMatch(step -> !step.getOverlaps())) {
      restartOver = pass.now().plus(AFTER_RESTART);
    }
  }

  private void observe(ServiceTasks tasks, long since, Instant now) {
    String serviceId = tasks.service().getId();
    for (Task task : tasks.all()) {
      if (Table.TASK.version(task) > since && wentDownWithNode(task) && lostTasks.add(task.getId())) {
        incompleteServices.add(serviceId);
      }
    }
    if (incompleteServices.contains(serviceId)) {
      lossOver = now.plus(AFTER_LOSS);
      if (tasks.isConverged()) {
        incompleteServices.remove(serviceId);
      }
    }
  }

  private static boolean wentDownWithNode(Task task) {
    return !TaskStates.leaving(task) && (task.getStatus().getNodeWasAway() || TaskStates.lost(task)
        || RunningMessage.of(task.getStatus()).phase() == RunningMessage.Phase.STOPPING_WITH_NODE);
  }

  /** Whether a node has taken down a task of the stack, such as its database, and the stack may not have recovered yet. */
  boolean hasLostTasks(Instant now) {
    return now.isBefore(lossOver);
  }

  /** Whether the counters of proxies may include that, or the time in which the deploy had stopped a service. */
  boolean affectsCounters(Instant now) {
    return hasLostTasks(now) || now.isBefore(restartOver);
  }
}
