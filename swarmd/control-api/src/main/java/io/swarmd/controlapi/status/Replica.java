package io.swarmd.controlapi.status;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.defaults.FailureSeries;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.store.rules.TaskVerdict;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One slot of a service with its recent past. Pure.
 *
 * @param current the newest task that should run, or else the last one
 * @param tasks all, newest first
 * @param failures the unbroken series of failed tasks that leads to the current one and has its spec, newest first
 */
record Replica(Task current, List<Task> tasks, List<Task> failures) {

  private static final Pattern EXIT = Pattern.compile("^" + ReasonCode.TASK_EXITED + "non-zero exit \\((-?\\d+)\\)");

  /** @param completes whether tasks are meant to exit */
  static List<Replica> of(Stream<Task> tasks, ServiceMode mode, boolean completes) {
    return tasks.filter(task -> !TaskStates.leaving(task)).sorted(TaskTime.FIRST_MADE_FIRST.reversed())
        .collect(Collectors.groupingBy(task -> Slot.of(task, mode), LinkedHashMap::new, Collectors.toList()))
        .values().stream().map(slot -> ofSlot(slot, completes)).toList();
  }

  private static Replica ofSlot(List<Task> tasks, boolean completes) {
    FailureSeries series = FailureSeries.of(tasks, completes);
    return new Replica(series.current(), tasks, series.failures());
  }

  static boolean isLive(Task task) {
    return FailureSeries.isLive(task);
  }

  static Instant time(Task task) {
    return TaskTime.of(task).orElseGet(() -> TaskTime.made(task));
  }

  static boolean serves(Task task, NodeFacts nodes) {
    return TaskVerdict.of(task, nodes.isUp(task.getNodeId())).serves();
  }

  /** During an update this may be the old task. */
  boolean isServing(NodeFacts nodes) {
    return tasks.stream().anyMatch(task -> serves(task, nodes));
  }

  boolean failsRepeatedly() {
    return new FailureSeries(current, failures).isRepeated();
  }

  Instant recoveredAt() {
    return new FailureSeries(current, failures).recoveredAt();
  }

  /** The node of the last task that had one, if it is down. */
  Optional<String> lostNode(NodeFacts nodes) {
    return tasks.stream().map(Task::getNodeId).filter(id -> !id.isEmpty()).findFirst().filter(nodes.down()::contains);
  }

  /** The node on which it last ran with a mount that keeps data, whether or not that is pinned. */
  Optional<String> nodeWithData(ServiceSpec service) {
    return tasks.stream().filter(task -> !task.getNodeId().isEmpty() && !wasRejectedByNode(task))
        .filter(task -> task.getSpec().getContainer().getMountsList().stream()
            .anyMatch(mount -> VolumeNames.holdsData(mount, service)))
        .map(Task::getNodeId).findFirst();
  }

  private static boolean wasRejectedByNode(Task task) {
    return task.getStatus().getState() == TaskState.REJECTED && !TaskReason.of(task).is(ReasonCode.REJECTED_BY_MANAGER);
  }

  boolean failedHealthCheck() {
    return TaskReason.of(failures.getFirst()).is(ReasonCode.UNHEALTHY);
  }

  /** Keeps the phrases after which {@code VisibleFields} cuts off output, so it must come last in a text. */
  String lastFailure() {
    Task failed = failures.getFirst();
    String error = failed.getStatus().getErr();
    if (error.isEmpty()) {
      return TaskStates.completed(failed) ? "exit code 0" : failed.getStatus().getMessage();
    }
    return failedHealthCheck() ? error.substring(Math.max(0, error.indexOf(ReasonCode.UNHEALTHY.toString())))
        : EXIT.matcher(error).replaceFirst("exit code $1");
  }
}
