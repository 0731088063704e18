package io.swarmd.simulation.check;

import io.swarmd.api.Task;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.task.Slot;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Checks what really runs on the machines, whatever managers know: no address is used twice, and at-most-one holds. */
final class RunningCopies {

  private final Violations violations;
  private final Map<String, String> taskByClaim = new HashMap<>();

  RunningCopies(Violations violations) {
    this.violations = violations;
  }

  void started(Task task) {
    claims(task).forEach(claim -> {
      String other = taskByClaim.put(claim, task.getId());
      if (other != null) {
        violations.add(claim + " is used by the running task " + other + " and by " + TaskRules.describe(task));
      }
    });
  }

  void ended(Task task) {
    claims(task).forEach(claim -> taskByClaim.remove(claim, task.getId()));
  }

  private static Stream<String> claims(Task task) {
    Stream<String> addresses = task.getNetworksList().stream().flatMap(network -> network.getAddressesList().stream());
    return NodeLoss.of(task) == NodeLoss.AT_MOST_ONE ? Stream.concat(addresses, Stream.of(Slot.of(task).toString())) : addresses;
  }
}
