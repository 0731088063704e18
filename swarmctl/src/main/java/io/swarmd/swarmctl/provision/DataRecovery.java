package io.swarmd.swarmctl.provision;

import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.Task;
import io.swarmd.api.v1.LostNodesRequest;
import io.swarmd.api.v1.ReplaceLostNodesResponse.Replacement;
import io.swarmd.api.v1.RestoreLostDataResponse;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.model.backup.DrillRules;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.task.TaskStates;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Retry;
import io.swarmd.swarmctl.volume.VolumeRunWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Has the managers of a restored swarm bring back the data of its lost nodes. Each step can be repeated. */
record DataRecovery(Invocation manager, LostNodesRequest request) {

  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** Returns the data that has no backup. */
  List<String> run() {
    List<Replacement> replacements =
        Retry.call(manager, () -> manager.stackBackups().replaceLostNodes(request)).getReplacementsList();
    replacements.forEach(node -> manager.out().println("node " + node.getNewName() + " replaces " + node.getLostName()));
    RestoreLostDataResponse begun = Retry.call(manager, () -> manager.stackBackups().restoreLostData(request));
    begun.getRestoresList().forEach(restore -> manager.out().println(VolumeRunWatch.describe(restore)));
    manager.out().flush();
    manager.warn(begun.getWarningsList());
    List<String> failures = new ArrayList<>(begun.getProblemsList());
    failures.addAll(VolumeRunWatch.awaitRestores(manager, begun.getRestoresList()));
    if (!failures.isEmpty()) {
      throw new CommandException(String.join("\n", failures) + "\nThe swarm runs without this data. " + Problems.REPEAT);
    }
    new TreeMap<>(begun.getExcludedMap()).forEach((name, nodeId) -> {
      manager.volumeHomes().setHome(SetHomeRequest.newBuilder().setName(name).setNodeId(nodeId).build());
      manager.out().println(VolumeNames.describe(name) + " starts empty, as it is excluded from backups");
    });
    replacements.forEach(node ->
        manager.control().removeNode(RemoveNodeRequest.newBuilder().setNodeId(node.getLostId()).setForce(true).build()));
    return begun.getWithoutBackupList();
  }

  /** Prints and returns the names of the services that cannot start in a drill. */
  List<String> heldInDrill(boolean isOpen) {
    List<Task> tasks = manager.control().listTasks(ListTasksRequest.getDefaultInstance()).getTasksList().stream()
        .filter(TaskStates::wanted).toList();
    Map<String, String> reasons = DrillRules.heldServices(tasks, !isOpen);
    reasons.forEach((name, why) -> manager.out().println("service " + name + " does not start: " + why));
    return List.copyOf(reasons.keySet());
  }

  /** Returns the services that do not run steadily in time. Those without data may have failed until theirs was back. */
  Optional<String> awaitServices(List<String> leftOut) {
    manager.err().println("waiting for the services");
    Map<String, Long> desired = new HashMap<>();
    RunningServices.read(manager).byName().forEach((name, count) -> desired.put(name, count.desired()));
    leftOut.forEach(desired::remove);
    ServiceRecovery recovery = new ServiceRecovery(desired, 0, manager.nanos());
    return Polling.untilNone(manager, START_TIMEOUT, POLL_INTERVAL, () -> {
      recovery.observe(RunningServices.read(manager), manager.nanos());
      return Optional.of(String.join(", ", recovery.pending(manager.nanos()))).filter(names -> !names.isEmpty());
    });
  }
}
