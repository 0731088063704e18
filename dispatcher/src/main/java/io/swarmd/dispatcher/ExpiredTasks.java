package io.swarmd.dispatcher;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.dispatcher.write.WriteQueue;
import io.swarmd.loop.Timer;
import io.swarmd.model.loss.AtMostOne;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.task.ShownTask;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records the end of at-most-one tasks once their down node must have stopped them, which lets their replacements start
 * (docs/reference/orchestration/lost-nodes.md, 25.4). A new leader waits the whole time again, so no clocks are compared. Runs on
 * the dispatcher's loop.
 */
final class ExpiredTasks {

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final DispatcherContext context;
  private final WriteQueue<Instant> writes;
  private final Map<String, List<Timer>> timers = new HashMap<>();

  ExpiredTasks(DispatcherContext context, long term) {
    this.context = context;
    this.writes = new WriteQueue<>(context.store(), term, context.loop(), (_, later) -> later, ExpiredTasks::recordEnd);
  }

  void nodeDown(String nodeId, Duration heartbeatPeriod) {
    returned(nodeId);
    schedule(nodeId, AtMostOne.stoppedAfter(heartbeatPeriod), () -> {
      timers.remove(nodeId);
      StoreView view = context.store().view();
      view.find(Index.TASK_BY_NODE, nodeId).stream().filter(task -> expires(task, view))
          .forEach(task -> schedule(nodeId, ShownTask.grace(task), () -> expire(task)));
    });
  }

  void returned(String nodeId) {
    timers.getOrDefault(nodeId, List.of()).forEach(Timer::cancel);
    timers.remove(nodeId);
  }

  void close() {
    writes.close();
  }

  private void schedule(String nodeId, Duration delay, Runnable action) {
    timers.computeIfAbsent(nodeId, _ -> new ArrayList<>()).add(context.loop().schedule(delay, action));
  }

  private void expire(Task task) {
    writes.submit(task.getId(), context.environment().now()).whenComplete((_, failure) -> {
      if (failure != null) {
        schedule(task.getNodeId(), RETRY_DELAY, () -> expire(task));
      }
    });
  }

  private static boolean expires(Task task, StoreView view) {
    return TaskStates.onAgent(task) && view.get(Table.NODE, task.getNodeId())
        .filter(node -> NodeFitness.down(node) && AtMostOne.isStoppedBy(node, task)).isPresent();
  }

  private static boolean recordEnd(Transaction transaction, String taskId, Instant now) {
    Optional<Task> stored = transaction.get(Table.TASK, taskId);
    stored.filter(task -> expires(task, transaction)).ifPresent(task -> {
      TaskStatus.Builder ended = task.getStatus().toBuilder().setState(TaskState.SHUTDOWN).setTimestamp(WireTime.timestamp(now));
      TaskReason.other("its node is down, and the time in which it had to stop this task is over").writeTo(ended);
      transaction.update(Table.TASK, task.toBuilder().setStatus(ended).build());
    });
    return stored.isPresent();
  }
}
