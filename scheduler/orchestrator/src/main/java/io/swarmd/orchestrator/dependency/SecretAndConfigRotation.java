package io.swarmd.orchestrator.dependency;

import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Config;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.service.Stack;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.SpecChange;
import io.swarmd.orchestrator.work.Writes;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.access.VisibleObjects;
import io.swarmd.store.control.Reconciler;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Rotates secrets and configs whose data has changed (docs/reference/orchestration/nodes-order-and-schedules.md, section 19). A
 * change leaves the old version as an object. This loop replaces it in services and volumes, and deletes it once nothing uses it.
 */
public final class SecretAndConfigRotation extends Reconciler<SecretAndConfigRotation.Key> {

  /** A stack deploy changes objects one by one. Services get all changes together after this quiet time. */
  static final Duration QUIET_PERIOD = Duration.ofSeconds(1);
  /** A task that ended may get a replacement that needs the same object. */
  static final Duration REPLACEMENT_GRACE = Duration.ofSeconds(10);
  /** Services wait no longer than this, even if changes keep coming. */
  static final Duration MAX_DELAY = Duration.ofSeconds(10);

  /** The work to do for an old version. */
  sealed interface Key {

    /** Replaces it in the objects that no client updates. */
    record Replace(String id) implements Key {}

    /** Deletes it if nothing uses it. */
    record Delete(String id) implements Key {}
  }

  private Instant lastChange = Instant.MIN;

  @Override
  public String name() {
    return "changed-data";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SECRET, Table.CONFIG, Table.SERVICE, Table.TASK, Table.VOLUME, Table.RESOURCE)
        .lookingUp(Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return switch (change.object()) {
      case Service _ -> !(change instanceof Change.Created<?>);
      case Task task -> change instanceof Change.Deleted<?> || TaskStates.terminal(task);
      case Resource resource -> resource.getKind().equals(ServiceHistory.EXTENSION.getAnnotations().getName())
          || resource.getKind().equals(StackRecord.KIND);
      default -> true;
    };
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    Kind.ALL.forEach(kind -> restart(kind, view, now));
  }

  private <T extends Message> void restart(Kind<T> kind, StoreView view, Instant now) {
    view.all(kind.table).stream().filter(kind.table::isFormer).forEach(former -> track(kind, former, now));
  }

  private <T extends Message> void track(Kind<T> kind, T former, Instant now) {
    String id = kind.table.id(former);
    if (kind.isStillToReplace.test(former)) {
      lastChange = now;
      enqueueAt(new Key.Replace(id), now.plus(QUIET_PERIOD));
    } else {
      enqueue(new Key.Delete(id));
    }
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    boolean gone = change instanceof Change.Deleted<?>;
    switch (change.object()) {
      case Secret secret when secret.getFormer() && !gone -> track(Kind.SECRET, secret, now);
      case Config config when config.getFormer() && !gone -> track(Kind.CONFIG, config, now);
      case Service service -> before(change, service).map(Index.SERVICE_BY_DEPENDENCY.keys()).ifPresent(this::enqueueDeletions);
      case Resource history -> before(change, history).map(Index.HISTORY_BY_DEPENDENCY.keys()).ifPresent(this::enqueueDeletions);
      case Volume volume -> before(change, volume).map(Index.VOLUME_BY_SECRET.keys()).ifPresent(this::enqueueDeletions);
      case Task task when gone || TaskStates.terminal(task) -> {
        Instant later = now.plus(REPLACEMENT_GRACE);
        Index.TASK_BY_SECRET.keys().apply(task).forEach(id -> enqueueAt(new Key.Delete(id), later));
        Index.TASK_BY_CONFIG.keys().apply(task).forEach(id -> enqueueAt(new Key.Delete(id), later));
      }
      default -> { }
    }
  }

