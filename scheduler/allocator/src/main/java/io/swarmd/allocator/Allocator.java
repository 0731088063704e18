package io.swarmd.allocator;

import com.google.protobuf.Message;
import io.swarmd.allocator.book.Subject;
import io.swarmd.allocator.book.Subject.Kind;
import io.swarmd.allocator.rule.NetworkRule;
import io.swarmd.api.Cluster;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.ControlLoop;
import io.swarmd.store.Interest;
import io.swarmd.store.Outcome;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.access.Teams;
import io.swarmd.store.control.ObjectFailures;
import io.swarmd.store.route.RouteTable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Allocates subnets to networks, and addresses and ports to services and nodes, and moves tasks from NEW to PENDING (scheduling
 * sheet, section 3). After the start, it first reads from the stored objects what is already allocated, and only then allocates
 * anything.
 *
 * <p>An object with a pending proposal is not changed until the outcome is known, and is then read again. Resources of a failed
 * proposal are released. Objects that could not get a resource are decided again when it becomes free.
 */
public final class Allocator implements ControlLoop {

  private final AllocatorSettings settings;
  private final InFlight inFlight = new InFlight();
  /** For decisions only. To skip what an object already has could hand out an address twice. */
  private final ObjectFailures failures = new ObjectFailures();
  private Allocation allocation;

  public Allocator() {
    this(AllocatorSettings.DEFAULTS);
  }

  public Allocator(AllocatorSettings settings) {
    this.settings = settings;
    this.allocation = new Allocation(Optional.empty(), settings);
  }

