package io.swarmd.backups.volume;

import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.controlapi.data.RevisionRestorer;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.data.Homes;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Schedules and runs the backups, restores and tests of data (docs/reference/volume-backups.md). No service is changed to stop
 * its tasks: they are asked to stop, and the scheduler holds their replacements while the stored step requires it.
 */
public final class BackupLoop extends Reconciler<BackupLoop.Key> {

  public static final String NAME = "volume-backups";

  /** Retention of a result that nothing else keeps. */
  private static final Duration HOUR = Duration.ofHours(1);

  /** @param secrets generates the restore key */
  public record Parts(BackupNodes nodes, Repositories repositories, RevisionRestorer revisions, SecureRandom secrets) {}

  /** What the loop reconciles. */
  public sealed interface Key {}

  /** The data of a stack, or else one volume. */
  private record Owner(String stack, String volume) implements Key {}

  private record OperationId(String id) implements Key {}

  private final Parts parts;
  private final ReplacedVolumes replaced;
  private final OperationQueue queue = new OperationQueue();
  private final Map<String, OperationRunner> runners = new HashMap<>();
  private final Map<String, Owner> owners = new HashMap<>();
  private final Map<Owner, Set<String>> data = new HashMap<>();

  public BackupLoop(Parts parts) {
    this.parts = parts;
    this.replaced = new ReplacedVolumes(parts.nodes(), name -> newCall(owners.get(name), OperationRunner.NODE_CALL));
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.RESOURCE, Table.SECRET, Table.NODE)
        .lookingUp(Table.TASK, Table.EXTENSION, Table.NETWORK, Table.CONFIG, Table.VOLUME, Table.CLUSTER);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return operationOf(change).isPresent() || !AffectedData.of(change, after).isEmpty();
  }

  private static Optional<BackupOperation> operationOf(Change<?> change) {
    return change.object() instanceof Resource resource ? BackupOperations.of(resource) : Optional.empty();
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    runners.values().forEach(OperationRunner::close);
    runners.clear();
    queue.clear();
    view.all(Table.SERVICE)
        .forEach(service -> BackupLabels.of(service.getSpec()).keySet().forEach(name -> enqueueOwner(name, view)));
    AffectedData.all(view).forEach(name -> enqueueOwner(name, view));
    view.find(Index.RESOURCE_BY_KIND, Index.kindKey(BackupOperations.KIND)).stream()
        .flatMap(resource -> BackupOperations.of(resource).stream()).forEach(operation -> {
          queue.update(operation);
          enqueue(new OperationId(operation.getId()));
        });
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    List<String> names = AffectedData.of(change, after);
    names.forEach(name -> enqueueOwner(name, after));
    if (!names.isEmpty() && !(change.object() instanceof Service) && !change.id().startsWith(VolumeBackup.KIND)) {
      queue.all().forEach(operation -> enqueue(new OperationId(operation.getId())));
    }
    operationOf(change).ifPresent(operation -> {
      queue.update(operation);
      enqueue(new OperationId(operation.getId()));
      if (operation.hasEnded() && !(change instanceof Change.Deleted<?>)) {
        BackupOperations.names(operation).forEach(name -> enqueueOwner(name, after));
        queue.all().stream().filter(other -> other.getStep() == Step.WAIT)
            .forEach(other -> enqueue(new OperationId(other.getId())));
      }
    });
  }

  private void enqueueOwner(String name, StoreView view) {
    String stack = StackData.of(name, view).stack();
    Owner owner = new Owner(stack, stack.isEmpty() ? name : "");
    if (!owner.equals(owners.get(name))) {
      forget(name);
      owners.put(name, owner);
      data.computeIfAbsent(owner, _ -> new TreeSet<>()).add(name);
    }
    enqueue(owner);
  }

  private void forget(String name) {
    Optional.ofNullable(owners.remove(name)).ifPresent(owner -> data.computeIfPresent(owner, (_, names) -> {
      names.remove(name);
      return names.isEmpty() ? null : names;
    }));
  }

  @Override
  protected void reconcile(Key key, StoreView view, Instant now) {
    BackupRecords records = new BackupRecords(view, now);
    List<Unit.Write> others = switch (key) {
      case Owner owner -> schedule(owner, records);
      case OperationId id -> run(id, records);
    };
    List<Unit.Write> writes = Stream.concat(others.stream(), records.writes().stream()).toList();
    if (!writes.isEmpty()) {
      write(key, new Unit(key.toString(), writes));
    }
  }

  /** Returns the deletions of the states that are of no more use. */
  private List<Unit.Write> schedule(Owner owner, BackupRecords records) {
    StoreView view = records.view();
    Instant now = records.now();
    List<Unit.Write> deletions = new ArrayList<>();
    List<VolumeBackupState.Builder> states = new ArrayList<>();
    for (String name : List.copyOf(data.getOrDefault(owner, Set.of()))) {
      // One record that cannot be read must not stop the backups of the stack's other data.
      if (view.get(Table.RESOURCE, VolumeBackup.id(name)).filter(InternalRecord::isUnreadable).isPresent()) {
        continue;
      }
      VolumeBackupState.Builder state = records.state(name);
      boolean isBusy = state.hasRun() || !VolumeRuns.of(name, view).isEmpty();
      if (!isBusy) {
        replaced.removeDue(state, view, now).ifPresent(next -> enqueueAt(owner, next));
      }
      Reviews.dropRemovedTargets(state, view);
      BackupSchedule.plan(state, view, now).ifPresent(next -> enqueueAt(owner, next));
      Optional<Instant> expiry = isBusy ? Optional.empty() : expiry(state, view);
      if (expiry.filter(time -> !now.isBefore(time)).isPresent()) {
        records.discardState(name);
        deletions.addAll(Records.deleting(view, Table.RESOURCE, VolumeBackup.id(name)));
        if (view.get(Table.RESOURCE, VolumeBackup.id(name)).isEmpty()) {
          forget(name);
        }
      } else {
        expiry.ifPresent(time -> enqueueAt(owner, time));
        states.add(state);
      }
    }
    BackupSchedule.startDue(owner.stack(), states, records);
    return deletions;
  }

  private static Optional<Instant> expiry(VolumeBackupState.Builder state, StoreView view) {
    if (state.hasPlan() || state.getReplacedCount() > 0
        || (state.hasSaved() && Homes.named(state.getVolume(), view).isPresent())) {
      return Optional.empty();
    }
    return Stream.of(state.getLastBackup(), state.getLastRestore(), state.getLastTest())
        .map(run -> WireTime.instant(run.getEnded()).plus(HOUR)).max(Comparator.naturalOrder());
  }

  private List<Unit.Write> run(OperationId key, BackupRecords records) {
    StoreView view = records.view();
    Optional<BackupOperation> stored = VolumeRuns.operation(key.id(), view);
    if (stored.filter(operation -> !operation.hasEnded()).isEmpty()) {
      queue.remove(key.id());
      Optional.ofNullable(runners.remove(key.id())).ifPresent(OperationRunner::close);
      return stored.map(ended -> removeWhenRead(key, ended, records)).orElse(List.of());
    }
    boolean needsKey = stored.get().getKind() == Kind.BACKUP && !stored.get().getStack().isEmpty();
    if (needsKey && view.get(Table.SECRET, SwarmBackupRecord.KEY_ID).isEmpty()) {
      enqueueAt(key, records.now().plus(OperationRunner.POLL_INTERVAL));
      return List.of(new Unit.Create<>(Table.SECRET, SwarmBackupRecord.newKey(parts.secrets())));
    }
    queue.update(stored.get());
    Operation operation = records.edit(stored.get());
    List<Unit.Write> stops =
        runners.computeIfAbsent(key.id(), _ -> new OperationRunner(parts, new RunnerLoop(key))).advance(operation);
    if (!operation.data().hasEnded()) {
      queue.update(operation.data().build());
    }
    return stops;
  }

  /** A client may still ask for its result. */
  private List<Unit.Write> removeWhenRead(OperationId key, BackupOperation ended, BackupRecords records) {
    Instant expiry = WireTime.instant(ended.getEnded()).plus(HOUR);
    if (!ended.getIsScheduled() && records.now().isBefore(expiry)) {
      enqueueAt(key, expiry);
      return List.of();
    }
    return Records.deleting(records.view(), Table.RESOURCE, BackupOperations.resourceId(key.id()));
  }

  private final class RunnerLoop implements OperationRunner.Loop {

    private final OperationId key;

    RunnerLoop(OperationId key) {
      this.key = key;
    }

    @Override
    public <T> AsyncCall<T> newCall(CallPolicy policy) {
      return BackupLoop.this.newCall(key, policy);
    }

    @Override
    public void wakeAt(Instant time) {
      enqueueAt(key, time);
    }

    @Override
    public Optional<String> obstacle(Operation operation) {
      if (operation.parts().stream().filter(part -> !part.getName().isEmpty())
          .filter(part -> !replaced.pause(operation.state(part).build())).count() > 0) {
        return Optional.of("the files of an earlier restore are being deleted");
      }
      return queue.obstacle(operation.data().build(), operation.view());
    }
  }
}
