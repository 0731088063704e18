package io.swarmd.orchestrator.update;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.scaling.RequestedReplicas;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.task.Slot;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.UpdateRule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The progress of one service update: which slots wait, which are being updated, and what happens after the last. Holds one
 * entry for each outdated slot.
 */
final class RollingUpdate {

  /** The progress of a slot. */
  sealed interface Stage {

    /** The slot is updated next. */
    record Due() implements Stage {}

    /** The new task waits for other services, and the old one goes on. */
    record Held() implements Stage {}

    /**
     * Waits until the new task runs.
     *
     * @param spare whether the update continues without this task if no node takes it: its slot was empty before, or its node
     *     was lost
     */
    record Awaiting(String taskId, boolean spare) implements Stage {}

    /** The new task runs, and the old ones may stop. */
    record StoppingOld(String taskId) implements Stage {}

    /** The slot is updated; the next slot waits for the update delay. */
    record Delayed(Instant until) implements Stage {}
  }

  private static final Set<UpdateState> ROLLING_BACK =
      EnumSet.of(UpdateState.ROLLBACK_STARTED, UpdateState.ROLLBACK_PAUSED);

  private final ServiceSpec spec;
  private final UpdateRule rule;
  private final boolean rollback;
  private final Instant startedAt;
  private final FailureTally tally;
  private final ArrayDeque<Slot> waiting;
  private final Map<Slot, Stage> active = new HashMap<>();
  private final Set<Slot> failed = new HashSet<>();
  /** The active slots that had failed before the update resumed. No other slot is updated until they are done. */
  private final Set<Slot> rechecked = new HashSet<>();
  private boolean stopped;
  private boolean checking;
  private Optional<Instant> watchedUntil = Optional.empty();

  RollingUpdate(Service service, Collection<Slot> dirty, Instant startedAt) {
    this(service, dirty, 0, startedAt);
  }

  /** @param earlier how many slots an earlier leader or attempt has updated */
  RollingUpdate(Service service, Collection<Slot> dirty, int earlier, Instant startedAt) {
    this.spec = service.getSpec();
    this.rule = UpdateRule.of(service);
    this.rollback = ROLLING_BACK.contains(service.getUpdateStatus().getState());
    this.startedAt = startedAt;
    this.tally = new FailureTally(rule, earlier + dirty.size());
    this.waiting = new ArrayDeque<>(dirty);
  }

  boolean isTo(ServiceSpec other) {
    return isSameUpdate(spec, other);
  }

  /** A step of scaling by load is no update, so it does not end one (orchestration sheet, 22.4). */
  static boolean isSameUpdate(ServiceSpec one, ServiceSpec other) {
    return one.equals(other) || one.hasReplicated() && Scaling.isSet(one.getAnnotations())
        && RequestedReplicas.withCount(one, other.getReplicated().getReplicas()).equals(other);
  }

  /**
   * Whether this is still the service's current update. Submitting the same spec again can turn a rollback into an update, or
   * the reverse: then other settings apply, and a stopped update is over.
   */
  boolean isCurrentFor(Service service) {
    return isTo(service.getSpec()) && (stopped ? hasSameDirection(service) : rule.equals(UpdateRule.of(service)));
  }

  private boolean hasSameDirection(Service service) {
    return service.hasUpdateStatus() && rollback == ROLLING_BACK.contains(service.getUpdateStatus().getState());
  }

  UpdateRule rule() {
    return rule;
  }

  boolean startsFirst() {
    return rule.order() == UpdateOrder.START_FIRST;
  }

  /** Nothing comes after a rollback, and a sticky slot waits for its node whichever version it has. */
  boolean failsWhenStalled() {
    return !rollback && rule.failureAction() != FailureAction.CONTINUE && !Sticky.isOn(spec);
  }

  Instant startedAt() {
    return startedAt;
  }

  FailureTally tally() {
    return tally;
  }

  /** Asks the node of a new task to confirm that it survives the monitor period, or the longer time of its trial. */
  Task monitored(Task task) {
    return rule.watch().compareTo(WireTime.duration(task.getMonitor())) > 0
        ? task.toBuilder().setMonitor(WireTime.span(rule.watch())).build() : task;
  }

  void failedIn(Slot slot) {
    failed.add(slot);
  }

  boolean hasFailedIn(Slot slot) {
    return failed.contains(slot);
  }

  void recheck(Slot slot) {
    rechecked.add(slot);
  }

  /** How long the next slot waits after the task of this one has started. */
  Duration delayAfter(Slot slot) {
    return rechecked.contains(slot) ? rule.watch() : rule.delay();
  }

  /** Returns the slots to update now, up to the update parallelism. */
  List<Slot> takeTurns() {
    List<Slot> turns = new ArrayList<>();
    while (rechecked.isEmpty() && !waiting.isEmpty() && active.size() < rule.parallelism()) {
      Slot slot = waiting.removeFirst();
      active.put(slot, new Stage.Due());
      turns.add(slot);
    }
    return turns;
  }

  /** Returns the slots whose new tasks waited for other services; they are updated next. */
  List<Slot> takeHeld() {
    List<Slot> held = active.entrySet().stream().filter(entry -> entry.getValue() instanceof Stage.Held)
        .map(Map.Entry::getKey).toList();
    held.forEach(slot -> active.put(slot, new Stage.Due()));
    return held;
  }

  Optional<Stage> stage(Slot slot) {
    return Optional.ofNullable(active.get(slot));
  }

  void enter(Slot slot, Stage stage) {
    active.put(slot, stage);
  }

  /** The slot needs no more work, and no delay follows. */
  void done(Slot slot) {
    active.remove(slot);
    rechecked.remove(slot);
  }

  /** Starts no more slots; those in progress are finished. */
  void stop() {
    stopped = true;
    waiting.clear();
  }

  boolean stopped() {
    return stopped;
  }

  /** Whether all slots are updated. */
  boolean exhausted() {
    return waiting.isEmpty() && active.isEmpty();
  }

  /** All slots are updated. The next reconcile of the service looks for outdated slots again. */
  void check() {
    checking = true;
  }

  boolean checking() {
    return checking;
  }

  /** Adds slots that are still outdated, or are outdated again. */
  void requeue(Collection<Slot> dirty) {
    checking = false;
    watchedUntil = Optional.empty();
    waiting.addAll(dirty);
  }

  /** No slot is outdated any more; the new tasks are monitored until this time. */
  void watchUntil(Instant end) {
    checking = false;
    watchedUntil = Optional.of(end);
  }

  Optional<Instant> watchedUntil() {
    return watchedUntil;
  }
}
