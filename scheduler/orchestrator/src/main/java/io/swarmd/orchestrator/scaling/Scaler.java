package io.swarmd.orchestrator.scaling;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.CountChange;
import io.swarmd.api.v1.ScalingStatus;
import io.swarmd.api.v1.ScalingStatus.Reason;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.scaling.Load;
import io.swarmd.model.scaling.RequestedReplicas;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.scaling.ScalingRule;
import io.swarmd.model.scaling.ScalingRule.Decision;
import io.swarmd.model.scaling.ScalingRule.Memory;
import io.swarmd.model.scaling.ScalingTarget;
import io.swarmd.model.scaling.TaskUse;
import io.swarmd.model.schedule.ThirdPartyProgram;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.SpecChange;
import io.swarmd.orchestrator.schedule.ThirdPartyController;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.Outcome;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sets the replica count of autoscaled services (docs/reference/orchestration/scaling.md, 22.4). This is not an update: nothing
 * else in the service changes, and the orchestrator creates and removes the tasks. The keys are service ids.
 */
public final class Scaler extends Reconciler<String> {

  /** A rate needs two reports after the warm-up, and one may get lost. */
  private static final Duration SILENT_AFTER = ScalingRule.WARM_UP.plusSeconds(30);
  /** Each write can make a client's concurrent update fail. So a new reason alone is written only if it persists. */
  private static final int RECONCILES_FOR_REASON = 3;

  private final TaskUse use;
  private final Map<String, Watched> watched = new HashMap<>();
  private final ThirdPartyController autoscaler = new ThirdPartyController(ThirdPartyProgram.AUTOSCALER,
      service -> Scaling.usesHelperLabels(service.getSpec().getAnnotations()));

  /** This leader's state for one active service. */
  private static final class Watched {
    Instant due = Instant.MIN;
    Memory memory = Memory.NONE;
    /** Becomes the memory once the write in flight is committed. */
    Optional<Memory> written = Optional.empty();
    int reconcilesWithOtherReason;
    /** By task. Stored times may be in the future after a clock change, so they are capped at the first reconcile. */
    Map<String, Instant> runningSince = Map.of();
  }

  public Scaler(TaskUse use) {
    this.use = use;
  }

  @Override
  public String name() {
    return "scaling";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.NODE).lookingUp(Table.TASK);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return isScaled(change) || autoscaler.isChangedBy(change);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    watched.clear();
    autoscaler.clear();
    super.restart(view, now);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    autoscaler.update(change).forEach(this::enqueue);
    if (isScaled(change)) {
      enqueue(change.id());
    }
  }

  private static boolean isScaled(Change<?> change) {
    return change.wasOrIs(Service.class, service -> Scaling.isSet(service.getSpec().getAnnotations()));
  }

  @Override
  protected void reconcile(String serviceId, StoreView view, Instant now) {
    Optional<Service> stored = view.get(Table.SERVICE, serviceId);
    Optional<Scaling> scaling = stored.flatMap(service -> Scaling.of(service.getSpec()));
    if (scaling.isEmpty()) {
      watched.remove(serviceId);
      return;
    }
    Service service = stored.orElseThrow();
    boolean left = scaling.get().fromHelper() && autoscaler.isRunning();
    if (left != (service.getScaling().getReason() == Reason.LEFT_TO_HELPER)) {
      watched.remove(serviceId);
      store(service.toBuilder()
          .setScaling(service.getScaling().toBuilder().setReason(left ? Reason.LEFT_TO_HELPER : Reason.NO_FIGURES)));
    } else if (left || count(service) == 0 || EffectiveService.isStopped(service.getSpec())) {
      watched.remove(serviceId);
    } else {
      Watched known = watched.computeIfAbsent(serviceId, id -> new Watched());
      if (!now.isBefore(known.due)) {
        known.due = now.plus(ScalingRule.PERIOD);
        applyDecision(service, known, ScalingRule.decide(scaling.get(), count(service),
            loads(service, scaling.get(), known, view, now),
            SpecChange.isUpdating(service) || service.getRollout().hasTrial(), known.memory, now), now);
      }
      enqueueAt(serviceId, known.due);
    }
  }

  private static long count(Service service) {
    return service.getSpec().getReplicated().getReplicas();
  }

  private void applyDecision(Service service, Watched known, Decision decision, Instant now) {
    ScalingStatus.Builder status = service.getScaling().toBuilder().setReason(decision.reason());
    known.reconcilesWithOtherReason = decision.reason() == service.getScaling().getReason() ? 0 : known.reconcilesWithOtherReason
        + 1;
    if (decision.count() != count(service)) {
      known.written = Optional.of(decision.memory());
      known.reconcilesWithOtherReason = 0;
      status.setLastChange(CountChange.newBuilder().setFrom(count(service)).setTo(decision.count())
          .setAt(WireTime.timestamp(now)).setCause(decision.cause()).setPercent((int) Math.round(decision.percent()))
          .setOfRequests(decision.ofRequests()));
      store(service.toBuilder().setSpec(RequestedReplicas.withCount(service.getSpec(), decision.count())).setScaling(status));
      return;
    }
    known.memory = decision.memory();
    if (known.reconcilesWithOtherReason >= RECONCILES_FOR_REASON) {
      known.reconcilesWithOtherReason = 0;
      store(service.toBuilder().setScaling(status));
    }
  }

  private void store(Service.Builder service) {
    write(service.getId(), Unit.of(service.getId(), new Unit.Update<>(Table.SERVICE, service.build())));
  }

  @Override
  protected void settled(String serviceId, Outcome outcome, Instant now) {
    Watched known = watched.get(serviceId);
    if (known != null && known.written.isPresent()) {
      if (outcome instanceof Outcome.Committed) {
        known.memory = known.written.get();
      } else {
        known.due = now;
      }
      known.written = Optional.empty();
    }
  }

  private List<Load> loads(Service service, Scaling scaling, Watched known, StoreView view, Instant now) {
    // The second set of a blue-green update gets no traffic. The order is fixed because it affects the rounding of sums.
    List<Task> running = view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> task.getStatus().getState() == TaskState.RUNNING && TaskStates.wanted(task)
            && TaskRole.of(service, task).getsTraffic())
        .sorted(Comparator.comparing(Task::getId)).toList();
    Map<String, Instant> since = HashMap.newHashMap(running.size());
    for (Task task : running) {
      Instant reported = WireTime.instant(task.getStatus().getAppliedAt());
      since.put(task.getId(), known.runningSince.getOrDefault(task.getId(), reported.isAfter(now) ? now : reported));
    }
    known.runningSince = since;
    return scaling.targets().stream().map(target -> load(service, target, running, since, now)).toList();
  }

  private Load load(Service service, ScalingTarget target, List<Task> running, Map<String, Instant> since, Instant now) {
    Load load = new Load(target, 0, 0, 0);
    for (Task task : running) {
      Duration age = Duration.between(since.get(task.getId()), now);
      Optional<TaskUse.Use> used = use.of(task.getId(), age.minus(ScalingRule.WARM_UP));
      if (used.isPresent()) {
        // During an update a task may have other resources than the service asks for, or none.
        double own = target.kind().baseline(task.getSpec().getResources());
        load = load.with(used.get(), own > 0 ? own : target.kind().baseline(service.getSpec().getTask().getResources()));
      } else if (age.compareTo(SILENT_AFTER) > 0) {
        load = load.withSilent();
      }
    }
    return load;
  }
}
