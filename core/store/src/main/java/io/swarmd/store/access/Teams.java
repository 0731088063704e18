package io.swarmd.store.access;

import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.MemberRules;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.QuotaUse;
import io.swarmd.model.access.TeamNodes;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.task.Slot;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the team that owns a task, the nodes that it may run on, and the quota usage of teams (docs/reference/teams/quotas.md,
 * section 7). Pure.
 */
public final class Teams {

  /** Only a cache for parsing: results depend on the state alone. */
  private static final StoredPolicy STORED = new StoredPolicy();

  private Teams() {}

  public static Optional<Policy> policy(StoreView view) {
    return STORED.in(view);
  }

  public static boolean changesPolicy(Change<?> change) {
    return change.object() instanceof Resource && change.id().equals(Policy.ID);
  }

  /** Whether the change gives a service to another team, or to none. */
  public static boolean changesOwner(Change<?> change, StoreView after) {
    return change instanceof Change.Updated<?> updated && updated.old() instanceof Service old
        && !of(old, after).equals(of((Service) change.object(), after));
  }

  public static Optional<Team> of(Service service, StoreView view) {
    return policy(view).flatMap(policy -> policy.ownerOf(service.getSpec().getAnnotations()));
  }

  /** A task belongs to its service's team. If the service is removed, the task's own labels decide. */
  public static Optional<Team> of(Task task, StoreView view) {
    return task.getServiceId().isEmpty() ? Optional.empty() : policy(view).flatMap(policy -> policy.ownerOf(
        view.get(Table.SERVICE, task.getServiceId()).map(service -> service.getSpec().getAnnotations())
            .orElse(task.getServiceAnnotations())));
  }

  /**
   * Why the task's team may not run commands in it. An admin may have given the task more than the team may have, such as a mount
   * of the machine. Empty for a task of no team.
   */
  public static Optional<String> execRejection(Task task, StoreView view) {
    return of(task, view).flatMap(team -> rejectionIgnoringQuota(team,
        ServiceSpec.newBuilder().setTask(task.getSpec()).setAnnotations(task.getServiceAnnotations()).build(), view));
  }

  /** Whether a member could have written the spec of the service, whatever the quota. */
  public static boolean isAllowedForMember(Service service, StoreView view) {
    return of(service, view).filter(team -> rejectionIgnoringQuota(team, service.getSpec(), view).isEmpty()).isPresent();
  }

  private static Optional<String> rejectionIgnoringQuota(Team team, ServiceSpec spec, StoreView view) {
    return MemberRules.rejection(policy(view).orElseThrow(), team.toBuilder().clearQuota().build(), spec,
        new StoredObjects(view));
  }

  /** The constraints that the service's team adds to its own. */
  public static List<Constraint> constraints(Service service, StoreView view) {
    return of(service, view).map(TeamNodes::constraints).orElse(List.of());
  }

  /** Each team's quota usage, by name in policy order. Reads all tasks, unless there is no policy. */
  public static Map<String, QuotaUse> usageByTeam(StoreView view) {
    Map<String, QuotaUse> uses = new LinkedHashMap<>();
    policy(view).ifPresent(policy -> {
      policy.message().getTeamsList().forEach(team -> uses.put(team.getName(), QuotaUse.NONE));
      Map<String, Optional<Team>> owners = new HashMap<>();
      Map<String, List<Task>> byTeam = new HashMap<>();
      view.all(Table.TASK).stream().filter(task -> counts(task, view)).forEach(task ->
          owners.computeIfAbsent(task.getServiceId(), id -> of(task, view))
              .ifPresent(team -> byTeam.computeIfAbsent(team.getName(), name -> new ArrayList<>()).add(task)));
      byTeam.forEach((team, tasks) -> uses.put(team, sum(tasks)));
    });
    return uses;
  }

  /** The quota usage of some of the team's services. Reads only their tasks. */
  public static QuotaUse use(Team team, Predicate<Service> services, StoreView view) {
    return sum(view.all(Table.SERVICE).stream().filter(services)
        .filter(service -> of(service, view).filter(owner -> owner.getName().equals(team.getName())).isPresent())
        .flatMap(service -> view.find(Index.TASK_BY_SERVICE, service.getId()).stream()).filter(task -> counts(task, view))
        .toList());
  }

  public static boolean counts(Task task, StoreView view) {
    return QuotaUse.counts(task, false)
        && QuotaUse.counts(task, view.get(Table.NODE, task.getNodeId()).map(NodeFitness::down).orElse(true));
  }

  private static QuotaUse sum(List<Task> tasks) {
    Map<Slot, List<QuotaUse>> slots = new HashMap<>();
    tasks.forEach(task -> slots.computeIfAbsent(Slot.of(task), slot -> new ArrayList<>()).add(QuotaUse.of(task.getSpec())));
    return slots.values().stream().map(QuotaUse::ofSlot).reduce(QuotaUse.NONE, QuotaUse::plus);
  }
}
