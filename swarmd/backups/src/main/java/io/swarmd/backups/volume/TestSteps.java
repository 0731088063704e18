package io.swarmd.backups.volume;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.RestoreTestResult;
import io.swarmd.api.v1.RestoreTestResult.Outcome;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.backups.manifest.ManifestKey;
import io.swarmd.backups.manifest.Manifests;
import io.swarmd.model.backup.RestoreTests;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The transitions of a restore test, whose only step on a node is CHECK. Pure. */
record TestSteps(Operation operation) implements Steps {

  private static final Duration TASK_START_TIMEOUT = Duration.ofMinutes(3);

  static OperationPart part(String name, String target) {
    OperationPart.Builder part = OperationPart.newBuilder().setName(name);
    part.getRunBuilder().getPlanBuilder().setTarget(target);
    return part.build();
  }

  static void scheduleIfDue(Operation backup) {
    List<OperationPart.Builder> tested =
        backup.live().stream().filter(part -> backup.state(part).getPlan().getTests().equals(RestoreTests.WEEKLY)).toList();
    if (tested.stream().anyMatch(part -> RestoreTests.isDue(backup.state(part), backup.now()))) {
      BackupOperation.Builder test =
          Operation.create(Kind.TEST, "test-" + backup.data().getId(), backup.data().getStack(), backup.now())
              .setIsScheduled(true);
      tested.forEach(part -> test.addParts(part(part.getName(), part.getRun().getPlan().getTarget())));
      backup.records().edit(test.build());
    }
  }

  /** A test compares with the running tasks, so it gives those that are starting some time. */
  @Override
  public void begin() {
    boolean areStarting = Job.of(operation).stream().flatMap(job -> tasks(job).stream())
        .anyMatch(task -> TaskStates.observed(task) < TaskState.RUNNING_VALUE);
    if (areStarting && !operation.isOlderThan(TASK_START_TIMEOUT)) {
      operation.data().setProgress("its tasks are starting");
    } else {
      operation.enter(Step.CHECK, _ -> true);
    }
  }

  /** The tasks of the data's owner on the node: those of its stack, and those that mount it. */
  private List<Task> tasks(Job job) {
    StoreView view = operation.view();
    String stack = operation.data().getStack();
    return view.find(Index.TASK_BY_NODE, job.nodeId()).stream()
        .filter(task -> TaskStates.wanted(task) && TaskStates.onAgent(task) && !task.hasJobIteration())
        .filter(task -> stack.isEmpty() ? Homes.namesOf(task, view).contains(job.first().getName())
            : Stack.of(task.getServiceAnnotations()).equals(stack))
        .filter(task ->
            view.get(Table.SERVICE, task.getServiceId()).filter(service -> !Schedule.isSet(service.getSpec().getAnnotations())
            && BackedUpVolumes.belongsToOwner(service, job.first().getName(), view)).isPresent()).toList();
  }

  @Override
  public void request(Job job, VolumeStepCall.Builder call) {
    StoreView view = operation.view();
    List<String> names = job.parts().stream().map(OperationPart.Builder::getName).toList();
    Set<Object> seen = new HashSet<>();
    // One task of each service is enough, unless its replicas have different data.
    tasks(job).stream().filter(task -> task.getStatus().getState() == TaskState.RUNNING)
        .sorted(Comparator.comparing((Task task) -> task.getServiceAnnotations().getName()).thenComparingLong(Task::getSlot))
        .filter(task -> seen.add(List.of(task.getServiceId(), Homes.namesOf(task, view))))
        .forEach(task -> call.addTests(RestoreTestRequests.of(task, names, view)));
    String stack = operation.data().getStack();
    if (!stack.isEmpty()) {
      ManifestKey.of(stack, view)
          .ifPresent(key -> call.setRevisionDigest(key.identify(Manifests.ofCurrent(stack, view)).getDigest()));
    }
  }

  /** Only a test that restores the files ends the failure of an earlier one. */
  @Override
  public void record(OperationPart.Builder part, VolumeStepAnswer answer) {
    VolumeBackupState.Builder state = operation.state(part);
    RestoreTestResult found = answer.getTest();
    RestoreTestResult result = found.toBuilder().setTestedAt(WireTime.timestamp(operation.now()))
        .setReason(Operation.shortened(found.getReason())).setLog(Operation.shortened(found.getLog())).build();
    if (result.getOutcome() == Outcome.SKIPPED && RestoreTests.hasFailed(state)) {
      operation.fail(part, result.getReason());
      return;
    }
    part.setTested(result);
    state.setTested(result);
    if (result.getOutcome() == Outcome.STARTED || result.getOutcome() == Outcome.FILES_CHECKED) {
      state.setPassed(result.getBackupTime());
    } else if (result.getOutcome() == Outcome.FAILED && state.getPassed().equals(result.getBackupTime())) {
      state.clearPassed();
    }
  }

  @Override
  public void next() {
    operation.end();
  }
}