  /** The object before the change; empty when it is new. */
  @SuppressWarnings("unchecked")
  private static <T extends Message> Optional<T> before(Change<?> change, T object) {
    return switch (change) {
      case Change.Created<?> created -> Optional.empty();
      case Change.Updated<?> updated -> Optional.of((T) updated.old());
      case Change.Deleted<?> deleted -> Optional.of(object);
    };
  }

  private void enqueueDeletions(List<String> ids) {
    ids.forEach(id -> enqueue(new Key.Delete(id)));
  }

  @Override
  protected void reconcile(Key key, StoreView view, Instant now) {
    Kind.ALL.forEach(kind -> reconcile(key, kind, view, now));
  }

  private <T extends Message> void reconcile(Key key, Kind<T> kind, StoreView view, Instant now) {
    switch (key) {
      case Key.Replace(String id) -> kind.former(id, view).filter(kind.isStillToReplace).ifPresent(former -> {
        Instant latest = WireTime.instant(kind.table.meta(former).getUpdatedAt()).plus(MAX_DELAY);
        Instant quiet = lastChange.plus(QUIET_PERIOD);
        if (now.isBefore(quiet) && now.isBefore(latest)) {
          enqueueAt(key, quiet.isBefore(latest) ? quiet : latest);
        } else {
          replace(key, kind, former, view, now);
        }
      });
      case Key.Delete(String id) -> kind.former(id, view)
          .filter(former -> !kind.isStillToReplace.test(former) && !isNeeded(id, kind, view) && !isOfVersion(id, former, view))
          .ifPresent(former -> write(key, Unit.of(id, new Unit.Delete<>(kind.table, id, kind.table.version(former)))));
    }
  }

  private <T extends Message> void replace(Key key, Kind<T> kind, T former, StoreView view, Instant now) {
    String id = kind.table.id(former);
    List<List<Unit.Write>> changes = Stream.concat(
        view.find(kind.services, id).stream().flatMap(service -> Users.updated(service, view).stream()
            .map(changed -> Stream.concat(Stream.<Unit.Write>of(new Unit.Update<>(Table.SERVICE, changed)),
                Writes.history(service, changed, view, now).stream()).toList())),
        view.find(Index.VOLUME_BY_SECRET, id).stream().flatMap(volume -> Users.updated(volume, view).stream())
            .map(volume -> List.<Unit.Write>of(new Unit.Update<>(Table.VOLUME, volume)))).toList();
    if (changes.isEmpty()) {
      write(key, Unit.of(id, new Unit.Update<>(kind.table, kind.replaced.apply(former))));
      return;
    }
    for (int number = 0; number < changes.size(); number++) {
      write(key, new Unit(id + " in its user " + number, changes.get(number)));
    }
    enqueue(key);
  }

  /** Previous specs need it for a rollback, and tasks until they terminate: a node may request their dependencies again. */
  private static boolean isNeeded(String id, Kind<?> kind, StoreView view) {
    return !view.find(Index.SERVICE_BY_DEPENDENCY, id).isEmpty() || !view.find(Index.VOLUME_BY_SECRET, id).isEmpty()
        || view.find(kind.tasks, id).stream().anyMatch(task -> !TaskStates.terminal(task));
  }

  private static boolean isOfVersion(String id, Message former, StoreView view) {
    Collection<Resource> histories = view.find(Index.HISTORY_BY_DEPENDENCY, id);
    if (former instanceof Secret secret && !ServiceHistory.isRestoredByRollback(secret)) {
      return histories.stream().flatMap(history -> StackRecord.of(history).stream())
          .anyMatch(stack -> StackRecord.filesInProgress(stack).contains(id));
    }
    return !histories.isEmpty();
  }

