package io.swarmd.controlapi.call;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.swarmd.api.Cluster;
import io.swarmd.api.Config;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.MemberRules;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.model.data.Home;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.update.SpecChange;
import io.swarmd.store.Index;
import io.swarmd.store.StoreException;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredObjects;
import io.swarmd.store.access.TeamBytes;
import io.swarmd.store.access.TeamHoldings;
import io.swarmd.store.access.VisibleObjects;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The transaction of a caller who is no admin (docs/reference/teams/calls.md, 2.3). It hides what the caller may not see, and
 * checks each object before and after a write, so no call has to. A rejection rolls back everything.
 */
final class CheckedTransaction implements Transaction {

  /** No quota counts them, and they outlive services. */
  private static final int MAX_HOMES = 1000;

  private final Transaction head;
  private final User user;
  private final Rights rights;
  private final VisibleObjects visible;
  private final TeamBytes sizes;
  /** Ids of services. A history may be written only together with its service. */
  private final Set<String> writtenServices = new HashSet<>();
  private final Set<String> writtenHistories = new HashSet<>();

  private CheckedTransaction(Transaction head, User user, Rights rights, TeamBytes sizes) {
    this.head = head;
    this.user = user;
    this.rights = rights;
    this.sizes = sizes;
    this.visible = new VisibleObjects(head, rights);
  }

  static <R> R run(Function<Transaction, R> closure, Transaction head, User user, Rights rights, TeamBytes sizes) {
    CheckedTransaction checked = new CheckedTransaction(head, user, rights, sizes);
    R result = closure.apply(checked);
    if (!checked.writtenServices.containsAll(checked.writtenHistories)) {
      throw Refusal.denied(user, "change the history of a service");
    }
    return result;
  }

  @Override
  public Transaction unfiltered() {
    return head;
  }

  @Override
  public <T extends Message> T create(Table<T> table, T object) {
    if (object instanceof Resource resource && isOwnHome(resource)) {
      checkNewHome(resource);
    } else if (!isHistory(object) && !object.equals(ServiceHistory.EXTENSION) && !object.equals(Home.EXTENSION)) {
      Team team = owner("create", table, object);
      checkName(team, table, object);
      checkFields(team, table.defaultInstance(), object);
    }
    return written(table, head.create(table, object));
  }

  @Override
  public <T extends Message> T update(Table<T> table, T object) {
    T old = stored(table, table.id(object));
    switch (object) {
      case Node node -> checkNode((Node) old, node);
      case Cluster cluster -> checkCluster((Cluster) old, cluster);
      case Task task when rights.operator() && isOnlyOrphaned((Task) old, task) -> { }
      case Task _ -> owner("change", table, old);
      case Resource resource -> checkResource((Resource) old, resource);
      default -> {
        owner("change", table, old);
        Team team = visible.teamOf(object).orElseThrow(() ->
            Refusal.denied(user, "move " + table + " " + table.objectName(old) + " out of the stacks of " + teams()));
        if (!isOnlyMarked(old, object)) {
          checkFields(team, old, object);
        }
      }
    }
    @SuppressWarnings("unchecked")
    T allowed = object instanceof Service service ? (T) withoutForbiddenRollback(service) : object;
    return written(table, head.update(table, allowed));
  }

  @Override
  public <T extends Message> void delete(Table<T> table, String id) {
    T old = stored(table, id);
    if (old instanceof Node node) {
      checkRemoval(node);
    } else if (!isHistory(old) && !(old instanceof Resource resource && isOwnHome(resource))) {
      owner("remove", table, old);
      checkUnused(table, old);
    }
    if (old instanceof Task task && TaskStates.onAgent(task)) {
      // It counts for the quota until its container has stopped. Then managers delete it.
      head.update(Table.TASK, TaskStates.desire(task, TaskState.REMOVE));
      return;
    }
    head.delete(table, id);
    written(table, old);
  }

  private <T extends Message> T stored(Table<T> table, String id) {
    return head.get(table, id).filter(object -> readable(object).isPresent())
        .orElseThrow(() -> new StoreException(StoreException.Reason.NOT_FOUND));
  }

  /** Records a write, and returns the object as the caller may see it. */
  private <T extends Message> T written(Table<T> table, T object) {
    if (object instanceof Service) {
      writtenServices.add(table.id(object));
    } else if (isHistory(object)) {
      writtenHistories.add(table.id(object));
    }
    return visible.shown(object).orElse(table.defaultInstance());
  }

  private static boolean isHistory(Message object) {
    return object instanceof Resource resource && VisibleObjects.isHistory(resource);
  }

  private <T extends Message> Team owner(String verb, Table<T> table, T object) {
    boolean ofStacks = !(object instanceof Resource) && !(object instanceof Task && verb.equals("create"));
    return visible.teamOf(object).filter(team -> ofStacks).orElseThrow(() ->
        Refusal.denied(user, verb + " " + table + " " + table.objectName(object) + ": "
            + (ofStacks && !rights.teams().isEmpty() ? "it does not belong to a stack of " + teams() : "that is for admins")));
  }

