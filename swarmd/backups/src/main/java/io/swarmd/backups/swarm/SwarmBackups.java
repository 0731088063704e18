package io.swarmd.backups.swarm;

import static io.swarmd.model.backup.SwarmBackupRecord.id;

import com.google.protobuf.Timestamp;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackupPlace;
import io.swarmd.api.v1.BackupPolicy;
import io.swarmd.api.v1.KeptBackups;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.SwarmBackupState;
import io.swarmd.backups.target.Targets;
import io.swarmd.model.access.Policy;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.Outcome;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import io.swarmd.store.stack.StoredStacks;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules swarm backups on each manager, and from one manager to each admin target. Every destination has its own schedule, so
 * an outage of one delays no other. A backup whose result was lost with a leader is repeated.
 */
public final class SwarmBackups extends Reconciler<String> {

  private static final Logger log = LoggerFactory.getLogger(SwarmBackups.class);
  private static final String KEY = SwarmBackupRecord.ID;
  /** A swarm that was just created has nothing to lose. */
  private static final Duration INITIAL_DELAY = Duration.ofMinutes(10);
  /** Raft's members change without a change in the store. */
  private static final Duration CHECK_INTERVAL = Duration.ofHours(1);
  private static final CallPolicy BACKUP = CallPolicy.withTimeout(BackupKeepers.TIMEOUT);
  private static final int MAX_ERROR_LENGTH = 400;

  /** @param requests the request count when the run started */
  private record Run(long requests, Instant began, AsyncCall<KeptBackups> call) {}

  private final ManagerGroup managers;
  private final BackupKeepers keepers;
  private final SecureRandom secrets;
  /** By destination, until the result is stored. */
  private final Map<String, Run> runs = new HashMap<>();
  private Instant first = Instant.MAX;

  public SwarmBackups(ManagerGroup managers, BackupKeepers keepers, SecureRandom secrets) {
    this.managers = managers;
    this.keepers = keepers;
    this.secrets = secrets;
  }

  @Override
  public String name() {
    return "swarm-backups";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.RESOURCE, Table.SECRET, Table.NODE).lookingUp(Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return change.id().equals(KEY) || change.id().equals(Policy.ID) || TargetSecrets.is(change.object())
        || isOfManager(change) || change.id().equals(BackupPolicies.ID)
        || (change.id().startsWith(StackRecord.id("")) && after.get(Table.RESOURCE, BackupPolicies.ID).isPresent());
  }

  private static boolean isOfManager(Change<?> change) {
    return change.wasOrIs(Node.class, node -> !Index.NODE_BY_ROLE.keys().apply(node).isEmpty());
  }

  /** When the backup policy was last changed, or a stack that it covers was deployed. */
  private static Optional<Instant> lastChange(StoreView view) {
    Optional<Resource> stored = view.get(Table.RESOURCE, BackupPolicies.ID);
    if (stored.isEmpty()) {
      return Optional.empty();
    }
    BackupPolicy policy = BackupPolicies.read(stored);
    Stream<Timestamp> deploys = StoredStacks.all(view)
        .filter(stack -> BackupPolicies.planOf(policy, stack.getStack()).isPresent())
        .flatMap(stack -> stack.getRevisionsList().stream())
        .filter(revision -> revision.getState() == StackRevision.State.SUCCEEDED).map(StackRevision::getEndedAt);
    return Stream.concat(deploys, Stream.of(stored.get().getMeta().getUpdatedAt())).map(WireTime::instant)
        .max(Comparator.naturalOrder());
  }

  /** A time in the future is from a wrong clock, and would cause one backup after another. */
  private static boolean isOutdated(BackupPlace place, Optional<Instant> change, Instant now) {
    return place.getNodeId().isEmpty()
        && change.filter(time -> time.isAfter(WireTime.instant(place.getTriedAt())) && !time.isAfter(now)).isPresent();
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    first = now.plus(INITIAL_DELAY);
    enqueue(KEY);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (isWokenBy(change, after)) {
      enqueue(KEY);
    }
  }