  /** What differs between secrets and configs. */
  private record Kind<T extends Message>(Table<T> table, Index<Service> services, Index<Task> tasks,
      Function<T, Annotations> annotations, Predicate<T> isStillToReplace, UnaryOperator<T> replaced) {

    static final Kind<Secret> SECRET = new Kind<>(Table.SECRET, Index.SERVICE_BY_SECRET, Index.TASK_BY_SECRET,
        secret -> secret.getSpec().getAnnotations(), Secret::getStillToReplace,
        secret -> secret.toBuilder().setStillToReplace(false).build());
    static final Kind<Config> CONFIG = new Kind<>(Table.CONFIG, Index.SERVICE_BY_CONFIG, Index.TASK_BY_CONFIG,
        config -> config.getSpec().getAnnotations(), Config::getStillToReplace,
        config -> config.toBuilder().setStillToReplace(false).build());
    static final List<Kind<?>> ALL = List.of(SECRET, CONFIG);

    Optional<T> former(String id, StoreView view) {
      return view.get(table, id).filter(table::isFormer);
    }

    /**
     * The id that replaces this one.
     *
     * @param stack the consumer's stack; its objects are skipped, as a client is about to update it
     * @param mayUse whether the consumer may use the object
     */
    String currentId(String id, Optional<String> stack, Predicate<Message> mayUse, StoreView view) {
      return former(id, view).filter(isStillToReplace)
          .flatMap(former -> view.byName(table, table.objectName(former)).stream().findFirst())
          .filter(present -> !stack.equals(Optional.of(Stack.of(annotations.apply(present)))))
          .filter(mayUse).map(table::id).orElse(id);
    }
  }

  /** Replaces all former objects at once, so that the tasks of a service are replaced once. Pure. */
  private static final class Users {

    private Users() {}

    /** Returns the service with the current versions; empty if nothing changes. */
    static Optional<Service> updated(Service service, StoreView view) {
      if (!service.getSpec().getTask().hasContainer()) {
        return Optional.empty();
      }
      Optional<String> stack = Optional.of(Stack.of(service.getSpec().getAnnotations())).filter(name -> !name.isEmpty());
      Predicate<Message> mayUse = usableBy(service.getSpec().getAnnotations(), view);
      ServiceSpec.Builder spec = service.getSpec().toBuilder();
      ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
      container.getSecretsBuilderList()
          .forEach(secret -> secret.setSecretId(Kind.SECRET.currentId(secret.getSecretId(), stack, mayUse, view)));
      container.getConfigsBuilderList()
          .forEach(config -> config.setConfigId(Kind.CONFIG.currentId(config.getConfigId(), stack, mayUse, view)));
      String credentials = container.getPrivileges().getCredentialSpec().getConfig();
      if (!credentials.isEmpty()) {
        container.getPrivilegesBuilder().getCredentialSpecBuilder()
            .setConfig(Kind.CONFIG.currentId(credentials, stack, mayUse, view));
      }
      return Optional.of(spec.build()).filter(changed -> !changed.equals(service.getSpec()))
          .map(changed -> SpecChange.byManagers(service, changed));
    }

    /** A team's object gets new data only from objects that the team owns or may use (docs/reference/teams/calls.md, 2.3). */
    private static Predicate<Message> usableBy(Annotations user, StoreView view) {
      Optional<Policy> policy = view.get(Table.RESOURCE, Policy.ID).map(Policy::of);
      Optional<Team> team = policy.flatMap(rules -> rules.ownerOf(user));
      return team.isEmpty() ? any -> true
          : new VisibleObjects(view, new Rights(policy, false, false, false, List.of(team.get())))::sees;
    }

    /** No client updates the secrets of volumes. */
    static Optional<Volume> updated(Volume volume, StoreView view) {
      Predicate<Message> mayUse = usableBy(volume.getSpec().getAnnotations(), view);
      Volume.Builder changed = volume.toBuilder();
      changed.getSpecBuilder().getSecretsBuilderList()
          .forEach(secret -> secret.setSecret(Kind.SECRET.currentId(secret.getSecret(), Optional.empty(), mayUse, view)));
      return Optional.of(changed.build()).filter(after -> !after.equals(volume));
    }
  }
}