  private String teams() {
    return rights.teams().stream().map(team -> "team " + team.getName() + " (" + String.join(", ", team.getStacksList()) + ")")
        .collect(Collectors.joining(" or "));
  }

  /** A label gives a team a name without its prefix, but not one that others have, wait for, or are allowed to use. */
  private <T extends Message> void checkName(Team team, Table<T> table, T object) {
    String name = table.objectName(object);
    Policy policy = rights.policy().orElseThrow();
    if (policy.ownerOfName(name).isPresent() && head.byName(table, name).stream().allMatch(visible::sees)) {
      return;
    }
    boolean ofOthers = !head.byName(table, name).stream().allMatch(visible::owns)
        || !isNewData(object) && policy.message().getTeamsList().stream().anyMatch(any -> visible.allows(any, object))
        || object instanceof Service
            && !head.find(Index.SERVICE_BY_START_ORDER, Index.nameKey(name)).stream().allMatch(visible::owns);
    if (ofOthers) {
      throw Refusal.of(Status.PERMISSION_DENIED, "team " + team.getName() + " may not use the name " + name + " for a " + table
          + ": choose another that begins with " + team.getStacks(0) + "_");
    }
  }

  /** Whether the object takes the place of one of the caller's. */
  private boolean isNewData(Message object) {
    String key = Index.nameKey(visible.annotations(object).getName());
    return object instanceof Secret && head.find(Index.FORMER_SECRET, key).stream().anyMatch(visible::owns)
        || object instanceof Config && head.find(Index.FORMER_CONFIG, key).stream().anyMatch(visible::owns);
  }

  private void checkFields(Team team, Message old, Message object) {
    Message spec = (Message) object.getField(object.getDescriptorForType().findFieldByName("spec"));
    rejectionReason(team, spec).or(() -> TeamHoldings.rejection(rights.policy().orElseThrow(), team, old, object, head, sizes))
        .ifPresent(why -> {
      throw Refusal.of(Status.PERMISSION_DENIED, why);
    });
  }

  /**
   * Managers run the previous spec without authorization: after a failed update, and alongside canaries or a second set. So a
   * spec forbidden to the team is dropped where they could roll back to it, and a change that needs it is rejected.
   */
  private Service withoutForbiddenRollback(Service service) {
    Optional<String> why = SpecChange.mayRevertAutomatically(service)
        ? rejectionReason(visible.teamOf(service).orElseThrow(), SpecChange.rollbackSpec(service)) : Optional.empty();
    if (why.isPresent() && SlotVersions.differ(service)) {
      throw Refusal.of(Status.PERMISSION_DENIED, why.get() + "; the previous version does, and would keep running alongside "
          + "this one: update once without canaries or blue-green");
    }
    return why.isEmpty() ? service : service.toBuilder().clearPreviousSpec().clearPreviousSpecVersion().build();
  }

  private Optional<String> rejectionReason(Team team, Message spec) {
    return MemberRules.rejection(rights.policy().orElseThrow(), team, spec, new StoredObjects(head));
  }

  /** Whether the spec stays, and the object is only marked as replaced or to be deleted. */
  private static boolean isOnlyMarked(Message old, Message changed) {
    return switch (changed) {
      case Secret secret -> secret.getSpec().equals(((Secret) old).getSpec());
      case Config config -> config.getSpec().equals(((Config) old).getSpec());
      case Volume volume -> volume.getSpec().equals(((Volume) old).getSpec());
      default -> false;
    };
  }

  /** The calls refuse to remove what visible objects use. This does it for hidden ones, without their names. */
  private <T extends Message> void checkUnused(Table<T> table, T object) {
    String id = table.id(object);
    Stream<? extends Message> users = switch (object) {
      case Secret _ ->
          Stream.concat(head.find(Index.SERVICE_BY_SECRET, id).stream(), head.find(Index.VOLUME_BY_SECRET, id).stream());
      case Config _ -> head.find(Index.SERVICE_BY_CONFIG, id).stream();
      case Network _ -> Stream.concat(head.find(Index.SERVICE_BY_NETWORK, id).stream(),
          head.find(Index.TASK_BY_NETWORK, id).stream().filter(task -> TaskStates.wanted(task) && !TaskStates.terminal(task)));
      default -> Stream.empty();
    };
    if (!users.allMatch(visible::sees)) {
      throw Refusal.failedPrecondition(table + " " + table.objectName(object) + " is in use outside the stacks of " + teams());
    }
  }

  private boolean isOwnHome(Resource resource) {
    return Home.of(resource).isPresent() && visible.owns(resource);
  }

  private void checkNewHome(Resource home) {
    Optional<Team> team = visible.teamOf(home);
    if (head.find(Index.RESOURCE_BY_KIND, Index.kindKey(Home.KIND)).stream()
        .filter(other -> visible.teamOf(other).equals(team) && Home.of(other).filter(Home::isExemption).isEmpty())
        .count() >= MAX_HOMES) {
      throw Refusal.of(Status.PERMISSION_DENIED, "team " + team.orElseThrow().getName() + " may not have more than " + MAX_HOMES
          + " volumes with a home: remove some");
    }
  }

