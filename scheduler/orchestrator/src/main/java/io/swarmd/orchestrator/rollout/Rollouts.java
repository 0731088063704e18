package io.swarmd.orchestrator.rollout;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.Rollout;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.reason.UpdateReason;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.RolloutTransitions;
import io.swarmd.model.update.SpecChange;
import io.swarmd.model.update.Survival;
import io.swarmd.orchestrator.update.TaskEnd;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Drives canary and blue-green rollouts (docs/reference/orchestration/rollouts.md, 23.4): chooses canaries, writes the update
 * status, promotes after a delay, rolls back after a failure, and removes old task sets. The orchestrator creates the tasks. The
 * keys are service ids.
 *
 * <p>Delays are tracked in memory only. Loops restart when the clock is set, so a clock change never shortens a delay.
 */
public final class Rollouts extends Reconciler<String> {

  /** A service's tasks often change together. This delay lets one reconcile handle them all. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(100);
  private static final Duration READING_INTERVAL = Duration.ofSeconds(5);
  /** A task's first counters take a while, so the status does not mention them before this time. */
  private static final Duration FIRST_COUNTERS = Duration.ofSeconds(30);

  private final RequestCounts counts;
  /** The services that are in a rollout or keep an old task set. */
  private final Map<String, Watch> watches = new TreeMap<>();

  /** This leader's state for one rollout or one kept task set. */
  private static final class Watch {

    private final List<Long> of;
    private final ErrorRate errors = new ErrorRate();
    /** Since when all new tasks have been running, or the old set has been kept. */
    private Optional<Instant> since = Optional.empty();
    private Instant nextReading = Instant.MIN;
    private Optional<UpdateReason> failure = Optional.empty();

    Watch(List<Long> of) {
      this.of = of;
    }

    Instant since(Instant now) {
      since = since.or(() -> Optional.of(now));
      return since.get();
    }
  }

  public Rollouts(RequestCounts counts) {
    this.counts = counts;
  }

  @Override
  public String name() {
    return "rollouts";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.TASK, Table.NODE).lookingUp(Table.RESOURCE, Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return switch (change.object()) {
      case Service _ -> change.wasOrIs(Service.class, SlotVersions::differ);
      case Task task -> after.get(Table.SERVICE, task.getServiceId()).filter(SlotVersions::differ).isPresent();
      default -> true;
    };
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    watches.clear();
    view.all(Table.SERVICE).forEach(this::track);
    watches.keySet().forEach(id -> view.find(Index.TASK_BY_SERVICE, id).forEach(task -> recordFailure(task, view)));
  }

  private void track(Service service) {
    if (!SlotVersions.differ(service) || service.getRollout().getOfDeploy()) {
      watches.remove(service.getId());
      return;
    }
    Rollout rollout = service.getRollout();
    // Monitoring restarts if a user promotes a failed trial anyway.
    List<Long> of = List.of(rollout.getTrial().getVersion(), rollout.getNextSet(), rollout.getServingSet(),
        (long) rollout.getTrial().getFailure().length());
    watches.compute(service.getId(), (id, known) -> known != null && known.of.equals(of) ? known : new Watch(of));
    enqueue(service.getId());
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    switch (change.object()) {
      case Service service when change instanceof Change.Deleted<?> -> watches.remove(service.getId());
      case Service service -> track(service);
      case Task task when watches.containsKey(task.getServiceId()) -> {
        recordFailure(task, after);
        enqueueAt(task.getServiceId(), now.plus(BATCH_DELAY));
      }
      case Node node -> watches.keySet().forEach(id -> enqueueAt(id, now.plus(BATCH_DELAY)));
      default -> { }
    }
  }

  /** Only the change shows a failure: the task is soon replaced, and then looks as if managers stopped it. */
  private void recordFailure(Task task, StoreView view) {
    Watch watch = watches.get(task.getServiceId());
    if (watch.failure.isEmpty() && TaskEnd.hasFailed(task, view)
        && view.get(Table.SERVICE, task.getServiceId()).filter(service -> TaskRole.of(service, task).isOnTrial()).isPresent()) {
      watch.failure = Optional.of(TaskEnd.reason(task));
      enqueue(task.getServiceId());
    }
  }

  @Override
  protected void reconcile(String serviceId, StoreView view, Instant now) {
    Watch watch = watches.get(serviceId);
    Optional<Service> found = view.get(Table.SERVICE, serviceId).filter(SlotVersions::differ);
    if (watch == null || found.isEmpty()) {
      return;
    }
    Service service = found.get();
    boolean hasTrial = service.getRollout().hasTrial();
    Service next = RolloutPolicy.of(service.getSpec())
        .map(policy -> hasTrial ? reconcileTrial(service, policy, watch, view, now)
            : reconcileKeptSet(service, policy, watch, now))
        .orElseGet(() -> RolloutTransitions.ended(service.toBuilder())).build();
    if (!next.equals(service)) {
      List<Unit.Write> writes = new ArrayList<>(List.of(new Unit.Update<>(Table.SERVICE, next)));
      if (!next.getSpec().equals(service.getSpec())) {
        writes.addAll(Writes.history(service, next, view, now));
      }
      write(serviceId, new Unit(serviceId, writes));
    }
  }

