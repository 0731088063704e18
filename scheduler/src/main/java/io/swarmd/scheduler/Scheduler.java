package io.swarmd.scheduler;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.Team;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.scheduler.data.PinnedTasks;
import io.swarmd.scheduler.filter.Filters;
import io.swarmd.scheduler.filter.JobFilter;
import io.swarmd.scheduler.host.Charge;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import io.swarmd.scheduler.host.RecentFailures;
import io.swarmd.scheduler.placement.Group;
import io.swarmd.scheduler.placement.GroupKey;
import io.swarmd.scheduler.placement.WaitingTasks;
import io.swarmd.scheduler.volume.Volumes;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.ControlLoop;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.Outcome;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.access.Teams;
import io.swarmd.store.backup.Drill;
import io.swarmd.store.control.ObjectFailures;
import io.swarmd.store.data.GroupNodes;
import io.swarmd.store.state.StoreState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes tasks from PENDING to ASSIGNED (scheduling sheet, section 1). It decides at once, without SwarmKit's debounce: tasks
 * that come while a decision is written are decided together afterwards.
 *
 * <p>A task counts on its node as soon as the decision is made, and no longer if the write fails. Until the outcome of the write
 * is known the task is left alone, then it is read again from the store.
 */
public final class Scheduler implements ControlLoop {

  private static final Logger log = LoggerFactory.getLogger(Scheduler.class);

  /** A write mostly fails because of a newer change, which should have arrived by then. */
  private static final Duration RETRY = Duration.ofMillis(100);

  private final ObjectFailures failures = new ObjectFailures();
  private Hosts hosts;
  private Volumes volumes;
  private WaitingTasks waiting;
  private PreassignedTasks preassigned;
  private PinnedTasks sticky;
  private Quotas quotas;
  private Successors successors;
  private OutgoingTasks outgoing;
  private RoomForServices room;
  /** The state of the present call. Between calls it would keep removed secrets and configs in memory. */
  private StoreView current;
  /** The tasks that are being written, with the version that was decided on. */
  private final Map<String, Long> inFlight = new HashMap<>();
  /** Tasks to decide again although they have not changed, as after a failed write. */
  private final Set<String> toRetry = new LinkedHashSet<>();
  private Optional<Instant> retryAt = Optional.empty();
  private List<Unit> units = new ArrayList<>();

