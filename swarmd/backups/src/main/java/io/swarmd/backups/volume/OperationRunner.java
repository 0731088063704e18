package io.swarmd.backups.volume;

import com.google.protobuf.Timestamp;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.CallResult;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Advances one operation, for {@link BackupLoop} and on its thread. A step is stored before it is sent to a node, and the node
 * treats a repeated request as a query, so a new leader can resume.
 */
final class OperationRunner {

  static final Duration RETRY = Duration.ofSeconds(2);
  static final CallPolicy NODE_CALL = CallPolicy.withTimeout(Duration.ofMinutes(1)).retryAfter(RETRY, RETRY);
  static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);

  /** Tasks are polled during an operation only, so that their changes never wake the loop. */
  static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private static final Duration QUEUE_TIMEOUT = Duration.ofHours(6);
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(15);

  /** What a runner needs of its loop. */
  interface Loop {

    <T> AsyncCall<T> newCall(CallPolicy policy);

    void wakeAt(Instant time);

    /** What keeps a waiting operation from beginning. */
    Optional<String> obstacle(Operation operation);
  }

  private record CallKey(Step step, Timestamp began, String cancelReason, String part) {}

  private final BackupNodes nodes;
  private final Loop loop;
  private final ServicesRestore services;
  private final Map<CallKey, AsyncCall<VolumeStepAnswer>> calls = new HashMap<>();

  OperationRunner(BackupLoop.Parts parts, Loop loop) {
    this.nodes = parts.nodes();
    this.loop = loop;
    this.services = new ServicesRestore(parts, loop);
  }

  void close() {
    calls.values().forEach(AsyncCall::cancel);
    services.close();
  }

  /** Returns the writes that stop tasks. */
  List<Unit.Write> advance(Operation operation) {
    Steps steps = Steps.of(operation);
    Optional<String> reason = operation.isCancelled() ? Optional.empty() : reasonToCancel(operation);
    if (reason.isPresent()) {
      operation.data().setCancelReason(Operation.shortened(reason.get()));
      return List.of();
    }
    if (steps instanceof BackupSteps backup && backup.isOvertaken()) {
      backup.noteDeploy();
      operation.enter(Step.WAIT, _ -> true);
      return List.of();
    }
    enforceDowntime(operation);
    switch (operation.step()) {
      case WAIT -> awaitTurn(operation, steps);
      case STOP -> {
        return stopTasks(operation, steps);
      }
      case APPLY -> services.apply(operation);
      case VERIFY -> services.verify(operation);
      default -> runOnNodes(operation, steps);
    }
    return List.of();
  }

  private static Optional<String> reasonToCancel(Operation operation) {
    StoreView view = operation.view();
    Kind kind = operation.data().getKind();
    if (kind == Kind.RESTORE && operation.step() != Step.WAIT && operation.step() != Step.FETCH) {
      return Optional.empty();
    }
    for (OperationPart.Builder part : operation.live().stream().filter(each -> !each.getRun().hasUndo()).toList()) {
      String name = part.getRun().getPlan().getTarget();
      Optional<BackupTarget> target = BackedUpVolumes.target(part, view);
      if (target.isEmpty()) {
        return Optional.of(BackedUpVolumes.noTarget(part.getName(), name, view));
      }
      if (target.get().getReadOnly() && (kind == Kind.BACKUP || kind == Kind.UPKEEP)) {
        return Optional.of("target " + name + " is read-only");
      }
      boolean followsHome = (kind == Kind.BACKUP || kind == Kind.TEST) && operation.step() != Step.WAIT;
      if (followsHome && !BackedUpVolumes.claim(part.getName(), view).getNodeId().equals(part.getRun().getNodeId())) {
        return Optional.of("the volume's home has changed");
      }
    }
    return kind == Kind.RESTORE ? new RestoreSteps(operation).failure() : Optional.empty();
  }

  /** The node enforces the limit too. Until it has ended the upload, it starts no task with the data. */
  private void enforceDowntime(Operation operation) {
    for (OperationPart.Builder part : operation.live()) {
      if (part.getRun().hasStopDeadline() && BackupOperations.holds(operation.data(), part)) {
        Instant deadline = WireTime.instant(part.getRun().getStopDeadline());
        if (operation.now().isBefore(deadline)) {
          loop.wakeAt(deadline);
        } else if (part.getRun().hasUnreachableSince()) {
          operation.abandon(part, "its node did not respond in time");
        } else {
          operation.fail(part, VolumeBackup.downtimeExceeded(part.getRun()));
        }
      }
    }
  }

  private void awaitTurn(Operation operation, Steps steps) {
    Instant earliest = WireTime.instant(operation.data().getBegan());
    if (operation.isCancelled()) {
      operation.endWith(operation.data().getCancelReason());
    } else if (operation.data().getKind() == Kind.UPKEEP && operation.now().isBefore(earliest)) {
      loop.wakeAt(earliest);
    } else if (operation.data().getKind() == Kind.RESTORE || findNodes(operation)) {
      loop.obstacle(operation).ifPresentOrElse(operation.data()::setProgress, steps::begin);
      if (operation.step() == Step.WAIT && operation.isOlderThan(QUEUE_TIMEOUT)) {
        operation.endWith("it waited for " + QUEUE_TIMEOUT.toHours() + " hours: " + operation.data().getProgress());
      } else if (operation.step() == Step.WAIT) {
        loop.wakeAt(operation.now().plus(RETRY));
      }
    }
  }

  /** Returns whether any part can go on. */
  private boolean findNodes(Operation operation) {
    StoreView view = operation.view();
    for (OperationPart.Builder part : operation.live()) {
      Optional<Node> node =
          part.getName().isEmpty() ? view.get(Table.NODE, part.getRun().getNodeId()) : BackedUpVolumes.home(part.getName(), view);
      if (node.isEmpty()) {
        operation.fail(part, "no node of the swarm has it");
      } else {
        part.getRunBuilder().setNodeId(node.get().getId());
        operation.setUnreachable(part, NodeFitness.down(node.get()));
      }
    }
    for (OperationPart.Builder part : operation.live()) {
      if (stopsWaitingFor(part, operation)) {
        operation.fail(part, "node " + NodeName.of(view.get(Table.NODE, part.getRun().getNodeId()).orElseThrow()) + " is down");
      }
    }
    if (operation.live().isEmpty()) {
      operation.end();
    }
    return operation.live().stream().anyMatch(part -> !part.getRun().hasUnreachableSince());
  }

  /** A lost node must not keep the data of others from being saved, nor stop tasks at an unplanned time when it returns. */
  private boolean stopsWaitingFor(OperationPart.Builder part, Operation operation) {
    if (!part.getRun().hasUnreachableSince() || operation.data().getKind() == Kind.RESTORE) {
      return false;
    }
    Instant deadline = WireTime.instant(part.getRun().getUnreachableSince()).plus(BackupLabels.MAX_START_DELAY);
    if (operation.now().isBefore(deadline)) {
      loop.wakeAt(deadline);
    }
    return !operation.now().isBefore(deadline) || operation.data().getKind() == Kind.UPKEEP
        || operation.live().stream().anyMatch(other -> !other.getRun().getNodeId().equals(part.getRun().getNodeId())
            && !other.getRun().hasUnreachableSince());
  }

  /** No node has work in this step, so the leader may end it. */
  private List<Unit.Write> stopTasks(Operation operation, Steps steps) {
    StoreView view = operation.view();
    boolean isOverdue = operation.now().isAfter(WireTime.instant(operation.data().getStepBegan()).plus(STOP_TIMEOUT));
    Set<Task> users = new LinkedHashSet<>();
    for (OperationPart.Builder part : operation.open()) {
      List<Task> tasks = VolumeTasks.of(part.getName(), part.getRun().getNodeId(), view).stoppedBy(part.getRun()).tasks();
      Optional<Node> node = view.get(Table.NODE, part.getRun().getNodeId());
      if (node.filter(known -> !NodeFitness.down(known)).isEmpty()) {
        operation.setUnreachable(part, true);
        operation.fail(part, node.map(down -> "node " + NodeName.of(down) + " is down").orElse("its node was removed"));
      } else if (isOverdue && !tasks.isEmpty()) {
        operation.fail(part, "task " + TaskName.of(tasks.getFirst()) + " did not stop");
      } else {
        users.addAll(tasks);
      }
    }
    if (BackupOperations.holdsStack(operation.data())) {
      users.addAll(VolumeTasks.ofStack(operation.data().getStack(), view));
    }
    Optional<String> failure = steps instanceof RestoreSteps restore ? restore.failure() : Optional.empty();
    if (operation.isCancelled() || failure.isPresent()) {
      operation.endWith(failure.orElse(operation.data().getCancelReason()));
    } else if (users.isEmpty()) {
      steps.next();
    } else if (isOverdue) {
      operation.endWith("task " + TaskName.of(users.iterator().next()) + " did not stop");
    } else {
      loop.wakeAt(operation.now().plus(POLL_INTERVAL));
      return VolumeTasks.stop(List.copyOf(users), view);
    }
    return List.of();
  }

  private void runOnNodes(Operation operation, Steps steps) {
    Map<CallKey, Job> jobs = new LinkedHashMap<>();
    BackupOperation.Builder data = operation.data();
    Job.of(operation).forEach(job ->
        jobs.put(new CallKey(data.getStep(), data.getStepBegan(), data.getCancelReason(), job.first().getName()), job));
    calls.entrySet().stream().filter(call -> !jobs.containsKey(call.getKey())).forEach(call -> call.getValue().cancel());
    calls.keySet().retainAll(jobs.keySet());
    jobs.forEach((key, job) -> poll(operation, steps, job, calls.computeIfAbsent(key, _ -> loop.newCall(NODE_CALL))));
    if (steps instanceof RestoreSteps restore && operation.step() != Step.SWAP_BACK) {
      continueRestore(operation, restore);
    } else if (operation.open().isEmpty()) {
      steps.next();
    }
  }

  private void continueRestore(Operation operation, RestoreSteps restore) {
    Optional<String> failure = restore.failure();
    if (operation.step() == Step.SWAP && failure.isPresent()) {
      restore.giveUp(failure.get());
    } else if (operation.step() == Step.FETCH && (failure.isPresent() || operation.isCancelled())) {
      if (operation.open().isEmpty()) {
        restore.giveUp(failure.orElse(operation.data().getCancelReason()));
      }
    } else if ((operation.step() != Step.FETCH || services.areReady(operation)) && operation.open().isEmpty()) {
      restore.next();
    }
  }

  private void poll(Operation operation, Steps steps, Job job, AsyncCall<VolumeStepAnswer> call) {
    Optional<Node> node = operation.view().get(Table.NODE, job.nodeId());
    if (node.isEmpty()) {
      job.parts().forEach(part -> operation.abandon(part, "its node was removed"));
      return;
    }
    boolean isDown = NodeFitness.down(node.get());
    if (call.result().orElse(null) instanceof CallResult.Succeeded(VolumeStepAnswer answer)) {
      job.parts().forEach(part -> operation.setUnreachable(part, isDown && !answer.getDone()));
      if (answer.getDone()) {
        operation.data().clearProgress();
        job.parts().forEach(part -> record(operation, steps, part, answer));
        return;
      }
      operation.data().setProgress(Operation.shortened(VisibleText.message(answer.getProgress())));
    } else if (isDown || call.hasFailedFor(RESPONSE_TIMEOUT, operation.now())) {
      job.parts().forEach(part -> operation.setUnreachable(part, true));
    }
    if (operation.isCancelled() && job.first().getRun().hasUnreachableSince() && !swapsOnHome(operation, job)) {
      job.parts().forEach(part -> operation.abandon(part, operation.data().getCancelReason()));
    } else if (stopsWaitingFor(job.first(), operation)) {
      job.parts().forEach(part -> operation.abandon(part, "its node did not respond in time"));
    } else if (call.isReady() && !isDown) {
      VolumeStepCall request = StepRequests.of(operation, steps, job);
      call.start(operation.now(), () -> nodes.step(request));
    }
  }

  private static void record(Operation operation, Steps steps, OperationPart.Builder part, VolumeStepAnswer all) {
    VolumeStepAnswer own = all.getPartsOrDefault(part.getName(), all);
    String error = all.getError().isEmpty() ? own.getError() : all.getError();
    if (error.isEmpty() || steps instanceof UpkeepSteps) {
      steps.record(part.setDone(true), own);
    } else {
      operation.fail(part, error);
    }
  }

  /** Tasks must not start there before it is known which files they get. They cannot run while it is lost anyway. */
  private static boolean swapsOnHome(Operation operation, Job job) {
    return (operation.step() == Step.SWAP || operation.step() == Step.SWAP_BACK)
        && BackedUpVolumes.claim(job.first().getName(), operation.view()).getNodeId().equals(job.nodeId());
  }
}
