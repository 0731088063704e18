package io.swarmd.network.liveness;

import io.swarmd.api.v1.NetworkNode;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.model.node.PathFault;
import io.swarmd.network.state.ClusterNetworks;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the faults of paths to ready nodes, and selects those that last. Runs on one loop. */
final class PathReport {

  /** By then the leader has marked a dead machine as down, which saves a write to the store for each of its peers. */
  static final Duration DELAY = Duration.ofSeconds(20);

  private static final Logger log = LoggerFactory.getLogger(PathReport.class);

  private final EventLoop loop;
  private final Runnable changed;
  private final Map<String, Timer> timers = new HashMap<>();
  private final Map<String, PathFault> lasting = new ConcurrentHashMap<>();
  private Map<String, PathFault> current = Map.of();

  PathReport(EventLoop loop, Runnable changed) {
    this.loop = loop;
    this.changed = changed;
  }

  /** @param faults by node id */
  void update(Map<String, PathFault> faults, ClusterNetworks state) {
    Map<String, PathFault> before = current;
    current = faults.keySet().stream().filter(state::isReady).collect(Collectors.toMap(id -> id, faults::get));
    before.forEach((id, fault) -> {
      if (current.get(id) != fault) {
        end(id);
      }
      if (!faults.containsKey(id) && state.isReady(id)) {
        log.info("probes to node {} no longer fail", id);
      }
    });
    current.forEach((id, fault) -> {
      // Only the first fault: a path that recovers passes small probes a moment before large ones.
      if (!before.containsKey(id)) {
        log.info("probes to node {} at {} fail: {}", id, state.nodes().get(id).getDataAddress(), fault.symptom());
      }
      if (before.get(id) != fault) {
        begin(state.nodes().get(id), fault);
      }
    });
  }

  private void begin(NetworkNode node, PathFault fault) {
    timers.put(node.getNodeId(), loop.schedule(DELAY, () -> {
      log.warn("the path to node {} at {} is broken: {}", node.getNodeId(), node.getDataAddress(), fault.symptom());
      lasting.put(node.getNodeId(), fault);
      changed.run();
    }));
  }

  private void end(String nodeId) {
    timers.remove(nodeId).cancel();
    if (lasting.remove(nodeId) != null) {
      changed.run();
    }
  }

  /** Thread-safe. */
  Map<String, PathFault> lasting() {
    return Map.copyOf(lasting);
  }
}
