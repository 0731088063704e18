package io.swarmd.dispatcher;

import io.swarmd.api.Node;
import io.swarmd.dispatcher.session.HeartbeatPeriod;
import io.swarmd.dispatcher.session.Lease;
import io.swarmd.dispatcher.session.RegistrationLimit;
import io.swarmd.dispatcher.session.Silence;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.dispatcher.write.NodeStatusChange;
import io.swarmd.dispatcher.write.WriteQueue;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which nodes are ready, unknown or down (dispatch sheet, 1.5 and 1.6). {@link #heartbeat} is thread-safe and changes
 * only the node's lease; everything else runs on the dispatcher's loop.
 */
final class Presence {

  private static final Logger log = LoggerFactory.getLogger(Presence.class);

  /**
   * The number of heartbeat periods after which a new leader considers a silent manager down. Together with the election before,
   * that is as long as other nodes have after their last heartbeat.
   */
  private static final int MANAGER_GRACE = 2;

  private final DispatcherContext context;
  private final NodeRegistry registry;
  private final SessionUpdates sessionUpdates;
  private final DownNodes downNodes;
  private final WriteQueue<NodeStatusChange> nodeWrites;
  private final MassLoss massLoss;
  private final ExpiredTasks expiredTasks;
  private volatile Duration period;

  Presence(DispatcherContext context, NodeRegistry registry, SessionUpdates sessionUpdates, DownNodes downNodes,
      WriteQueue<NodeStatusChange> nodeWrites, MassLoss massLoss, ExpiredTasks expiredTasks) {
    this.massLoss = massLoss;
    this.expiredTasks = expiredTasks;
    this.context = context;
    this.registry = registry;
    this.sessionUpdates = sessionUpdates;
    this.downNodes = downNodes;
    this.nodeWrites = nodeWrites;
    this.period = context.settings().defaultHeartbeat();
  }

  /** Sets the period for new leases; running ones do not change. */
  void period(Duration base) {
    period = base;
  }

  /** Renews the node's lease and returns the time within which the next heartbeat is due. */
  Duration heartbeat(NodeRecord record) {
    Duration next = HeartbeatPeriod.pick(period, context.environment().random());
    if (!record.lease().renew(deadline(next, context.settings().graceMultiplier()))) {
      throw new Refusal(Refusal.Reason.NODE_NOT_REGISTERED);
    }
    record.silence().heard(context.environment().monotonicNanos(), period);
    return next;
  }

  /** Takes over a node that was down under the former leader. */
  void foundDown(Node node) {
    downNodes.add(node.getId(), DownNodes.since(node));
    expiredTasks.nodeDown(node.getId(), period);
    if (node.getStatus().getHeld()) {
      massLoss.resume(node, period);
    }
  }

  void close() {
    massLoss.close();
    expiredTasks.close();
  }

  /** Waits for a node that may have been connected to the former leader. */
  void expectReturn(Node node, ReconnectGrace grace) {
    long now = context.environment().monotonicNanos();
    Duration picked = pick();
    Duration timeout = grace.timeout(node, context.environment().now(),
        picked.multipliedBy(context.settings().unknownGraceMultiplier()),
        picked.multipliedBy(context.settings().graceMultiplier()));
    begin(new NodeRecord(node.getId(), "", context.environment().now(), context.store().view().version(),
        new Lease(now + timeout.toNanos()), new RegistrationLimit(0, now), new Silence()));
    nodeWrites.submit(node.getId(), NodeStatusChange.leadershipChanged());
  }

  /** Marks managers as down that neither contact this leader in time nor answer it in Raft. */
  void expectManagers(ReconnectGrace grace) {
    if (grace.seamless()) {
      lookForManagers(grace, pick().multipliedBy(MANAGER_GRACE));
    }
  }

  private void lookForManagers(ReconnectGrace grace, Duration in) {
    context.loop().schedule(in, () -> {
      grace.unreachableManagers().stream().map(registry::find).flatMap(Optional::stream)
          .filter(record -> !record.isRegistered()).forEach(gone -> {
            gone.lease().end();
            down(gone);
          });
      if (registry.all().stream().anyMatch(record -> !record.isRegistered())) {
        lookForManagers(grace, pick());
      }
    });
  }

  /** Starts a session and ends the node's earlier one. */
  NodeRecord register(String nodeId) {
    long now = context.environment().monotonicNanos();
    RegistrationLimit limit =
        registry.find(nodeId).map(NodeRecord::limit).orElseGet(() -> new RegistrationLimit(0, now));
    Lease lease = new Lease(deadline(pick(), context.settings().graceMultiplier()));
    NodeRecord record = new NodeRecord(nodeId, ObjectId.next(context.environment().random()), context.environment().now(),
        context.store().view().version(), lease, limit, registry.find(nodeId).map(NodeRecord::silence).orElseGet(Silence::new));
    record.silence().heard(now, period);
    registry.find(nodeId).map(NodeRecord::takeovers).ifPresent(record::takeovers);
    begin(record);
    if (downNodes.remove(nodeId)) {
      log.info("node {} is back", NodeName.of(context.store().view().get(Table.NODE, nodeId), nodeId));
    }
    expiredTasks.returned(nodeId);
    massLoss.returned(nodeId, period);
    return record;
  }

  private void begin(NodeRecord record) {
    registry.put(record).ifPresent(earlier -> earlier.end(new Refusal(Refusal.Reason.SESSION_INVALID)));
    check(record);
  }

  private void check(NodeRecord record) {
    if (!registry.isCurrent(record)) {
      return;
    }
    switch (record.lease().check(context.environment().monotonicNanos(), period)) {
      case Lease.Verdict.AskAgain(Duration in) -> record.leaseTimer(context.loop().schedule(in, () -> check(record)));
      case Lease.Verdict.Expired() -> down(record);
    }
  }

  private void down(NodeRecord record) {
    String nodeId = record.nodeId();
    Instant now = context.environment().now();
    NodeStatusChange change = (record.isRegistered() ? NodeStatusChange.silent(now) : NodeStatusChange.neverReturned(now))
        .withReasonOf(context.store().view().get(Table.NODE, nodeId));
    log.info("node {} is down: {}", NodeName.of(context.store().view().get(Table.NODE, nodeId), nodeId), change.message());
    registry.remove(record);
    downNodes.add(nodeId, now);
    expiredTasks.nodeDown(nodeId, period);
    boolean held = record.isRegistered() && massLoss.holds(nodeId, period);
    nodeWrites.submit(nodeId, change.withHold(held)).whenComplete((found, failure) ->
        sessionUpdates.endStreams(record, new Refusal(Refusal.Reason.NODE_NOT_REGISTERED)));
  }

  private Duration pick() {
    return HeartbeatPeriod.pick(period, context.environment().random());
  }

  private long deadline(Duration picked, int multiplier) {
    return context.environment().monotonicNanos() + picked.multipliedBy(multiplier).toNanos();
  }
}
