package io.swarmd.dispatcher.assignment;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;

/** Compares the parts of a task that matter to its node (dispatch sheet, 2.2). */
final class TaskContent {

  private TaskContent() {}

  /**
   * Whether two versions of a task differ only in status and meta. Compares field by field: most fields are the same objects in
   * both versions, which makes the comparison fast.
   */
  static boolean same(Task one, Task other) {
    return one.getDesiredState() == other.getDesiredState()
        && one.getSlot() == other.getSlot()
        && one.getId().equals(other.getId())
        && one.getServiceId().equals(other.getServiceId())
        && one.getNodeId().equals(other.getNodeId())
        && one.hasSpec() == other.hasSpec() && one.getSpec().equals(other.getSpec())
        && one.hasSpecVersion() == other.hasSpecVersion() && one.getSpecVersion().equals(other.getSpecVersion())
        && sameNames(one, other)
        && sameNetwork(one, other)
        && sameExtras(one, other)
        && one.getUnknownFields().equals(other.getUnknownFields());
  }

  private static boolean sameNames(Task one, Task other) {
    return one.hasAnnotations() == other.hasAnnotations() && one.getAnnotations().equals(other.getAnnotations())
        && one.hasServiceAnnotations() == other.hasServiceAnnotations()
        && one.getServiceAnnotations().equals(other.getServiceAnnotations());
  }

  private static boolean sameNetwork(Task one, Task other) {
    return one.getNetworksList().equals(other.getNetworksList())
        && one.hasEndpoint() == other.hasEndpoint() && one.getEndpoint().equals(other.getEndpoint());
  }

  private static boolean sameExtras(Task one, Task other) {
    return one.hasLogDriver() == other.hasLogDriver() && one.getLogDriver().equals(other.getLogDriver())
        && one.getAssignedGenericResourcesList().equals(other.getAssignedGenericResourcesList())
        && one.hasJobIteration() == other.hasJobIteration() && one.getJobIteration().equals(other.getJobIteration())
        && one.getVolumesList().equals(other.getVolumesList())
        && one.getGaveWay() == other.getGaveWay()
        && one.getIsolated() == other.getIsolated()
        && one.getWaitsForOthers() == other.getWaitsForOthers()
        && one.getEarlyFailures() == other.getEarlyFailures()
        && one.hasMove() == other.hasMove() && one.getMove().equals(other.getMove())
        && one.hasGate() == other.hasGate() && one.getGate().equals(other.getGate())
        && one.getTaskSet() == other.getTaskSet()
        && one.hasMonitor() == other.hasMonitor() && one.getMonitor().equals(other.getMonitor())
        && one.getCopyFromNodeId().equals(other.getCopyFromNodeId())
        && one.getCopyMountsList().equals(other.getCopyMountsList())
        && one.getVolumeClaimsList().equals(other.getVolumeClaimsList())
        && one.hasRestarts() == other.hasRestarts() && one.getRestarts().equals(other.getRestarts());
  }

  static boolean atLeast(Task task, TaskState state) {
    return task.getStatus().getStateValue() >= state.getNumber();
  }

  static boolean above(Task task, TaskState state) {
    return task.getStatus().getStateValue() > state.getNumber();
  }
}