  private Service.Builder reconcileKeptSet(Service service, RolloutPolicy policy, Watch watch, Instant now) {
    return isOver(service.getId(), watch.since(now).plus(policy.keepOld()), now) ? RolloutTransitions.ended(service.toBuilder())
        : service.toBuilder();
  }

  /** Whether the time has come. If not, the service is enqueued for that time. */
  private boolean isOver(String serviceId, Instant end, Instant now) {
    if (now.isBefore(end)) {
      enqueueAt(serviceId, end);
    }
    return !now.isBefore(end);
  }

  private Service.Builder reconcileTrial(Service service, RolloutPolicy policy, Watch watch, StoreView view, Instant now) {
    Rollout.Trial trial = service.getRollout().getTrial();
    if (!trial.getFailure().isEmpty()) {
      return failed(service, UpdateReason.ofTrial(service), policy, now);
    }
    RolloutSlots slots = RolloutSlots.of(service, policy, view);
    boolean runs = slots.areUp() && slots.wanted() > 0;
    if (runs && policy.errors().isPresent()) {
      readErrors(service, slots, watch, now);
    }
    if (watch.failure.isPresent()) {
      return failed(service, watch.failure.get(), policy, now);
    }
    Service.Builder next = service.toBuilder();
    next.getRolloutBuilder().setTrial(slots.trial());
    if (trial.getPromote() && slots.areUp()) {
      return RolloutTransitions.promoted(next, policy);
    }
    if (runs) {
      return waiting(next, slots, policy, watch, now);
    }
    watch.since = Optional.empty();
    UpdateState state = service.getUpdateStatus().getState();
    if (state == UpdateState.ROLLBACK_STARTED) {
      return next;
    }
    boolean waits = state == UpdateState.PAUSED || slots.areUp();
    return withStatus(next, waits ? UpdateState.PAUSED : UpdateState.UPDATING, waits ? slots.text(policy)
        : policy.blueGreen() ? "starting the new set of tasks" : "starting the canaries", now);
  }

  private void readErrors(Service service, RolloutSlots slots, Watch watch, Instant now) {
    if (!now.isBefore(watch.nextReading)) {
      watch.errors.read(slots.onTrial(), slots.others(), counts);
      watch.failure = watch.failure.or(() -> watch.errors.failure().map(UpdateReason::failed));
      watch.nextReading = now.plus(READING_INTERVAL);
    }
    enqueueAt(service.getId(), watch.nextReading);
  }

  /** Handles a rollout whose new tasks all run. */
  private Service.Builder waiting(Service.Builder service, RolloutSlots slots, RolloutPolicy policy, Watch watch, Instant now) {
    Instant since = watch.since(now);
    boolean due = policy.promoteAfter().map(time -> Survival.waitTime(slots.onTrial(), time))
        .filter(time -> isOver(service.getId(), since.plus(time), now)).isPresent();
    Optional<String> doubt = policy.errors().flatMap(asked -> watch.errors.inconclusiveReason());
    if (due && doubt.isEmpty()) {
      return RolloutTransitions.promoted(service, policy);
    }
    String why = doubt.filter(it -> due || !now.isBefore(since.plus(FIRST_COUNTERS)))
        .map(it -> (policy.promoteAfter().isPresent() ? "; not promoted automatically, as " : "; ") + it).orElse("");
    return withStatus(service, UpdateState.PAUSED, slots.text(policy) + why, now);
  }

  private static Service.Builder failed(Service service, UpdateReason why, RolloutPolicy policy, Instant now) {
    if (!policy.pausesOnFailure()) {
      return withStatus(SpecChange.autoRolledBack(service), UpdateState.ROLLBACK_STARTED, "update rolled back", why, now);
    }
    Service.Builder paused = service.toBuilder();
    paused.getRolloutBuilder().getTrialBuilder().setFailure(why.failure()).clearPromote();
    return withStatus(paused, UpdateState.PAUSED, "update paused", why, now);
  }

  private static Service.Builder withStatus(Service.Builder service, UpdateState state, String message, Instant now) {
    return withStatus(service, state, message, UpdateReason.NONE, now);
  }

  /** The status of a stopped service says that it is stopped. */
  private static Service.Builder withStatus(Service.Builder service, UpdateState state, String what, UpdateReason why,
      Instant now) {
    if (EffectiveService.isStopped(service.getSpec())) {
      return service;
    }
    UpdateStatus.Builder status = why.writeTo(service.getUpdateStatusBuilder(), what).setState(state);
    if (!status.hasStartedAt()) {
      status.setStartedAt(WireTime.timestamp(now));
    }
    return service;
  }
}
