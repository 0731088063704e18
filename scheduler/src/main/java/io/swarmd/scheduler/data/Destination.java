package io.swarmd.scheduler.data;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Team;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.scheduler.filter.Filters;
import io.swarmd.scheduler.filter.ReadyFilter;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.volume.Volumes;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;

/** The node, if any, where a task with homes or a placement group may be placed now. Pure, and looks up by key. */
public sealed interface Destination {

  /** The node whose changes may change this; empty if there is none. */
  default String nodeId() {
    return "";
  }

  /** Any node, as the task has no data yet. */
  record Anywhere() implements Destination {}

  /** No node until the leader has searched for its data. */
  record Unknown() implements Destination {}

  /**
   * The node that has the data, if the task fits there.
   *
   * @param reason reason shown in the task's error, after "which"
   */
  record At(String nodeId, String reason) implements Destination {

    /** The task's error; empty if it fits. */
    public Optional<TaskReason> rejectionReason(Task task, Host host, Volumes volumes, Optional<Team> team) {
      // Its own node need not be able to copy.
      Filters filters = Filters.of(Sticky.STAY.in(task), volumes, team);
      int failed = filters.firstFailed(host);
      if (failed < 0) {
        return Optional.empty();
      }
      String detail = filters.detail(failed, host);
      String why = !ReadyFilter.ready(host.node()) ? notReadyReason(host.node())
          : filters.explain(filters.reason(failed, host), 1).replace(" on 1 node", "")
              + (detail.isEmpty() || !filters.reason(failed, host).cause().isEmpty() ? "" : " (" + detail + ")");
      ReasonCode code = filters.code(List.of(filters.reason(failed, host)));
      TaskReason waiting = waitsFor(NodeName.of(host.node()), reason, why);
      return Optional.of(code == ReasonCode.OTHER ? waiting : waiting.withCode(code));
    }

    private static String notReadyReason(Node node) {
      return "it " + Evacuations.describe(node).orElse(NodeFitness.paused(node) ? "is paused" : "is not connected");
    }
  }

  /** No node: the one with the data is unavailable, a user has to choose it, or a backup needs the data unchanged. */
  record Absent(String nodeId, TaskReason error) implements Destination {}

  /** No node until another task with the same data has stopped on this node. */
  record Occupied(String nodeId, String taskId) implements Destination {}

  static Sticky mode(Task task, StoreView view) {
    return view.get(Table.SERVICE, task.getServiceId()).map(service -> Sticky.of(service.getSpec())).orElse(Sticky.OFF);
  }

  /** @param task one without a node */
  static Destination of(Task task, StoreView view) {
    return new TaskData(task, view).destination();
  }

  /** The node name comes early, as the docker CLI shows only 30 characters. */
  static TaskReason waitsFor(String node, String reason, String why) {
    return TaskReason.waitsFor(node + ", which " + reason + ": " + why).blockedByNode(node);
  }
}
