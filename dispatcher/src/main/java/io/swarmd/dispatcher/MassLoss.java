package io.swarmd.dispatcher;

import io.swarmd.api.Node;
import io.swarmd.dispatcher.write.WriteQueue;
import io.swarmd.loop.Timer;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the replacement of tasks when most nodes fall silent together, because the leader's own link is then the likelier
 * cause (docs/reference/orchestration/lost-nodes.md, 25.3). Runs on the dispatcher's loop.
 */
final class MassLoss {

  private static final Logger log = LoggerFactory.getLogger(MassLoss.class);

  private static final int MAX_HOLD_PERIODS = 24;
  private static final int COUNTS_PER_PERIOD = 20;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /**
   * Shared by nodes that go down in quick succession: each was already counted as silent.
   *
   * @param affected the nodes that are silent, or recently were
   */
  private record Count(long silent, long affected, long all, long validUntil) {}

  private final DispatcherContext context;
  private final NodeRegistry registry;
  private final String ownNodeId;
  private final WriteQueue<Boolean> releases;
  private final Set<String> held = new LinkedHashSet<>();
  /** When nodes went down, for as long as they count as lost together with the next one. */
  private final Map<String, Long> recentlyDown = new HashMap<>();
  private Optional<Count> lastCount = Optional.empty();
  private OptionalLong deadline = OptionalLong.empty();
  private Timer timer = () -> { };

  MassLoss(DispatcherContext context, NodeRegistry registry, String ownNodeId, long term) {
    this.context = context;
    this.registry = registry;
    this.ownNodeId = ownNodeId;
    this.releases = new WriteQueue<>(context.store(), term, context.loop(), (_, later) -> later,
        (transaction, nodeId, _) -> clearHold(transaction, nodeId));
  }

  /** Whether to hold the tasks of a connected node that has just gone down and left the registry. */
  boolean holds(String nodeId, Duration period) {
    long now = context.environment().monotonicNanos();
    recentlyDown.put(nodeId, now);
    Count count = lastCount.filter(last -> now - last.validUntil() < 0).orElseGet(() -> count(now, period));
    lastCount = Optional.of(count);
    if (2 * count.affected() <= count.all()) {
      return false;
    }
    Duration limit = 2 * count.silent() > count.all() ? period.multipliedBy(MAX_HOLD_PERIODS) : reconnectTime(period);
    if (held.isEmpty()) {
      log.warn("{} of {} nodes fell silent together, so this manager may be the one that is cut off: running tasks are not "
          + "replaced for up to {} s", count.affected(), count.all(), limit.toSeconds());
    }
    held.add(nodeId);
    releaseWithin(limit);
    return true;
  }

  private Count count(long now, Duration period) {
    long since = now - period.multipliedBy(context.settings().graceMultiplier()).toNanos();
    recentlyDown.values().removeIf(time -> time - since < 0);
    long away = recentlyDown.keySet().stream().filter(id -> registry.find(id).isEmpty()).count();
    long silent = away;
    long back = 0;
    for (NodeRecord other : registry.all()) {
      if (other.silence().isSilent(now)) {
        silent++;
      } else if (other.silence().endedAfter(since) || recentlyDown.containsKey(other.nodeId())) {
        back++;
      }
    }
    return new Count(silent, silent + back, away + connected(), now + period.dividedBy(COUNTS_PER_PERIOD).toNanos());
  }

  /** Continues the hold of an earlier leader. */
  void resume(Node node, Duration period) {
    Duration passed = Duration.between(DownNodes.since(node), context.environment().now());
    held.add(node.getId());
    releaseWithin(period.multipliedBy(MAX_HOLD_PERIODS).minus(passed.isNegative() ? Duration.ZERO : passed));
  }

  /** Once half of the nodes are back, the others get only the time that reconnecting takes. */
  void returned(String nodeId, Duration period) {
    lastCount = Optional.empty();
    if (held.remove(nodeId) && held.size() <= connected()) {
      releaseWithin(held.isEmpty() ? Duration.ZERO : reconnectTime(period));
    }
  }

  void close() {
    releases.close();
  }

  private int connected() {
    return registry.all().size() + (registry.find(ownNodeId).isEmpty() ? 1 : 0);
  }

  private Duration reconnectTime(Duration period) {
    return period.multipliedBy(context.settings().unknownGraceMultiplier());
  }

  private void releaseWithin(Duration limit) {
    long end = context.environment().monotonicNanos() + limit.toNanos();
    if (deadline.isEmpty() || end - deadline.getAsLong() < 0) {
      deadline = OptionalLong.of(end);
      timer.cancel();
      timer = context.loop().schedule(limit, this::release);
    }
  }

  private void release() {
    Map<String, Boolean> nodes = new LinkedHashMap<>();
    held.forEach(id -> nodes.put(id, true));
    held.clear();
    deadline = OptionalLong.empty();
    releases.submit(nodes).whenComplete((_, failure) -> {
      if (failure != null) {
        held.addAll(nodes.keySet());
        releaseWithin(RETRY_DELAY);
      }
    });
  }

  private static boolean clearHold(Transaction transaction, String nodeId) {
    Optional<Node> stored = transaction.get(Table.NODE, nodeId);
    stored.filter(node -> node.getStatus().getHeld()).ifPresent(node ->
        transaction.update(Table.NODE, node.toBuilder().setStatus(node.getStatus().toBuilder().clearHeld()).build()));
    return stored.isPresent();
  }
}
