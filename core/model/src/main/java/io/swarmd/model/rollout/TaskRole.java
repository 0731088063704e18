package io.swarmd.model.rollout;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Rollout;
import io.swarmd.model.task.Slot;
import java.util.Collections;

/** The role of a task in its service's rollout. Pure. */
public enum TaskRole {

  /** It gets traffic and is not a canary. The role of all tasks of services without a rollout. */
  SERVING,
  /** It gets traffic, and runs the version that waits for its promotion. */
  CANARY,
  /** Blue-green: it runs the version that waits for its promotion, and is only reached as {@code next.NAME}. */
  NEXT,
  /** Blue-green: it is of the old set, which gets no traffic and stays for a rollback. */
  KEPT,
  /** Blue-green: its set is retired, so it is about to be removed. */
  DROPPED;

  public static TaskRole of(Service service, Task task) {
    Rollout rollout = service.getRollout();
    TaskRole role = ofSet(rollout, task.getTaskSet());
    return role == SERVING && rollout.hasTrial() && isCanary(rollout, Slot.of(task))
        && task.getSpecVersion().getIndex() >= rollout.getTrial().getVersion() ? CANARY : role;
  }

  /** The role of a whole set; never {@link #CANARY}. */
  public static TaskRole ofSet(Rollout rollout, long set) {
    if (set == rollout.getServingSet()) {
      return SERVING;
    }
    if (set != 0 && set == rollout.getNextSet()) {
      return NEXT;
    }
    return rollout.hasKept() && set == rollout.getKept().getSet() ? KEPT : DROPPED;
  }

  /** Whether the slot is chosen for a canary. It may still have a task of the old version. */
  public static boolean isCanary(Rollout rollout, Slot slot) {
    Rollout.Trial trial = rollout.getTrial();
    return (slot.nodeId().isEmpty() ? Collections.binarySearch(trial.getCanarySlotsList(), slot.number())
        : Collections.binarySearch(trial.getCanaryNodesList(), slot.nodeId())) >= 0;
  }

  public boolean getsTraffic() {
    return this == SERVING || this == CANARY;
  }

  /** Whether the task runs a version that is not promoted yet. */
  public boolean isOnTrial() {
    return this == CANARY || this == NEXT;
  }
}