  @Override
  public String name() {
    return "allocator";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.CLUSTER, Table.NETWORK, Table.NODE, Table.SERVICE, Table.TASK, Table.RESOURCE, Table.SECRET);
  }

  @Override
  public List<Unit> start(StoreView snapshot, Instant now) {
    inFlight.clear();
    allocation = new Allocation(snapshot.all(Table.CLUSTER).stream().findFirst(), settings);
    // The ingress network comes first and gets the first subnet. The latest network comes last, because the next subnet is chosen
    // after its subnet.
    snapshot.all(Table.NETWORK).stream().sorted(
        Comparator.<Network, Boolean>comparing(network -> !NetworkRule.ingress(network))
            .thenComparing(network -> WireTime.instant(network.getMeta().getCreatedAt()))).forEach(allocation::observe);
    snapshot.all(Table.SERVICE).forEach(allocation::observe);
    snapshot.all(Table.TASK).forEach(allocation::observe);
    // Nodes come last: addresses that they only hold for some time must not be taken from objects that use them.
    snapshot.all(Table.NODE).forEach(node -> allocation.observe(node, now));
    allocation.continueSequences(snapshot, now);
    return decide(snapshot, now);
  }

  @Override
  public List<Unit> onCommit(ChangeSet committed, Instant now) {
    boolean changesRoutes = false;
    List<Message> overtaken = new ArrayList<>();
    for (Change<?> change : committed.changes()) {
      if (isNewCluster(change)) {
        return start(committed.after(), now);
      }
      apply(change, now);
      changesRoutes = changesRoutes || RouteTable.isChangedBy(change, committed.after());
      if (overtakes(change)) {
        overtaken.add(change.object());
      }
    }
    if (changesRoutes) {
      allocation.routesChanged();
    }
    overtaken.forEach(object -> observe(object, now));
    // Observed again, because one object may now have what another had taken for its proposal.
    overtaken.forEach(object -> observe(object, now));
    retryPostponed(committed.after(), now);
    return decide(committed.after(), now);
  }

  @Override
  public List<Unit> onTimer(StoreView snapshot, Instant now) {
    retryPostponed(snapshot, now);
    return decide(snapshot, now);
  }

  @Override
  public List<Unit> onOutcome(Unit unit, Outcome outcome, StoreView snapshot, Instant now) {
    inFlight.remove(unit.key()).ifPresent(proposal -> settle(proposal, outcome, snapshot, now));
    return decide(snapshot, now);
  }

  @Override
  public Optional<Instant> nextWake() {
    return ControlLoop.earlier(inFlight.retryAt(), allocation.nextExpiry());
  }

  /** The state of the allocation, for tests. */
  Allocation allocation() {
    return allocation;
  }

  /** The subnet pools are fixed when the cluster is created. */
  private static boolean isNewCluster(Change<?> change) {
    return change instanceof Change.Created<?> && change.object() instanceof Cluster;
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    if (change instanceof Change.Updated<?>(var _, Task task, Task old)) {
      return !keepsAllocation(old, task);
    }
    return change.table() == Table.SECRET ? RouteTable.isChangedBy(change, after)
        : change.table() != Table.RESOURCE || Teams.changesPolicy(change);
  }

  /** Most changes of a task are steps of its start or stop. A proxy is decided again at each. */
  private static boolean keepsAllocation(Task old, Task task) {
    return TaskStates.observed(old) != TaskState.NEW_VALUE && TaskStates.terminal(old) == TaskStates.terminal(task)
        && old.getNodeId().equals(task.getNodeId()) && old.getNetworksList().equals(task.getNetworksList())
        && !RouteProxy.is(task);
  }

  private void apply(Change<?> change, Instant now) {
    if (Teams.changesPolicy(change)) {
      allocation.policyChanged();
    }
    subject(change.object()).filter(subject -> !inFlight.contains(subject)).ifPresent(subject -> {
      if (change instanceof Change.Deleted<?>) {
        allocation.forget(subject, now);
      } else {
        observe(change.object(), now);
      }
    });
  }

  /**
   * Whether a change concerns an object with a pending proposal. Either the proposal itself was written, or a former leader's
   * change, which makes the proposal fail. The object's resources are recorded at once, because outcomes arrive one by one and
   * other objects are decided in between.
   */
  private boolean overtakes(Change<?> change) {
    return !(change instanceof Change.Deleted<?>) && !(change.object() instanceof Network)
        && subject(change.object()).filter(inFlight::contains).isPresent();
  }

  private static Optional<Subject> subject(Message object) {
    return switch (object) {
      case Network network -> Optional.of(new Subject(Kind.NETWORK, network.getId()));
      case Service service -> Optional.of(new Subject(Kind.SERVICE, service.getId()));
      case Task task -> Optional.of(new Subject(Kind.TASK, task.getId()));
      case Node node -> Optional.of(new Subject(Kind.NODE, node.getId()));
      default -> Optional.empty();
    };
  }

  private void observe(Message object, Instant now) {
    switch (object) {
      case Network network -> allocation.observe(network);
      case Service service -> allocation.observe(service);
      case Task task -> allocation.observe(task);
      case Node node -> allocation.observe(node, now);
      default -> throw new IllegalArgumentException("not allocated for: " + object.getClass());
    }
  }

  private void settle(InFlight.Proposal proposal, Outcome outcome, StoreView view, Instant now) {
    Subject subject = proposal.subject();
    Optional<? extends Message> stored = view.get(subject.kind().table(), subject.id());
    boolean unchanged = stored.filter(object -> version(subject.kind(), object) == proposal.version()).isPresent();
    if (!(outcome instanceof Outcome.Committed)) {
      allocation.proposalFailed(subject);
    }
    stored.ifPresentOrElse(object -> observe(object, now), () -> allocation.forget(subject, now));
    if (unchanged && !(outcome instanceof Outcome.Committed)) {
      // After a permanent failure, the object is ignored until it changes.
      allocation.ignore(subject);
      if (!(outcome instanceof Outcome.Refused)) {
        inFlight.postpone(subject, now);
      }
    }
  }

  private void retryPostponed(StoreView view, Instant now) {
    allocation.releaseExpired(view, now, inFlight::contains);
    for (Subject subject : inFlight.takePostponed()) {
      view.get(subject.kind().table(), subject.id())
          .ifPresentOrElse(object -> allocation.retry(subject), () -> allocation.forget(subject, now));
    }
  }

  private List<Unit> decide(StoreView view, Instant now) {
    return allocation.decide(view, now, inFlight::contains, failures).stream().map(this::propose).toList();
  }

  private Unit propose(Allocation.Change change) {
    inFlight.add(change.subject(), version(change.subject().kind(), change.object()));
    return Unit.of(change.subject().key(), update(change.subject().kind().table(), change.object()));
  }

  @SuppressWarnings("unchecked")
  private static <T extends Message> Unit.Update<T> update(Table<T> table, Message object) {
    return new Unit.Update<>(table, (T) object);
  }

  @SuppressWarnings("unchecked")
  private static <T extends Message> long version(Kind kind, Message object) {
    return ((Table<T>) kind.table()).version((T) object);
  }

  /** Pending proposals, and objects whose proposal failed for no visible reason. */
  private static final class InFlight {

    /**
     * @param subject the object of the proposal
     * @param version the version of the stored object that the proposal was based on
     */
    record Proposal(Subject subject, long version) {}

    /** How long an object waits after a failed proposal for the change that caused the failure. */
    private static final Duration RETRY = Duration.ofMillis(100);

    private final Map<String, Proposal> byKey = new HashMap<>();
    private final Set<Subject> postponed = new LinkedHashSet<>();
    private Optional<Instant> retryAt = Optional.empty();

    void add(Subject subject, long version) {
      byKey.put(subject.key(), new Proposal(subject, version));
    }

    boolean contains(Subject subject) {
      return !byKey.isEmpty() && byKey.containsKey(subject.key());
    }

    Optional<Proposal> remove(String key) {
      return Optional.ofNullable(byKey.remove(key));
    }

    /**
     * Postpones an object whose proposal failed although the store has not changed. The change that caused the failure has not
     * arrived here yet.
     */
    void postpone(Subject subject, Instant now) {
      postponed.add(subject);
      retryAt = Optional.of(now.plus(RETRY));
    }

    /** Returns the postponed objects, to be decided again. */
    List<Subject> takePostponed() {
      List<Subject> subjects = List.copyOf(postponed);
      postponed.clear();
      retryAt = Optional.empty();
      return subjects;
    }

    Optional<Instant> retryAt() {
      return retryAt;
    }

    void clear() {
      byKey.clear();
      takePostponed();
    }
  }
}
