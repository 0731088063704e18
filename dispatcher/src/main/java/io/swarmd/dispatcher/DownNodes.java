package io.swarmd.dispatcher;

import com.google.protobuf.Timestamp;
import io.swarmd.api.Node;
import io.swarmd.dispatcher.write.Orphaning;
import io.swarmd.dispatcher.write.WriteQueue;
import io.swarmd.loop.Timer;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which nodes are down and since when. Orphans the tasks of nodes that are down for too long (dispatch sheet, 1.6). Runs
 * on the dispatcher's loop.
 */
final class DownNodes {

  private static final Logger log = LoggerFactory.getLogger(DownNodes.class);
  private static final Duration RETRY = Duration.ofMinutes(1);

  private final DispatcherContext context;
  private final WriteQueue<Orphaning.Lost> taskWrites;
  private final Map<String, Timer> timers = new HashMap<>();
  /** The nodes whose time is over. They may still have tasks that hold the data of a slot. */
  private final Set<String> overdue = new LinkedHashSet<>();

  DownNodes(DispatcherContext context, WriteQueue<Orphaning.Lost> taskWrites) {
    this.context = context;
    this.taskWrites = taskWrites;
  }

  /**
   * Since when a node is down, as stored by a former leader. If none was stored, the time of the node's last update, because it
   * cannot have gone down later.
   */
  static Instant since(Node node) {
    Timestamp stored =
        node.getStatus().hasDownSince() ? node.getStatus().getDownSince() : node.getMeta().getUpdatedAt();
    return WireTime.instant(stored);
  }

  /** Adds a node that is down since the given time. A time in the future counts as now. */
  void add(String nodeId, Instant since) {
    remove(nodeId);
    Duration passed = Duration.between(since, context.environment().now());
    Duration left = context.settings().orphanAfter().minus(passed.isNegative() ? Duration.ZERO : passed);
    timers.put(nodeId, context.loop().schedule(left, () -> {
      overdue.add(nodeId);
      orphanTasks(nodeId);
    }));
  }

  /** Call this when a node may no longer be the home of a slot: a task that was spared there is orphaned now. */
  void lookAgain(String nodeId) {
    if (overdue.contains(nodeId) && !timers.containsKey(nodeId)) {
      timers.put(nodeId, context.loop().schedule(Duration.ZERO, () -> orphanTasks(nodeId)));
    }
  }

  /** Call this when changes were missed. */
  void lookAgain() {
    overdue.forEach(this::lookAgain);
  }

  /** Forgets a node that returned or was removed. Returns whether it was down. */
  boolean remove(String nodeId) {
    boolean wasOverdue = overdue.remove(nodeId);
    Timer timer = timers.remove(nodeId);
    if (timer != null) {
      timer.cancel();
    }
    return wasOverdue || timer != null;
  }

  private void orphanTasks(String nodeId) {
    timers.remove(nodeId);
    Map<String, Orphaning.Lost> lost = Orphaning.tasksOf(context.store().view(), nodeId).stream()
        .collect(Collectors.toMap(Function.identity(), ignored -> new Orphaning.Lost(nodeId)));
    log.info("node {} has been down for {}, its {} tasks are orphaned",
        NodeName.of(context.store().view().get(Table.NODE, nodeId), nodeId), context.settings().orphanAfter(), lost.size());
    taskWrites.submit(lost).whenComplete((found, failure) -> {
      if (failure != null && !timers.containsKey(nodeId)) {
        timers.put(nodeId, context.loop().schedule(RETRY, () -> orphanTasks(nodeId)));
      }
    });
  }
}
