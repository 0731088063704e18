package io.swarmd.leader.evacuation;

import io.swarmd.api.Node;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.api.v1.Evacuation.Cause;
import io.swarmd.controlapi.plan.ManagerAbsence;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import io.swarmd.store.image.SoleImages;
import io.swarmd.store.move.TaskMoves;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Hands over the leadership of an evacuated manager, and ends evacuations. The keys are node ids. */
final class EvacuationLoop extends Reconciler<String> {

  static final String NAME = "evacuations";

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
  private static final CallPolicy HANDOVER = CallPolicy.withTimeout(Duration.ofSeconds(10));
  /** The client that was to reboot the node may have been interrupted. */
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration RETURN_TIMEOUT = Duration.ofMinutes(30);

  private final ManagerGroup managers;
  private final SoleImages images;
  private final Map<String, AsyncCall<Boolean>> handovers = new HashMap<>();

  EvacuationLoop(ManagerGroup managers, SoleImages images) {
    this.managers = managers;
    this.images = images;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE).lookingUp(Table.TASK, Table.SERVICE, Table.RESOURCE, Table.EXTENSION, Table.VOLUME);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return change.wasOrIs(Node.class, node -> node.getStatus().hasEvacuation());
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (isWokenBy(change, after)) {
      enqueue(change.id());
    }
  }

  @Override
  protected void reconcile(String id, StoreView view, Instant now) {
    Node node = view.get(Table.NODE, id).orElseGet(Node::getDefaultInstance);
    if (!Evacuations.isMoving(node)) {
      handovers.remove(id);
    }
    Node next = Evacuations.of(node).map(stored -> advance(node, stored, view, now)).orElseGet(() -> Evacuations.end(node));
    if (!next.equals(node)) {
      write(id, Unit.of(id, new Unit.Update<>(Table.NODE, next)));
    }
  }

  private Node advance(Node node, Evacuation stored, StoreView view, Instant now) {
    Instant since = WireTime.instant(stored.getSince());
    if (since.isAfter(now.plus(STOP_TIMEOUT))) {
      // An earlier leader's clock was ahead.
      return Evacuations.enter(node, stored.getPhase(), now);
    }
    if (stored.getPhase() != Evacuation.Phase.MOVING) {
      Instant end = since.plus(stored.getStopping() || NodeFitness.down(node) ? RETURN_TIMEOUT : STOP_TIMEOUT);
      if (!now.isBefore(end)) {
        return Evacuations.end(node);
      }
      enqueueAt(node.getId(), end);
      return node;
    }
    if (NodeFitness.down(node) || (!handsOver(node, view, now) && isComplete(node, view, now))) {
      return stored.getCause() == Cause.DRAIN ? Evacuations.end(node) : Evacuations.enter(node, Evacuation.Phase.DONE, now);
    }
    if (!now.isBefore(since.plus(WireTime.duration(stored.getTimeout())))) {
      // Data may take longer to move, and needs no evacuation for that.
      boolean stopsNothing = stored.getCause() == Cause.DRAIN
          && view.find(Index.TASK_BY_NODE, node.getId()).stream().noneMatch(task -> TaskMoves.awaitsMove(task, node, view));
      return stopsNothing ? Evacuations.end(node) : Evacuations.enter(node, Evacuation.Phase.TIMED_OUT, now);
    }
    enqueueAt(node.getId(), now.plus(CHECK_INTERVAL));
    return node;
  }

  private boolean isComplete(Node node, StoreView view, Instant now) {
    return new RemainingWork(node, images.onlyOn(node.getId(), view), view, now).isComplete();
  }

  /** Tries once, as a leader also hands over when it stops. Returns whether that is in progress. */
  private boolean handsOver(Node node, StoreView view, Instant now) {
    Optional<Member> successor = new ManagerAbsence(node, managers, view).successor();
    if (successor.isEmpty()) {
      return false;
    }
    AsyncCall<Boolean> call = handovers.computeIfAbsent(node.getId(), id -> newCall(id, HANDOVER));
    if (call.isReady() && call.result().isEmpty()) {
      call.start(now, () -> managers.transferLeadership(successor.get().raftId()).thenApply(_ -> true));
    }
    return call.isRunning();
  }
}