  /** Members pin and unpin their own slots and volumes. Operators choose where a volume moves. */
  private void checkResource(Resource old, Resource changed) {
    Resource asked = Table.RESOURCE.withMeta(changed, old.getMeta());
    Optional<Node> node = Home.of(asked).flatMap(home -> head.get(Table.NODE, home.nodeId()));
    List<Resource> allowed = new ArrayList<>();
    Home.of(old).ifPresent(volume -> {
      List<Home> homes = new ArrayList<>();
      if (visible.owns(old)) {
        homes.add(volume);
        Home.of(asked).ifPresent(labeled -> homes.add(volume.withProjectPath(labeled.projectPath())));
        for (Home settled : List.of(volume.withContested(false).withUnused(false), volume.forgotten(old).withUnused(false))) {
          homes.add(settled);
          node.ifPresent(given -> homes.add(settled.on(given)));
        }
      }
      Home.of(asked).filter(home -> rights.operator() && head.get(Table.NODE, home.movesTo()).isPresent())
          .ifPresent(home -> homes.add(volume.movingTo(home.movesTo())));
      homes.forEach(home -> allowed.add(home.resource(Optional.of(old))));
    });
    if (!allowed.contains(asked) && !isHistory(old)) {
      throw Refusal.denied(user, "change resource " + old.getAnnotations().getName() + ": that is for admins");
    }
  }

  private void checkNode(Node old, Node changed) {
    String name = ObjectNames.of(old);
    if (!rights.operator()) {
      throw Refusal.denied(user, "change node " + name + ": that is for operators");
    }
    if (changed.getSpec().getDesiredRole() != old.getSpec().getDesiredRole()) {
      throw Refusal.denied(user, "change the role of node " + name + ": that is for admins");
    }
    if (!withoutOperatorsFields(Evacuations.end(changed)).equals(withoutOperatorsFields(Evacuations.end(old)))) {
      throw Refusal.denied(user, "change more than the availability and labels of node " + name);
    }
  }

  private static Node withoutOperatorsFields(Node node) {
    Node.Builder rest = node.toBuilder().clearMeta();
    rest.getSpecBuilder().clearAvailability().getAnnotationsBuilder().clearLabels();
    return rest.build();
  }

  private void checkRemoval(Node node) {
    if (!rights.operator() || node.getRole() == NodeRole.MANAGER || node.getSpec().getDesiredRole() == NodeRole.MANAGER) {
      throw Refusal.denied(user, "remove node " + ObjectNames.of(node)
          + ": operators can remove workers, but only admins can remove managers");
    }
  }

  /** The removal of a node bars its certificate. */
  private void checkCluster(Cluster old, Cluster changed) {
    if (!rights.operator() || !old.toBuilder().clearBlacklistedCertificates().build()
        .equals(changed.toBuilder().clearBlacklistedCertificates().build())) {
      throw Refusal.denied(user, "change the cluster: that is for admins");
    }
  }

  /** What the removal of a node does to its tasks. */
  private static boolean isOnlyOrphaned(Task old, Task changed) {
    return old.toBuilder().clearStatus().clearAnnotations().build()
        .equals(changed.toBuilder().clearStatus().clearAnnotations().build());
  }

  /** Objects that the caller may write are not redacted, so that no blank fields are written back. */
  private <T extends Message> Optional<T> readable(T object) {
    boolean whole = visible.owns(object)
        || rights.operator() && (object instanceof Node || object instanceof Cluster || object instanceof Task
            || object instanceof Resource resource && Home.of(resource).isPresent())
        || isHistory(object) && writtenServices.contains(((Resource) object).getId());
    return whole ? Optional.of(object) : visible.shown(object);
  }

  private <T extends Message> Collection<T> allReadable(Collection<T> objects) {
    return objects.stream().map(this::readable).flatMap(Optional::stream).toList();
  }

  @Override
  public long version() {
    return head.version();
  }

  @Override
  public <T extends Message> Optional<T> get(Table<T> table, String id) {
    return head.get(table, id).flatMap(this::readable);
  }

  @Override
  public <T extends Message> Collection<T> all(Table<T> table) {
    return allReadable(head.all(table));
  }

  @Override
  public <T extends Message> Collection<T> find(Index<T> index, String key) {
    return allReadable(head.find(index, key));
  }

  @Override
  public <T extends Message> Collection<T> byName(Table<T> table, String name) {
    return allReadable(head.byName(table, name));
  }

  @Override
  public <T extends Message> Collection<T> byNamePrefix(Table<T> table, String prefix) {
    return allReadable(head.byNamePrefix(table, prefix));
  }

  @Override
  public <T extends Message> Collection<T> byIdPrefix(Table<T> table, String prefix) {
    return allReadable(head.byIdPrefix(table, prefix));
  }
}