  @Override
  public String name() {
    return "scheduler";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE, Table.SERVICE, Table.TASK, Table.VOLUME, Table.RESOURCE)
        .lookingUp(Table.NETWORK, Table.EXTENSION);
  }

  /** A new service has no tasks yet. Only its mode and its group must be known before they come. */
  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    if (change instanceof Change.Created<?>(var _, Service service)) {
      return Sticky.of(service.getSpec()) != Sticky.OFF || GroupNodes.keyOf(change).isPresent();
    }
    return true;
  }

  @Override
  public List<Unit> start(StoreView snapshot, Instant now) {
    current = snapshot;
    reset();
    snapshot.all(Table.NODE).forEach(hosts::describe);
    snapshot.all(Table.VOLUME).forEach(volumes::update);
    sticky.start(snapshot);
    snapshot.all(Table.TASK).forEach(task -> observe(task, now));
    return decide(snapshot, now);
  }

  @Override
  public List<Unit> onCommit(ChangeSet committed, Instant now) {
    moveTo(committed.after());
    boolean teamsChanged = false;
    for (Change<?> change : committed.changes()) {
      take(change, now);
      teamsChanged |= quotas.isOutdatedBy(change);
    }
    if (teamsChanged) {
      countAnew(now);
    }
    retryFailed(committed.after(), now);
    return decide(committed.after(), now);
  }

  @Override
  public List<Unit> onTimer(StoreView snapshot, Instant now) {
    moveTo(snapshot);
    retryFailed(snapshot, now);
    return decide(snapshot, now);
  }

  @Override
  public List<Unit> onOutcome(Unit unit, Outcome outcome, StoreView snapshot, Instant now) {
    moveTo(snapshot);
    Long decidedOn = inFlight.remove(unit.key());
    if (decidedOn != null) {
      settle(unit.key(), decidedOn, outcome, snapshot, now);
    }
    return decide(snapshot, now);
  }

  @Override
  public Optional<Instant> nextWake() {
    return retryAt;
  }

  private void moveTo(StoreView view) {
    current = view;
    quotas.moveTo(view);
  }

  private void reset() {
    hosts = new Hosts();
    volumes = new Volumes(hosts);
    forgetTeams();
    sticky = new PinnedTasks(hosts, volumes);
    successors = new Successors();
    outgoing = new OutgoingTasks();
    room = new RoomForServices(hosts, task -> Filters.of(task, volumes, quotas.teamOf(task)));
    inFlight.clear();
    toRetry.clear();
    retryAt = Optional.empty();
    units = new ArrayList<>();
  }

  private void forgetTeams() {
    quotas = new Quotas(current);
    waiting = new WaitingTasks(hosts, volumes, quotas::teamOf, this::isCurrent);
    preassigned = new PreassignedTasks(hosts, volumes, quotas::teamOf);
  }

  private boolean isCurrent(GroupKey group) {
    return current.get(Table.SERVICE, group.serviceId())
        .filter(service -> service.getSpecVersion().getIndex() == group.specVersion()).isPresent();
  }

  /** The policy or the owner of a service has changed. Tasks that are being placed keep counting. */
  private void countAnew(Instant now) {
    forgetTeams();
    for (Task task : current.all(Table.TASK)) {
      Standing standing = Standing.of(task);
      if (standing == Standing.PLACED) {
        quotas.countPlaced(task);
      } else if (inFlight.containsKey(task.getId())) {
        hosts.chargeOf(task.getId()).ifPresent(charge -> quotas.count(task));
      } else if (standing == Standing.WAITING || standing == Standing.PRESET) {
        observe(task, now);
      }
    }
  }

  /** Whether the task may run, its slot is free and its team has room for it. If not, it is held back with the reason. */
  private boolean admit(Task task, Instant now) {
    Optional<String> inDrill = Drill.obstacle(task, current);
    if (inDrill.isPresent()) {
      forget(task.getId());
      setError(task, TaskReason.other(inDrill.get()), now);
      return false;
    }
    Optional<Predecessor> predecessor = Predecessor.of(task, current);
    if (predecessor.isPresent()) {
      await(predecessor.get(), task, now);
      return false;
    }
    Optional<String> refusal = quotas.rejectionReason(task);
    if (refusal.isEmpty()) {
      return true;
    }
    forget(task.getId());
    if (task.getStatus().getErr().equals(refusal.get())) {
      quotas.hold(task, refusal.get());
    } else {
      setError(task, TaskReason.other(refusal.get()), now);
    }
    return false;
  }

  private void await(Predecessor predecessor, Task task, Instant now) {
    forget(task.getId());
    if (predecessor.lasting() && !task.getStatus().getErr().equals(predecessor.reason())) {
      setError(task, predecessor.error(), now);
    } else {
      successors.add(task.getId(), predecessor.task());
    }
  }

  private void take(Change<?> change, Instant now) {
    toRetry.addAll(successors.dependingOn(change.id()));
    if (change instanceof Change.Deleted<?>) {
      room.remove(change.id());
      outgoing.remove(change.id()).ifPresent(this::chargeAgain);
    }
    sticky.update(change);
    quotas.update(change);
    switch (change.object()) {
      case Node node when change instanceof Change.Deleted<?> -> hosts.remove(node.getId());
      case Node node -> hosts.describe(node);
      case Service service -> waiting.stir(service.getId());
      case Volume volume when change instanceof Change.Deleted<?> -> volumes.remove(volume);
      case Volume volume -> volumes.update(volume);
      case Task task when inFlight.containsKey(task.getId()) -> chargeIfPlaced(task);
      case Task task when change instanceof Change.Deleted<?> -> forget(task.getId());
      case Task task -> observe(task, now);
      default -> { /* no part in scheduling */ }
    }
  }

  private void observe(Task task, Instant now) {
    failures.attempt(task.getServiceId(), now, () -> track(task, now));
  }

  private void track(Task task, Instant now) {
    String id = task.getId();
    outgoing.update(task, current).ifPresent(this::chargeAgain);
    Standing standing = Standing.of(task);
    room.update(task, standing);
    switch (standing) {
      case NONE -> {
        recordFailure(task, now);
        forget(id);
        volumes.observe(task);
      }
      case WAITING -> {
        forget(id);
        if (!sticky.add(task, current)) {
          PinnedTasks.asOrdinary(task, current).ifPresent(waiting::add);
        }
      }
      case PRESET -> {
        forget(id);
        preassigned.add(task);
      }
      case STOPPING -> {
        forget(id);
        propose(Unit.of(id, new Unit.Update<>(Table.TASK, Decision.stop(task, now))), task);
      }
      case PLACED -> {
        waiting.remove(id);
        preassigned.remove(id);
        sticky.remove(id);
        charge(task);
      }
    }
  }

  /**
   * A task that is being written is read again at the outcome. But if a former leader placed it, it counts at once, as other
   * tasks are decided before that outcome comes.
   */
  private void chargeIfPlaced(Task task) {
    if (Standing.of(task) == Standing.PLACED) {
      charge(task);
    }
  }

  private void chargeAgain(String taskId) {
    current.get(Table.TASK, taskId).ifPresent(this::chargeIfPlaced);
  }

  private void charge(Task placed) {
    boolean isPreassigned = hosts.chargeOf(placed.getId()).map(Charge::preset).orElse(false);
    Charge charge = Charge.of(placed, isPreassigned);
    hosts.charge(placed.getNodeId(), outgoing.contains(placed.getId()) ? charge.inactive() : charge);
    volumes.observe(placed);
    quotas.countPlaced(placed);
  }

  private void forget(String taskId) {
    waiting.remove(taskId);
    preassigned.remove(taskId);
    sticky.remove(taskId);
    toRetry.remove(taskId);
    successors.remove(taskId);
    hosts.release(taskId);
    volumes.release(taskId);
    quotas.remove(taskId);
  }

  /** Failures of preassigned tasks do not count, as no other node would do. */
  private void recordFailure(Task task, Instant now) {
    TaskState state = task.getStatus().getState();
    boolean failed = state == TaskState.FAILED || state == TaskState.REJECTED;
    boolean placedHere = hosts.chargeOf(task.getId()).filter(charge -> !charge.preset()).isPresent();
    if (failed && placedHere && hosts.recordFailure(task, now)) {
      log.warn("tasks of service {} failed {} times on node {} within {} minutes: other nodes are now preferred",
          task.getServiceAnnotations().getName(), RecentFailures.LIMIT,
          NodeName.of(hosts.find(task.getNodeId()).map(Host::node), task.getNodeId()), RecentFailures.WINDOW.toMinutes());
    }
  }

  private void settle(String taskId, long decidedOn, Outcome outcome, StoreView snapshot, Instant now) {
    Optional<Task> task = snapshot.get(Table.TASK, taskId);
    if (task.isEmpty()) {
      forget(taskId);
    } else if (Table.TASK.version(task.get()) != decidedOn || outcome instanceof Outcome.Committed) {
      observe(task.get(), now);
    } else if (outcome instanceof Outcome.Refused) {
      // Another try would be refused too, until the task changes.
      forget(taskId);
    } else {
      forget(taskId);
      toRetry.add(taskId);
      retryAt = Optional.of(now.plus(RETRY));
    }
  }

  private void retryFailed(StoreView view, Instant now) {
    retryAt = Optional.empty();
    List<String> ids = List.copyOf(toRetry);
    toRetry.clear();
    ids.forEach(id -> view.get(Table.TASK, id).ifPresentOrElse(task -> observe(task, now), () -> forget(id)));
  }

  private List<Unit> decide(StoreView view, Instant now) {
    decideWaiting(view, now);
    for (List<String> released = quotas.release(); !released.isEmpty(); released = quotas.release()) {
      released.forEach(id -> view.get(Table.TASK, id).ifPresent(task -> observe(task, now)));
      decideWaiting(view, now);
    }
    preassigned.forgetFilters();
    moveTo(StoreState.EMPTY);
    List<Unit> decided = units;
    units = new ArrayList<>();
    return decided;
  }

  /** Services come before jobs. Among each, tasks that only one node can take come first. */
  private void decideWaiting(StoreView view, Instant now) {
    room.apply();
    List<Runnable> pinnedJobs = new ArrayList<>();
    decidePinned(preassigned.toDecide(), task -> task, task -> hosts.find(task.getNodeId()).filter(Host::present)
        .ifPresent(host -> decidePreassigned(task, host, view, now)), pinnedJobs, now);
    sticky.takeChangedServices().forEach(serviceId -> regroup(serviceId, view, now));
    decidePinned(sticky.decide(view), PinnedTasks.Decided::task, decided -> decideSticky(decided, view, now), pinnedJobs, now);
    List<Group> groups = waiting.toDecide();
    decideGroups(groups, false, view, now);
    if (!pinnedJobs.isEmpty()) {
      pinnedJobs.forEach(Runnable::run);
      // Those without a home have only now joined their groups.
      groups = Stream.concat(groups.stream(), waiting.toDecide().stream()).distinct().toList();
    }
    decideGroups(groups, true, view, now);
  }

  /** Decides one replica of each service first, and leaves the decisions on jobs to the caller. */
  private <T> void decidePinned(List<T> pending, Function<T, Task> taskOf, Consumer<T> decide, List<Runnable> jobs, Instant now) {
    List<Runnable> furtherReplicas = new ArrayList<>();
    for (T each : pending) {
      Task task = taskOf.apply(each);
      Runnable decision = () -> failures.attempt(task.getServiceId(), now, () -> decide.accept(each));
      if (JobFilter.isJob(task)) {
        jobs.add(decision);
      } else if (hosts.hasReplica(task.getServiceId())) {
        furtherReplicas.add(decision);
      } else {
        decision.run();
      }
    }
    furtherReplicas.forEach(Runnable::run);
  }

  private void decideGroups(List<Group> groups, boolean ofJobs, StoreView view, Instant now) {
    for (Group group : groups) {
      if (groups.size() > 1 && !group.isEmpty() && group.isOfJob() == ofJobs && !hosts.hasReplica(group.key().serviceId())) {
        failures.attempt(group.key().serviceId(), now, () -> placeFrom(group, 1, view, now));
      }
    }
    for (Group group : groups) {
      if (!group.isEmpty() && group.isOfJob() == ofJobs) {
        failures.attempt(group.key().serviceId(), now, () -> decideGroup(group, view, now));
      }
    }
  }

  /** The service became sticky or ceased to be, so other rules hold for its waiting tasks. */
  private void regroup(String serviceId, StoreView view, Instant now) {
    List<Task> tasks = view.find(Index.TASK_BY_SERVICE, serviceId).stream()
        .filter(task -> Standing.of(task) == Standing.WAITING && !inFlight.containsKey(task.getId())).toList();
    tasks.forEach(task -> forget(task.getId()));
    waiting.forgetGroups(serviceId);
    tasks.forEach(task -> observe(task, now));
  }

  private void decideSticky(PinnedTasks.Decided decided, StoreView view, Instant now) {
    Task task = decided.task();
    waiting.remove(task.getId());
    switch (sticky.next(decided, quotas.teamOf(task), view)) {
      case PinnedTasks.Next.AnyNode any -> waiting.add(task);
      case PinnedTasks.Next.Wait(Optional<TaskReason> error) -> error.ifPresent(reason -> setError(task, reason, now));
      case PinnedTasks.Next.On(Host host) -> {
        if (admit(task, now)) {
          place(task, Decision.assign(task, host, volumes, now), true, view);
        }
      }
    }
  }

  private void setError(Task task, TaskReason error, Instant now) {
    if (!task.getStatus().getErr().equals(error.text())) {
      propose(Unit.of(task.getId(), new Unit.Update<>(Table.TASK, Decision.explain(task, error, now))), task);
    }
  }

  private void decidePreassigned(Task task, Host host, StoreView view, Instant now) {
    Optional<TaskReason> refusal = preassigned.rejectionReason(task, host);
    if (refusal.isEmpty()) {
      preassigned.remove(task.getId());
      if (admit(task, now)) {
        place(task, Decision.confirm(task, host, volumes, now), true, view);
      }
      return;
    }
    String advice = StartFirst.advice(task, view);
    String text = refusal.get().text() + (advice.isEmpty() ? "" : "; " + advice);
    if (!task.getStatus().getErr().equals(text)) {
      preassigned.remove(task.getId());
      setError(task, new TaskReason(refusal.get().code(), text), now);
    }
  }

  private void placeFrom(Group group, int maxTasks, StoreView view, Instant now) {
    group.catchUp(now);
    int placed = 0;
    for (Optional<Group.Match> next = group.next(); next.isPresent(); next = group.next()) {
      Group.Match match = next.get();
      if (!admit(match.task(), now)) {
        continue;
      }
      place(match.task(), Decision.assign(match.task(), match.host(), volumes, now), false, view);
      waiting.decided(match.task());
      group.placed(match);
      if (++placed == maxTasks) {
        break;
      }
    }
    waiting.retireIfEmpty(group);
  }

  private void decideGroup(Group group, StoreView view, Instant now) {
    placeFrom(group, Integer.MAX_VALUE, view, now);
    if (!group.isEmpty()) {
      explain(group, view, now);
    }
  }

  private void place(Task before, Task after, boolean isPreassigned, StoreView view) {
    Node seen = hosts.find(after.getNodeId()).orElseThrow().node();
    hosts.charge(after.getNodeId(), Charge.of(after, isPreassigned));
    volumes.observe(after);
    Optional<Team> team = quotas.teamOf(before);
    quotas.count(after, team);
    Predicate<StoreView> sameTeam = head -> Teams.of(before, head).equals(team);
    propose(sticky.decisionOf(before.getId())
        .map(slot -> slot.guard(Decision.placement(after, seen, sameTeam), seen, view))
        .orElseGet(() -> Decision.placement(after, seen, sameTeam)), before);
  }

  /**
   * Writes into the tasks why they wait. Tasks of a removed service are dropped. Tasks of an older version of their service get
   * no reason, as they will be replaced (scheduling sheet, 1.7).
   */
  private void explain(Group group, StoreView view, Instant now) {
    Optional<Service> service = view.get(Table.SERVICE, group.key().serviceId());
    if (service.isEmpty()) {
      List.copyOf(group.waiting()).forEach(task -> waiting.remove(task.getId()));
      return;
    }
    if (group.key().specVersion() != 0 && service.get().getSpecVersion().getIndex() > group.key().specVersion()
        && !SlotVersions.differ(service.get())) {
      return;
    }
    String text = group.explain(task -> StartFirst.advice(task, view));
    TaskReason reason = new TaskReason(group.code(), text);
    for (Task task : group.toTell(text)) {
      waiting.remove(task.getId());
      setError(task, reason, now);
    }
  }

  private void propose(Unit unit, Task decidedOn) {
    sticky.remove(decidedOn.getId());
    inFlight.put(unit.key(), Table.TASK.version(decidedOn));
    units.add(unit);
  }
}
