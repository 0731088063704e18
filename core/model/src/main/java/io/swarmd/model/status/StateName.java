package io.swarmd.model.status;

import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.ObjectStatusOrBuilder;
import io.swarmd.api.v1.Problem;
import io.swarmd.model.problem.ProblemRules;
import java.util.Locale;

/** The states that users see (docs/operate/status.md). */
public enum StateName {
  RUNNING, STARTING, UPDATING, ROLLING_BACK, AWAITING_PROMOTION, UPDATE_PAUSED, ROLLBACK_PAUSED, DEGRADED, RESTARTING, CRASH_LOOP,
  UNHEALTHY, PENDING, SCHEDULED, COMPLETED, FAILED, STOPPED,
  READY, DOWN, DISCONNECTED, DRAINED, PAUSED, DISK_FULL, LOW_DISK_SPACE, LOW_MEMORY, OUT_OF_MEMORY, STARTS_FAILING,
  NEEDS_REBOOT, CLONED, CLOCK_SKEW, NETWORK_PROBLEM, OVERLAPPING, UNENCRYPTED,
  SERVING, UNCHECKED, NO_TASKS, PORT_CLOSED, NOT_SERVED, CERTIFICATE_PROBLEM, UNREACHABLE,
  IN_USE, SEVERAL_COPIES, UNUSED, UNAVAILABLE, MOVING, BACKING_UP, RESTORING, BACKUP_PROBLEM, REMOVING,
  NO_LEADER, INCOMPLETE, DAMAGED, DISK_FAILURE, REPAIRING, REPAIRED, SUPERSEDED;

  private final String text = name().charAt(0) + name().substring(1).toLowerCase(Locale.ROOT).replace('_', ' ');

  /** Starts a status in this state. */
  public ObjectStatus.Builder with(Level level, String reason) {
    return ObjectStatus.newBuilder().setState(text).setLevel(level).setReason(ProblemRules.line(reason));
  }

  /** The status of something that is listed only while it is a problem. */
  public ObjectStatus of(Problem problem, String nextStep) {
    return with(problem.getGrave() ? Level.CRITICAL : Level.WARNING, problem.getText()).setKind(problem.getKind())
        .setId(problem.getId()).setName(problem.getName()).setNextStep(nextStep).addAlerts(problem).build();
  }

  public boolean isStateOf(ObjectStatusOrBuilder status) {
    return text.equals(status.getState());
  }

  @Override
  public String toString() {
    return text;
  }
}
