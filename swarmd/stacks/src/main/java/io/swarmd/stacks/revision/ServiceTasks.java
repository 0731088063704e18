package io.swarmd.stacks.revision;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import io.swarmd.api.Endpoint.VirtualIP;
import io.swarmd.api.ListServiceStatusesRequest;
import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.Rollout;
import io.swarmd.controlapi.service.Services;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.progress.ServiceProgress;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.schedule.TimeLimit;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.rules.ReadinessGate;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.rules.TaskVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The tasks of one service in one state of the store, as a deploy sees them. It lists them once. Not thread-safe. */
public final class ServiceTasks {

  private static final Duration EARLY_EXIT = Duration.ofMinutes(2);

  private final Service service;
  private final StoreView view;
  private final Supplier<Collection<Task>> all;
  private final Supplier<List<Task>> current = Suppliers.memoize(this::findCurrent);
  private final Supplier<List<Task>> ready = Suppliers.memoize(this::findReady);

  public ServiceTasks(Service service, StoreView view) {
    this.service = service;
    this.view = view;
    this.all = Suppliers.memoize(() -> view.find(Index.TASK_BY_SERVICE, service.getId()));
  }

  public Service service() {
    return service;
  }

  public StoreView view() {
    return view;
  }

  public Collection<Task> all() {
    return all.get();
  }

  /** Of its current spec. */
  public ServiceTraits traits() {
    return new ServiceTraits(service, view);
  }

  /** Of the version that this task runs. */
  public ServiceTraits traits(Task task) {
    return new ServiceTraits(SlotVersions.of(service, task), view);
  }

  /** Whether tasks of the current spec have failed since then, and all of them early. */
  public boolean keepsFailingSince(Instant since) {
    List<Task> failed = current().stream().filter(task -> task.getStatus().getState() == TaskState.FAILED)
        .filter(task -> !task.getStatus().getNodeWasAway() && endOf(task).isAfter(since)).toList();
    return !failed.isEmpty() && failed.stream().allMatch(task -> endOf(task).isBefore(TaskTime.made(task).plus(EARLY_EXIT)));
  }

  private static Instant endOf(Task task) {
    return WireTime.instant(task.getStatus().getAppliedAt());
  }

  /** Those that run and get traffic, of any version. */
  public List<Task> serving() {
    return ReadinessGate.withTraffic(all(), service, view);
  }

  /** Whether the address is its virtual IP, or that of one of its tasks. */
  public boolean hasAddress(String address) {
    Stream<String> ofTasks = all().stream().filter(TaskStates::onAgent).flatMap(task -> task.getNetworksList().stream())
        .flatMap(network -> network.getAddressesList().stream());
    return Stream.concat(service.getEndpoint().getVirtualIpsList().stream().map(VirtualIP::getAddr), ofTasks)
        .flatMap(text -> Subnet.parseAddress(text).stream()).anyMatch(own -> own.toString().equals(address));
  }

  /** Those that have the traffic, and are not behind the readiness gate. */
  public List<Task> ready() {
    return ready.get();
  }

  private List<Task> findReady() {
    return all().stream().filter(task -> ReadinessGate.isReady(task, service, view)).toList();
  }

  /** Those of the current spec that clients could use, with or without traffic. */
  public List<Task> working() {
    return current().stream().filter(this::works).toList();
  }

  /** A task of the previous version that still runs next to the new ones. */
  public Optional<Task> oldTask() {
    return all().stream().filter(task -> works(task) && TaskRole.of(service, task) != TaskRole.DROPPED)
        .filter(task -> !SlotVersions.isNewest(service, Slot.of(task), task.getTaskSet())).min(TaskTime.FIRST_MADE_FIRST);
  }

  /** All tasks of earlier versions that still run, also while they are being stopped. */
  public List<Task> runningOldTasks() {
    return all().stream().filter(task -> task.getStatus().getState() == TaskState.RUNNING && !TaskStates.lost(task))
        .filter(task -> TaskRole.of(service, task) == TaskRole.DROPPED
            || !SlotVersions.isNewest(service, Slot.of(task), task.getTaskSet())).toList();
  }

  /** Those of the current spec or job run, also ended ones. */
  public List<Task> current() {
    return current.get();
  }

  private List<Task> findCurrent() {
    if (Specs.isJob(service.getSpec())) {
      return all().stream().filter(task -> task.getJobIteration().equals(service.getJobStatus().getJobIteration())).toList();
    }
    TaskDrift drift = new TaskDrift(service, id -> view.get(Table.NODE, id));
    return all().stream().filter(task -> TaskRole.of(service, task) != TaskRole.DROPPED)
        .filter(task -> SlotVersions.isNewest(service, Slot.of(task), task.getTaskSet()) && !drift.dirty(task)).toList();
  }

  private boolean works(Task task) {
    return TaskVerdict.of(task, view).serves();
  }

  /** Whether it has no tasks on purpose. */
  public boolean isIdle() {
    return EffectiveService.isStopped(service.getSpec()) || EffectiveService.isScheduled(service);
  }

  public boolean isPaused() {
    UpdateState state = service.getUpdateStatus().getState();
    return (state == UpdateState.PAUSED || state == UpdateState.ROLLBACK_PAUSED) && !awaitsPromotion();
  }

  public boolean awaitsPromotion() {
    Rollout.Trial trial = service.getRollout().getTrial();
    return service.getRollout().hasTrial() && trial.getFailure().isEmpty() && !trial.getPromote()
        && service.getUpdateStatus().getState() == UpdateState.PAUSED;
  }

  public boolean isConverged() {
    return isIdle() || awaitsPromotion() || (!isPaused() && progress(Instant.EPOCH).reached());
  }

  /** @param since earlier exits are no failure */
  public ServiceProgress progress(Instant since) {
    ServiceStatus.Builder status = new Services()
        .statuses(ListServiceStatusesRequest.newBuilder().addServices(service.getId()).build()).apply(view).getStatuses(0)
        .toBuilder();
    if (service.getRollout().getOfDeploy()) {
      status.setRunningTasks(working().size());
    }
    return ServiceProgress.of(service, service, status.build(), current(), _ -> Optional.empty(), since);
  }

  /** Whether it is a job that a write would interrupt. One that only retries, or cannot start, is not. */
  public boolean isRunningJob() {
    if (!Specs.isJob(service.getSpec()) || isIdle()) {
      return false;
    }
    List<Task> run = current();
    boolean isBetweenTasks = service.getSpec().hasReplicatedJob() && !run.isEmpty() && !TimeLimit.isExceeded(service)
        && run.stream().allMatch(task -> TaskStates.completed(task) || isAboutToStart(task))
        && !progress(Instant.EPOCH).reached();
    return isBetweenTasks || run.stream().anyMatch(this::isWorking);
  }

  private static boolean isAboutToStart(Task task) {
    return TaskStates.wanted(task) && TaskStates.unassigned(task) && !task.getWaitsForOthers()
        && task.getStatus().getErr().isEmpty();
  }

  private boolean isWorking(Task task) {
    return task.getDesiredState() == TaskState.COMPLETE && TaskStates.onAgent(task)
        && TaskVerdict.of(task, view) != TaskVerdict.LOST
        && (TaskStates.mayHaveOutput(task) || task.getStatus().getErr().isEmpty());
  }
}
