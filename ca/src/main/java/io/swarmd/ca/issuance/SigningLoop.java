package io.swarmd.ca.issuance;

import io.swarmd.api.Certificate;
import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.ca.ClusterObject;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.external.ExternalAuthorities;
import io.swarmd.identity.external.ExternalAuthorityException;
import io.swarmd.identity.external.NodeOrder;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.ControlLoop;
import io.swarmd.store.Interest;
import io.swarmd.store.Outcome;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.AsyncCalls;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.CallResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's loop that signs requested certificates, with the cluster's own key or through external authorities. Requests that
 * cannot be signed for lack of a key wait; they are retried every ten seconds, and at once when the cluster gets a key. After a
 * failure of an external authority there is a pause of ten seconds, and then only one request at a time, until one is signed
 * (identity sheet, section 6).
 */
public final class SigningLoop implements ControlLoop {

  private static final Logger log = LoggerFactory.getLogger(SigningLoop.class);
  private static final Duration RETRY = Duration.ofSeconds(10);
  /** The most signatures per turn, so that many joining nodes do not delay outcomes; the next turn follows at once. */
  private static final int SIGNATURES_PER_TURN = 64;
  /** The most concurrent orders at external authorities; others wait. */
  private static final int ORDERS_AT_ONCE = 4;
  private static final CallPolicy ORDER = CallPolicy.withTimeout(Duration.ofMinutes(5));

  /** @param asked the node's record when the order was placed */
  private record FinishedOrder(String nodeId, Certificate asked, ExternalSigner signer, NodeOrder order,
      CallResult<byte[]> result) {}

  /** Nodes to check, in order of arrival; each at most once. */
  private final Set<String> due = new LinkedHashSet<>();
  private final Set<String> inFlight = new HashSet<>();
  private final Set<String> waiting = new LinkedHashSet<>();
  private final AsyncCalls calls = new AsyncCalls();
  /** The calls in flight, by node. */
  private final Map<String, AsyncCall<byte[]>> orders = new HashMap<>();
  private final List<FinishedOrder> finished = new ArrayList<>();
  private final ExternalAuthorities authorities;
  private final CertificateIssuer.Source issuers;
  private Optional<Signer> signer = Optional.empty();
  private Optional<Instant> retryAt = Optional.empty();
  /** Set during the pause after a failure of external authorities. */
  private Optional<Instant> askAgainAt = Optional.empty();
  private boolean failedLast;
  private Instant lastTurn = Instant.EPOCH;

  public SigningLoop(ExternalAuthorities authorities) {
    this(authorities, CertificateIssuer.Source.KEY);
  }

  /** @param issuers for clusters that have a key of their own */
  public SigningLoop(ExternalAuthorities authorities, CertificateIssuer.Source issuers) {
    this.authorities = authorities;
    this.issuers = issuers;
  }

