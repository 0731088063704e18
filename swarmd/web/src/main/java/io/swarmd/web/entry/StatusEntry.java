package io.swarmd.web.entry;

import io.swarmd.api.v1.ObjectStatus;
import java.util.Optional;

/** The managers' verdict on an object as JSON. */
public final class StatusEntry {

  private StatusEntry() {}

  public static String of(ObjectStatus status) {
    return new Entry().text("kind", status.getKind())
        .text("object", status.getServiceId().isEmpty() ? status.getId() : status.getServiceId())
        .text("name", status.getName()).text("state", status.getState()).word("level", status.getLevel())
        .text("reason", status.getReason()).time("since", status.getSince()).text("next", status.getNextStep())
        .text("action", status.getAction()).text("cause", status.getCause()).text("task", status.getTaskId())
        .number("running", status.getRunning()).number("desired", status.getDesired()).text("schedule", status.getSchedule())
        .time("nextRun", status.getNextRun()).text("lastResult", status.getLastResult()).toString();
  }

  /** The status in the released form of a problem; empty if it is none. A stack only repeats those of its services. */
  public static Optional<String> asProblem(ObjectStatus status) {
    if (status.getLevelValue() < ObjectStatus.Level.WARNING_VALUE || status.getKind().equals("stack")) {
      return Optional.empty();
    }
    return Optional.of(new Entry().text("kind", status.getKind()).text("object", status.getId()).text("name", status.getName())
        .text("text", status.getReason().isEmpty() ? status.getState() : status.getReason())
        .flag("grave", status.getLevel() == ObjectStatus.Level.CRITICAL).time("since", status.getSince()).toString());
  }
}