  @Override
  protected void reconcile(String key, StoreView view, Instant now) {
    if (keepers == BackupKeepers.NONE) {
      return;
    }
    Optional<Resource> stored = view.get(Table.RESOURCE, SwarmBackupRecord.ID);
    SwarmBackupState before = SwarmBackupRecord.read(stored);
    Optional<Instant> lastChange = lastChange(view);
    if (before.getPlacesCount() == 0 && before.getRequests() == 0 && lastChange.isEmpty() && now.isBefore(first)) {
      enqueueAt(KEY, first);
      return;
    }
    if (view.get(Table.SECRET, SwarmBackupRecord.KEY_ID).isEmpty()) {
      write(KEY, Unit.of(KEY, new Unit.Create<>(Table.SECRET, SwarmBackupRecord.newKey(secrets))));
      return;
    }
    Map<String, Run> ended = new HashMap<>(runs);
    ended.values().removeIf(run -> run.call.isRunning());
    SwarmBackupState after = before.toBuilder().clearPlaces().addAllPlaces(places(before, view, now).stream()
        .map(place -> ended.containsKey(id(place)) ? withResult(place, ended.get(id(place))) : place).toList()).build();
    if (!after.equals(before)) {
      write(KEY, new Unit(KEY, Records.putting(view, Table.RESOURCE, SwarmBackupRecord.with(after, stored))));
      return;
    }
    runs.keySet().removeAll(ended.keySet());
    enqueueAt(KEY, now.plus(CHECK_INTERVAL));
    after.getPlacesList().stream().filter(place -> !runs.containsKey(id(place))).forEach(place -> {
      Instant next = SwarmBackupRecord.nextAttempt(place, after.getRequests(), now);
      if (next.isAfter(now) && !isOutdated(place, lastChange, now)) {
        enqueueAt(KEY, next);
      } else {
        begin(place, after.getRequests(), now);
      }
    });
  }

  @Override
  protected void settled(String key, Outcome outcome, Instant now) {
    if (outcome instanceof Outcome.Committed) {
      enqueue(KEY);
    }
  }

  /** The current destinations with their known state. */
  private List<BackupPlace> places(SwarmBackupState known, StoreView view, Instant now) {
    Stream<BackupPlace> ofManagers = managers.members().stream().map(Member::nodeId).distinct()
        .map(id -> BackupPlace.newBuilder().setNodeId(id).setName(NodeName.of(view.get(Table.NODE, id), id)).build())
        .sorted(Comparator.comparing(BackupPlace::getName).thenComparing(BackupPlace::getNodeId));
    Stream<BackupPlace> ofTargets = Targets.forSwarm(view).stream()
        .map(target -> BackupPlace.newBuilder().setName(target.getName()).build());
    return Stream.concat(ofManagers, ofTargets).map(place -> known.getPlacesList().stream()
        .filter(old -> id(old).equals(id(place))).findFirst().map(old -> old.toBuilder().setName(place.getName()))
        .orElseGet(() -> place.toBuilder().setDueAt(WireTime.timestamp(now))).build()).toList();
  }

  private static BackupPlace withResult(BackupPlace place, Run run) {
    BackupPlace.Builder tried = place.toBuilder().setRequests(run.requests).setTriedAt(WireTime.timestamp(run.began));
    return run.call.result().orElseThrow().fold(
        kept -> tried.clearError().clearBackups().addAllBackups(kept.getBackupsList())
            .setDueAt(WireTime.timestamp(run.began.plus(SwarmBackupRecord.PERIOD))),
        failure -> tried.setError(reason(failure))).build();
  }

  private static String reason(Throwable cause) {
    String text = VisibleText.value(Objects.requireNonNullElse(cause.getMessage(), cause.toString()))
        .replaceFirst("^target \\S+: ", ""); // the destination is shown separately
    return text.substring(0, Math.min(text.length(), MAX_ERROR_LENGTH));
  }

  private void begin(BackupPlace place, long requests, Instant now) {
    AsyncCall<KeptBackups> call = newCall(KEY, BACKUP);
    runs.put(id(place), new Run(requests, now, call));
    call.start(now, () -> backUp(place), (result, _) -> {
      String error = result.fold(_ -> "", SwarmBackups::reason);
      if (!error.isEmpty() && place.getError().isEmpty()) {
        log.warn("the backup of the swarm to {} failed: {}", SwarmBackupRecord.describe(place), error);
      }
    });
  }

  private CompletableFuture<KeptBackups> backUp(BackupPlace place) {
    // The leader sends to targets: it is known to run, and to have the latest state.
    return managers.members().stream()
        .filter(member -> place.getNodeId().isEmpty() ? member.raftId() == managers.ownRaftId()
            : member.nodeId().equals(place.getNodeId()))
        .findFirst().map(member -> keepers.keep(member, place.getNodeId().isEmpty() ? place.getName() : ""))
        .orElseGet(() -> CompletableFuture.failedFuture(new IllegalStateException("it is no longer a manager")));
  }
}
