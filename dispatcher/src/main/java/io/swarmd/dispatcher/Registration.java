package io.swarmd.dispatcher;

import io.swarmd.api.NodeDescription;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.SessionRequest;
import io.swarmd.dispatcher.session.Holder;
import io.swarmd.dispatcher.session.RegistrationLimit;
import io.swarmd.dispatcher.session.SessionStream;
import io.swarmd.dispatcher.stream.Outlet;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.dispatcher.stream.StreamHandle;
import io.swarmd.dispatcher.write.NodeStatusChange;
import io.swarmd.dispatcher.write.WriteQueue;
import io.swarmd.model.certificate.CertificateFields;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens sessions: resumes an existing one or registers the node again (dispatch sheet, 1.2). Runs on the loop. */
final class Registration {

  private static final Logger log = LoggerFactory.getLogger(Registration.class);

  /** How often a call that competes with another process is checked. */
  private static final Duration CLAIM_INTERVAL = Duration.ofMillis(50);

  /**
   * A call to Session.
   *
   * @param address the IP address from which the node called
   */
  record Call(String nodeId, Optional<String> address, SessionRequest request, Outlet<SessionMessage> outlet,
      StreamHandle handle) {

    Holder.Instance instance() {
      return new Holder.Instance(request.getInstanceId(), address);
    }

    NodeStatusChange ready() {
      Optional<NodeDescription> description = request.hasDescription()
          ? Optional.of(CertificateFields.withoutKeys(request.getDescription())) : Optional.empty();
      return NodeStatusChange.ready(address, description);
    }
  }

  private final DispatcherContext context;
  private final NodeRegistry registry;
  private final Presence presence;
  private final SessionUpdates sessionUpdates;
  private final WriteQueue<NodeStatusChange> nodeWrites;
  private final CloneGuard clones;
  /** The calls whose nodes are being stored, and which cannot be probed yet. */
  private final Map<String, Call> storing = new HashMap<>();
  private final Set<Call> waiting = new LinkedHashSet<>();

  Registration(DispatcherContext context, NodeRegistry registry, Presence presence, SessionUpdates sessionUpdates,
      WriteQueue<NodeStatusChange> nodeWrites, CloneGuard clones) {
    this.clones = clones;
    this.context = context;
    this.registry = registry;
    this.presence = presence;
    this.sessionUpdates = sessionUpdates;
    this.nodeWrites = nodeWrites;
  }

  /** Opens or resumes a session. The first message is sent after the node is stored as ready. */
  void open(Call call) {
    openWhenGranted(call, clones.claim(call));
  }

  void close() {
    waiting.forEach(call -> call.outlet().fail(new Refusal(Refusal.Reason.STOPPED)));
    waiting.clear();
  }

  private void openWhenGranted(Call call, CloneGuard.Claim claim) {
    try {
      if (storing.getOrDefault(call.nodeId(), call).instance().id().equals(call.instance().id()) && claim.isGranted()) {
        store(call);
        return;
      }
      waiting.add(call);
      context.loop().schedule(CLAIM_INTERVAL, () -> {
        if (waiting.remove(call) && !call.handle().isCancelled()) {
          openWhenGranted(call, claim);
        }
      });
    } catch (Refusal refused) {
      call.outlet().fail(refused);
    }
  }

  private void store(Call call) {
    Optional<NodeRecord> known = registry.find(call.nodeId());
    Optional<NodeRecord> held = known.filter(record -> record.hasSession(call.request().getSessionId()));
    if (held.isEmpty()) {
      known.ifPresent(this::admit);
      requireStored(call.nodeId());
    }
    storing.put(call.nodeId(), call);
    nodeWrites.submit(call.nodeId(), call.ready()).whenComplete((found, failure) -> {
      storing.remove(call.nodeId(), call);
      try {
        attach(call, recordAfter(call, known, held, found, failure));
      } catch (Refusal refused) {
        call.outlet().fail(refused);
      }
    });
  }

  private NodeRecord recordAfter(Call call, Optional<NodeRecord> known, Optional<NodeRecord> held, Boolean found,
      Throwable failure) {
    if (failure != null) {
      throw failure instanceof Refusal refused ? refused : new Refusal(Refusal.Reason.NOT_STORED);
    }
    if (!found) {
      throw new Refusal(Refusal.Reason.NODE_NOT_FOUND);
    }
    if (held.isPresent()) {
      return registry.require(call.nodeId(), call.request().getSessionId());
    }
    requireNotDownMeanwhile(known);
    return presence.register(call.nodeId());
  }

  private void admit(NodeRecord record) {
    if (record.isInUse()) {
      limitTakeovers(record);
    }
    DispatcherSettings settings = context.settings();
    RegistrationLimit.Attempt attempt = record.limit().attempt(
        context.environment().monotonicNanos(), settings.registrationWindow(), settings.registrationLimit());
    record.limit(attempt.after());
    if (!attempt.admitted()) {
      throw Refusal.tooManyRegistrations(record.nodeId());
    }
    if (record.isInUse()) {
      record.takeovers(record.takeovers().andOne(context.environment().monotonicNanos()));
    }
  }

  /**
   * Refuses a registration if two processes repeatedly take the node's session from each other. Otherwise the latest registration
   * wins.
   */
  private void limitTakeovers(NodeRecord record) {
    long now = context.environment().monotonicNanos();
    if (record.takeovers().areEnough(now)) {
      record.takeovers(record.takeovers().andOne(now));
      Refusal refusal = Refusal.secondOfNode(record.nodeId());
      if (record.takeovers().justSettled()) {
        log.warn("{}", refusal.getMessage());
      }
      throw refusal;
    }
  }

  private void requireStored(String nodeId) {
    if (context.store().view().get(Table.NODE, nodeId).isEmpty()) {
      throw new Refusal(Refusal.Reason.NODE_NOT_FOUND);
    }
  }

  /**
   * Refuses the registration if the node's lease expired while it was being stored. The node is then down and must register
   * again.
   */
  private void requireNotDownMeanwhile(Optional<NodeRecord> known) {
    boolean wentDown = known.filter(record -> record.lease().isOver()).isPresent()
        && registry.find(known.get().nodeId()).isEmpty();
    if (wentDown) {
      throw new Refusal(Refusal.Reason.NODE_NOT_REGISTERED);
    }
  }

  private void attach(Call call, NodeRecord record) {
    record.holder().instance(call.instance());
    if (call.handle().isCancelled()) {
      return;
    }
    SessionStream stream = new SessionStream(call.outlet());
    record.add(stream);
    call.handle().bind(stream::ready, () -> record.remove(stream));
    sessionUpdates.send(record);
  }
}
