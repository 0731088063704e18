package io.swarmd.web.entry;

import io.swarmd.api.v1.ListStatusesResponse;
import io.swarmd.api.v1.LossEffect;
import io.swarmd.api.v1.NodeLoss;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.Problem;

/** The managers' verdict on an object as JSON. */
public final class StatusEntry {

  private StatusEntry() {}

  /** @param rank its position from 1. Only problems show it, or one new problem would change all entries. */
  public static String of(ObjectStatus status, int rank) {
    return new Entry().text("kind", status.getKind())
        .number("rank", status.getLevelValue() >= ObjectStatus.Level.WARNING_VALUE ? rank : 0)
        .text("object", status.getServiceId().isEmpty() ? status.getId() : status.getServiceId())
        .text("name", status.getName()).text("state", status.getState()).word("level", status.getLevel())
        .text("reason", status.getReason()).time("since", status.getSince()).text("next", status.getNextStep())
        .text("action", status.getAction()).text("cause", status.getCause()).text("task", status.getTaskId())
        .number("rollbackTo", status.getRollbackTo())
        .number("running", status.getRunning()).number("desired", status.getDesired()).text("schedule", status.getSchedule())
        .time("nextRun", status.getNextRun()).text("lastResult", status.getLastResult()).toString();
  }

  public static String of(Problem problem) {
    return new Entry().text("kind", problem.getKind()).text("object", problem.getId()).text("name", problem.getName())
        .text("text", problem.getText()).flag("grave", problem.getGrave()).time("since", problem.getSince())
        .time("from", problem.getCountsFrom()).toString();
  }

  /** Whether the statuses are complete, and what the failure of each node would cost. */
  public static String ofSwarm(ListStatusesResponse response) {
    Entry entry = new Entry().text("trouble", response.getIncomplete()).text("lossNote", response.getForecast().getNote());
    for (NodeLoss loss : response.getForecast().getNodesList()) {
      entry.json().withArrayProperty("losses").add(new Entry().text("node", loss.getNodeId())
          .flag("lasting", loss.getEffectsList().stream().anyMatch(LossEffect::getLasting))
          .texts("effects", loss.getEffectsList().stream().map(LossEffect::getText).toList()).json());
    }
    return entry.toString();
  }
}
