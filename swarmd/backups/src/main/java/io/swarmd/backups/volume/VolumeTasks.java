package io.swarmd.backups.volume;

import io.swarmd.api.Mount;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.access.Teams;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.data.Homes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The tasks that may use a volume now, on its home and on the node of a run. Pure. */
record VolumeTasks(String volume, List<Task> tasks, StoreView view) {

  /** Excludes tasks on a lost node, which cannot be awaited, and tasks of global services, which have other volumes. */
  static VolumeTasks of(String volume, String nodeId, StoreView view) {
    Optional<Home> home = Homes.named(volume, view);
    return new VolumeTasks(volume, Stream.concat(Stream.of(nodeId), home.map(Home::nodeId).stream()).distinct()
        .filter(id -> view.get(Table.NODE, id).filter(node -> !NodeFitness.down(node)).isPresent())
        .flatMap(id -> view.find(Index.TASK_BY_NODE, id).stream())
        .filter(task -> TaskStates.onAgent(task) && mounts(task, volume, view).findAny().isPresent()).toList(), view);
  }

  private static Stream<Mount> mounts(Task task, String volume, StoreView view) {
    return Homes.usesOf(task, view).stream().filter(use -> VolumeRuns.affects(volume, use.home().name())).map(Homes.Use::mount);
  }

  /** Those that a run has to stop. Readers do not disturb a backup. */
  VolumeTasks stoppedBy(VolumeRun run) {
    if (VolumeBackup.isRestore(run)) {
      return this;
    }
    return new VolumeTasks(volume,
        tasks.stream().filter(task -> !mounts(task, volume, view).allMatch(Mount::getReadonly)).toList(), view);
  }

  /** Stopping would lose a job's work, and an update would count it as a failure. */
  boolean areBusy() {
    return tasks.stream().anyMatch(task -> (task.hasJobIteration() && TaskStates.wanted(task))
        || service(task).filter(VolumeTasks::isUpdating).isPresent());
  }

  static boolean isUpdating(Service service) {
    UpdateStatus.UpdateState state = service.getUpdateStatus().getState();
    return state == UpdateStatus.UpdateState.UPDATING || state == UpdateStatus.UpdateState.ROLLBACK_STARTED;
  }

  /** Those that a restore of the stack stops. The scheduler cannot hold the tasks of a global service. */
  static List<Task> ofStack(String stack, StoreView view) {
    return view.find(Index.SERVICE_BY_STACK, stack).stream().filter(service -> !ServiceMode.of(service).everyNode())
        .flatMap(service -> view.find(Index.TASK_BY_SERVICE, service.getId()).stream()).filter(TaskStates::onAgent)
        .filter(task -> view.get(Table.NODE, task.getNodeId()).filter(node -> !NodeFitness.down(node)).isPresent()).toList();
  }

  /**
   * A restart policy could treat the stop as final for a slot. In that case no task determines the slot's state, so it is
   * refilled.
   */
  static List<Unit.Write> stop(List<Task> tasks, StoreView view) {
    List<Task> silenced = tasks.stream().filter(task -> TaskStates.wanted(task) && !task.hasJobIteration() && mayBeLast(task))
        .flatMap(task -> view.find(Index.TASK_BY_SERVICE, task.getServiceId()).stream()
            .filter(other -> other.getSlot() == task.getSlot() && !TaskStates.leaving(other)
                && (other.getId().equals(task.getId()) || !TaskStates.wanted(other))))
        .distinct().toList();
    return Stream.concat(Writes.giveWay(silenced).stream(),
        Writes.desire(tasks.stream().filter(task -> !silenced.contains(task)).toList(), TaskState.SHUTDOWN).stream()).toList();
  }

  private static boolean mayBeLast(Task task) {
    RestartRule rule = RestartRule.of(task.getSpec());
    return rule.condition() == RestartCondition.NONE || rule.counts();
  }

  private Optional<Service> service(Task task) {
    return view.get(Table.SERVICE, task.getServiceId());
  }

  /**
   * The task for a dump command, preferably one that writes the volume. A team member's command is limited to member privileges.
   */
  Optional<Task> forDump(VolumeBackupPlan plan) {
    return tasks.stream().filter(task -> TaskStates.wanted(task) && task.getStatus().getState() == TaskState.RUNNING
            && !task.hasJobIteration() && service(task).filter(service -> mayRunIn(task, service, plan)).isPresent())
        .min(Comparator.comparing((Task task) -> mounts(task, volume, view).allMatch(Mount::getReadonly))
            .thenComparing(task -> task.getServiceAnnotations().getName()).thenComparingLong(Task::getSlot));
  }

  /** The command comes from the task's own service, so that no service's labels run with the privileges of another. */
  private boolean mayRunIn(Task task, Service service, VolumeBackupPlan plan) {
    return Optional.ofNullable(BackupLabels.of(service.getSpec()).get(VolumeNames.local(volume)))
        .map(VolumeBackupPlan::getHow).equals(Optional.of(plan.getHow()))
        && BackedUpVolumes.belongsToOwner(service, volume, view)
        && (Teams.execRejection(task, view).isEmpty() || !Teams.isAllowedForMember(service, view));
  }
}
