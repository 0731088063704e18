package io.swarmd.dispatcher;

import io.swarmd.api.Node;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.dispatcher.session.Holder;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.status.SessionStatuses;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy of a node from taking the session of the live original (docs/reference/dispatch/sessions-and-assignments.md,
 * 1.2.4). Runs on the dispatcher's loop, except {@link #statuses}.
 */
final class CloneGuard {

  private static final Logger log = LoggerFactory.getLogger(CloneGuard.class);

  /** Less than the caller waits for its first message. */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
  /** Several times the longest pause between an agent's attempts. */
  private static final Duration REPORTED_FOR = Duration.ofSeconds(30);

  private record Clone(String nodeId, String address) {}

  private final DispatcherContext context;
  private final NodeRegistry registry;
  private final SessionUpdates sessionUpdates;
  private final Map<Clone, Long> lastRejected = new ConcurrentHashMap<>();
  private boolean followsLeader;

  CloneGuard(DispatcherContext context, NodeRegistry registry, SessionUpdates sessionUpdates) {
    this.context = context;
    this.registry = registry;
    this.sessionUpdates = sessionUpdates;
  }

  void begin(ReconnectGrace grace) {
    followsLeader = grace.seamless();
  }

  Claim claim(Registration.Call call) {
    return new Claim(call);
  }

  Stream<ObjectStatus> statuses() {
    return lastRejected.entrySet().stream().filter(clone -> !isOld(clone.getValue())).map(Map.Entry::getKey)
        .collect(Collectors.groupingBy(Clone::nodeId, TreeMap::new,
            Collectors.mapping(Clone::address, Collectors.toCollection(TreeSet::new))))
        .entrySet().stream()
        .flatMap(clones -> node(clones.getKey()).map(node -> SessionStatuses.ofClones(node, clones.getValue())).stream());
  }

  private boolean isOld(long nanos) {
    return now() - nanos > REPORTED_FOR.toNanos();
  }

  private long now() {
    return context.environment().monotonicNanos();
  }

  private Optional<Node> node(String nodeId) {
    return context.store().view().get(Table.NODE, nodeId);
  }

  /** One call's request for the session. */
  final class Claim {

    private final Registration.Call call;
    private final Clone asClone;
    private Holder probed;
    private long probe;
    private long deadline;

    private Claim(Registration.Call call) {
      this.call = call;
      this.asClone = new Clone(call.nodeId(), call.address().orElse("an unknown address"));
    }

    /**
     * Returns false while the holder has time to answer.
     *
     * @throws Refusal if the caller is a clone
     */
    boolean isGranted() {
      boolean granted = registry.find(call.nodeId()).map(this::mayReplace).orElse(true);
      if (granted) {
        lastRejected.remove(asClone);
      }
      return granted;
    }

    private boolean mayReplace(NodeRecord record) {
      Holder holder = record.holder();
      if (record.isRegistered() && holder.instance().equals(call.instance())) {
        return true;
      }
      // A known clone waits until the node is down. It would otherwise win at each restart of the original, or leader change.
      if (call.request().getRejectedAsClone() || (holder == probed && holder.hasAnswered(probe))) {
        throw reject();
      }
      if (!mayBeAlive(record)) {
        return true;
      }
      if (holder != probed) {
        probed = holder;
        probe = holder.nextProbe();
        deadline = now() + PROBE_TIMEOUT.toNanos();
        sessionUpdates.send(record);
      }
      return now() - deadline >= 0;
    }

    /** A holder without a stream has usually exited. But if the caller is on another machine, it may only be reconnecting. */
    private boolean mayBeAlive(NodeRecord record) {
      String stored = storedAddress();
      boolean startedElsewhere = !call.instance().id().isEmpty() && call.request().getSessionId().isEmpty()
          && !stored.isEmpty() && call.address().filter(address -> !address.equals(stored)).isPresent();
      if (!record.isRegistered()) {
        return followsLeader && startedElsewhere;
      }
      return !record.holder().instance().id().isEmpty() && !record.silence().isSilent(now())
          && (record.isInUse() || startedElsewhere);
    }

    private String storedAddress() {
      return node(call.nodeId()).map(node -> node.getStatus().getAddr()).orElse("");
    }

    private Refusal reject() {
      String name = NodeName.of(node(call.nodeId()), call.nodeId());
      lastRejected.values().removeIf(CloneGuard.this::isOld);
      if (lastRejected.put(asClone, now()) == null) {
        log.warn("node {} runs at {}, and a clone at {} is rejected", name, storedAddress(), asClone.address());
      }
      return Refusal.cloneOf(name, storedAddress());
    }
  }
}
