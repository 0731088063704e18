package io.swarmd.agent.logs;

import io.swarmd.agent.exec.TaskLogs;
import io.swarmd.api.LogContext;
import io.swarmd.api.LogSelector;
import io.swarmd.api.SubscriptionMessage;
import io.swarmd.api.Task;
import io.swarmd.model.log.PastTasks;

/** A task of this node whose output can be read. */
record LoggedTask(Task task, TaskLogs logs) {

  /** Whether a subscription selects this task (dispatch sheet, 3.8). */
  boolean isIn(SubscriptionMessage subscription) {
    LogSelector selector = subscription.getSelector();
    return PastTasks.selects(subscription.getPast(), task)
        || selector.getTaskIdsList().contains(task.getId())
        || selector.getServiceIdsList().contains(task.getServiceId())
        || selector.getNodeIdsList().contains(task.getNodeId());
  }

  /** The ids that are attached to every line of this task. */
  LogContext context(boolean withName) {
    return LogContext.newBuilder().setServiceId(task.getServiceId()).setNodeId(task.getNodeId()).setTaskId(task.getId())
        .setTaskName(withName ? PastTasks.slotName(task) : "").build();
  }
}