  @Override
  public String name() {
    return "certificate-signing";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.CLUSTER, Table.NODE);
  }

  @Override
  public void wakeBy(Runnable waker) {
    calls.wakeBy(waker);
  }

  @Override
  public List<Unit> start(StoreView snapshot, Instant now) {
    due.clear();
    inFlight.clear();
    waiting.clear();
    orders.values().forEach(AsyncCall::cancel);
    orders.clear();
    finished.clear();
    retryAt = Optional.empty();
    askAgainAt = Optional.empty();
    failedLast = false;
    signer = ClusterObject.in(snapshot).flatMap(cluster -> signerOf(cluster, now));
    snapshot.all(Table.NODE).stream().filter(CertificateRecord::isDue).forEach(node -> due.add(node.getId()));
    return turn(snapshot, now);
  }

  @Override
  public List<Unit> onCommit(ChangeSet committed, Instant now) {
    for (Change<?> change : committed.changes()) {
      if (change.object() instanceof Node node) {
        noteNode(node, change instanceof Change.Deleted<?>);
      } else if (change.object() instanceof Cluster cluster && !(change instanceof Change.Deleted<?>)) {
        noteCluster(cluster, now);
      }
    }
    return turn(committed.after(), now);
  }

  private void noteNode(Node node, boolean deleted) {
    if (deleted) {
      due.remove(node.getId());
      waiting.remove(node.getId());
    } else if (CertificateRecord.isDue(node)) {
      due.add(node.getId());
    }
  }

  private void noteCluster(Cluster cluster, Instant now) {
    Optional<Signer> before = signer;
    signer = signer.<Signer>flatMap(known -> known.following(cluster)).or(() -> signerOf(cluster, now));
    if (!signer.equals(before)) {
      askAgainAt = Optional.empty();
    }
    if (signer.isPresent()) {
      retryWaiting();
    }
  }

  @Override
  public List<Unit> onTimer(StoreView snapshot, Instant now) {
    if (isOver(retryAt, now)) {
      retryWaiting();
    }
    if (isOver(askAgainAt, now)) {
      askAgainAt = Optional.empty();
    }
    return turn(snapshot, now);
  }

  private static boolean isOver(Optional<Instant> pause, Instant now) {
    return pause.filter(end -> !now.isBefore(end)).isPresent();
  }

  private void retryWaiting() {
    due.addAll(waiting);
    waiting.clear();
    retryAt = Optional.empty();
  }

  @Override
  public List<Unit> onOutcome(Unit unit, Outcome outcome, StoreView snapshot, Instant now) {
    inFlight.remove(unit.key());
    switch (outcome) {
      case Outcome.Committed committed -> due.add(unit.key());
      case Outcome.Conflict conflict -> due.add(unit.key());
      case Outcome.Refused refused -> {
        log.warn("the certificate of node {} cannot be stored: {}", unit.key(), refused.text());
        waiting.add(unit.key());
      }
      case Outcome.Unknown unknown -> waiting.add(unit.key());
    }
    return turn(snapshot, now);
  }

  @Override
  public Optional<Instant> nextWake() {
    if (!due.isEmpty() && maySign()) {
      return Optional.of(lastTurn);
    }
    return ControlLoop.earlier(ControlLoop.earlier(retryAt, askAgainAt), calls.nextWake());
  }

  /** Whether the signer can take another request now. */
  private boolean maySign() {
    return !(signer.orElse(null) instanceof ExternalSigner)
        || askAgainAt.isEmpty() && orders.size() < (failedLast ? 1 : ORDERS_AT_ONCE);
  }

  private List<Unit> turn(StoreView snapshot, Instant now) {
    List<Unit> units = new ArrayList<>();
    calls.deliver(now);
    finished.forEach(order -> settle(order, snapshot, now).ifPresent(units::add));
    finished.clear();
    Iterator<String> next = due.iterator();
    while (next.hasNext() && units.size() < SIGNATURES_PER_TURN && maySign()) {
      String nodeId = next.next();
      next.remove();
      if (!inFlight.contains(nodeId) && !orders.containsKey(nodeId)) {
        snapshot.get(Table.NODE, nodeId).filter(CertificateRecord::isDue)
            .flatMap(node -> sign(node, now)).ifPresent(units::add);
      }
    }
    if (retryAt.isEmpty() && !waiting.isEmpty()) {
      retryAt = Optional.of(now.plus(RETRY));
    }
    lastTurn = now;
    return units;
  }

  private Optional<Unit> sign(Node node, Instant now) {
    if (signer.isEmpty()) {
      waiting.add(node.getId());
      return Optional.empty();
    }
    return switch (signer.get()) {
      case LocalSigner local -> Optional.of(answered(node, local.answer(node, now)));
      case ExternalSigner external -> ask(external, node, now);
    };
  }

  private Optional<Unit> ask(ExternalSigner external, Node node, Instant now) {
    try {
      NodeOrder order = external.order(node);
      AsyncCall<byte[]> call = calls.create(ORDER, () -> orders.remove(node.getId()));
      orders.put(node.getId(), call);
      call.start(now, () -> authorities.sign(external.urls(), order, external.trusted()),
          (result, _) -> finished.add(new FinishedOrder(node.getId(), node.getCertificate(), external, order, result)));
      return Optional.empty();
    } catch (IdentityException unreadable) {
      return Optional.of(answered(node, CertificateRecord.failed(node.getCertificate(), unreadable)));
    }
  }

  private Unit answered(Node node, Certificate certificate) {
    inFlight.add(node.getId());
    return Unit.of(node.getId(),
        new Unit.Update<>(Table.NODE, node.toBuilder().setCertificate(certificate).build()));
  }

  /** The node may no longer need the certificate, or may need one from another signer. */
  private Optional<Unit> settle(FinishedOrder order, StoreView snapshot, Instant now) {
    Optional<ExternalAuthorityException> refusal = order.result().fold(_ -> Optional.empty(), cause -> Optional.of(reason(cause)));
    failedLast = refusal.filter(ExternalAuthorityException::isWorthAnotherTry).isPresent();
    Optional<Node> node = snapshot.get(Table.NODE, order.nodeId()).filter(CertificateRecord::isDue)
        .filter(current -> !inFlight.contains(current.getId()));
    boolean current = node.filter(asking -> asking.getCertificate().equals(order.asked())).isPresent()
        && signer.filter(order.signer()::equals).isPresent();
    if (!current) {
      node.ifPresent(asking -> due.add(asking.getId()));
      return Optional.empty();
    }
    if (failedLast) {
      pauseOrders(refusal.get(), now);
      due.add(order.nodeId());
      return Optional.empty();
    }
    return Optional.of(answered(node.get(), order.result().fold(
        reply -> order.signer().answer(order.asked(), order.order(), reply, now),
        cause -> CertificateRecord.failed(order.asked(), reason(cause)))));
  }

  private static ExternalAuthorityException reason(Throwable failure) {
    return failure instanceof ExternalAuthorityException known ? known
        : ExternalAuthorityException.passing("unable to perform certificate signing request: " + failure);
  }

  /** Concurrent orders fail for the same reason, which is logged only once. */
  private void pauseOrders(ExternalAuthorityException failure, Instant now) {
    if (askAgainAt.isEmpty()) {
      log.warn("the external CA failed to sign, retrying in {} s: {}", RETRY.toSeconds(), failure.getMessage());
      askAgainAt = Optional.of(now.plus(RETRY));
    }
  }

  private Optional<Signer> signerOf(Cluster cluster, Instant now) {
    try {
      return Signer.of(cluster, issuers, now);
    } catch (IdentityException unusable) {
      log.error("no certificates can be signed: the cluster's root cannot be used: {}", unusable.getMessage());
      return Optional.empty();
    }
  }
}
