package io.swarmd.scheduler;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.QuotaUse;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.task.Slot;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.ordered.Multimaps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks each team's quota usage under one policy, and the tasks that stay pending until there is room
 * (docs/reference/teams/quotas.md, 7.1). These tasks cost nothing until their team's usage changes. Not thread-safe.
 */
final class Quotas {

  /** Held tasks with equal requirements and the same error. */
  private record Kind(QuotaUse need, String error) {}

  private static final class Account {
    private final Team team;
    private QuotaUse used = QuotaUse.NONE;
    /** Task ids in arrival order. */
    private final Map<Kind, Set<String>> held = new LinkedHashMap<>();

    Account(Team team) {
      this.team = team;
    }
  }

  private record Counted(Account account, Slot slot, QuotaUse size) {}

  private record Held(Account account, Slot slot, Kind kind) {}

  private final Map<String, Account> accounts = new HashMap<>();
  private final Map<String, Counted> counted = new HashMap<>();
  private final Map<Slot, List<QuotaUse>> slots = new HashMap<>();
  private final Map<String, Held> held = new HashMap<>();
  private final Map<Slot, Set<String>> heldBySlot = new HashMap<>();
  private final Set<Account> changed = new LinkedHashSet<>();
  /** Held tasks whose slot has changed, so that they need more or less than they did. */
  private final Set<String> outdated = new LinkedHashSet<>();

  private final boolean hasPolicy;
  private StoreView view;

  /** Counts nothing yet. */
  Quotas(StoreView view) {
    this.view = view;
    this.hasPolicy = view.get(Table.RESOURCE, Policy.ID).isPresent();
  }

  /** Call this first with each new state. */
  void moveTo(StoreView newer) {
    view = newer;
  }

  /** Whether the policy or a service's owner has changed, which requires a full recount. */
  boolean isOutdatedBy(Change<?> change) {
    return Teams.changesPolicy(change) || hasPolicy && Teams.changesOwner(change, view);
  }

  /** Tasks that are to stop count only while their node is up. */
  void update(Change<?> change) {
    if (hasPolicy && change.object() instanceof Node node && !(change instanceof Change.Updated<?> updated
        && NodeFitness.down((Node) updated.old()) == NodeFitness.down(node))) {
      view.find(Index.TASK_BY_NODE, node.getId()).stream().filter(task -> Standing.of(task) == Standing.PLACED)
          .forEach(this::countPlaced);
    }
  }

  Optional<Team> teamOf(Task task) {
    return hasPolicy ? Teams.of(task, view) : Optional.empty();
  }

  /** Counts a stored task that has a node, as long as it uses resources. */
  void countPlaced(Task task) {
    if (hasPolicy && Teams.counts(task, view)) {
      count(task);
    } else {
      remove(task.getId());
    }
  }

  private Account account(Team team) {
    return accounts.computeIfAbsent(team.getName(), name -> new Account(team));
  }

  /** Counts a task that has a node or is being given one. */
  void count(Task task) {
    count(task, teamOf(task));
  }

  /** For a caller that has looked up the task's team already. */
  void count(Task task, Optional<Team> team) {
    if (team.filter(QuotaUse::isLimited).isPresent() && !counted.containsKey(task.getId())) {
      remove(task.getId());
      Counted entry = new Counted(account(team.get()), Slot.of(task), QuotaUse.of(task.getSpec()));
      counted.put(task.getId(), entry);
      change(entry, true);
    }
  }

  /** The task neither counts nor is held any more. */
  void remove(String taskId) {
    if (!hasPolicy) {
      return;
    }
    Counted entry = counted.remove(taskId);
    if (entry != null) {
      change(entry, false);
    }
    Held waiting = held.remove(taskId);
    if (waiting != null) {
      Multimaps.remove(waiting.account.held, waiting.kind, taskId);
      Multimaps.remove(heldBySlot, waiting.slot, taskId);
      outdated.remove(taskId);
    }
  }

  private void change(Counted entry, boolean added) {
    List<QuotaUse> slot = slots.computeIfAbsent(entry.slot, empty -> new ArrayList<>(1));
    QuotaUse before = QuotaUse.ofSlot(slot);
    if (added) {
      slot.add(entry.size);
    } else {
      slot.remove(entry.size);
    }
    Account account = entry.account;
    account.used = account.used.minus(before).plus(QuotaUse.ofSlot(slot));
    if (slot.isEmpty()) {
      slots.remove(entry.slot);
    }
    if (!account.held.isEmpty()) {
      changed.add(account);
      outdated.addAll(heldBySlot.getOrDefault(entry.slot, Set.of()));
    }
  }

  private QuotaUse need(Task task) {
    return QuotaUse.of(task.getSpec()).addedTo(slots.getOrDefault(Slot.of(task), List.of()));
  }

  /** Why the team has no room for the task; empty if it has. */
  Optional<String> rejectionReason(Task task) {
    return teamOf(task).filter(QuotaUse::isLimited).flatMap(team -> account(team).used.rejection(team, need(task)));
  }

  /** Keeps a task that has this error until {@link #release} returns it. */
  void hold(Task task, String error) {
    Held entry = new Held(account(teamOf(task).orElseThrow()), Slot.of(task), new Kind(need(task), error));
    held.put(task.getId(), entry);
    entry.account.held.computeIfAbsent(entry.kind, kind -> new LinkedHashSet<>()).add(task.getId());
    heldBySlot.computeIfAbsent(entry.slot, slot -> new LinkedHashSet<>()).add(task.getId());
  }

  /**
   * Ids of tasks to reschedule: as many as fit the quota, or else those whose error is outdated. Call until it returns none, as a
   * task that finds no node leaves its quota unused.
   */
  List<String> release() {
    if (changed.isEmpty() && outdated.isEmpty()) {
      return List.of();
    }
    Set<String> released = new LinkedHashSet<>(outdated);
    for (Account account : List.copyOf(changed)) {
      if (!addFitting(account, released)) {
        changed.remove(account);
        account.held.forEach((kind, ids) -> {
          if (!account.used.rejection(account.team, kind.need).equals(Optional.of(kind.error))) {
            released.addAll(ids);
          }
        });
      }
    }
    released.forEach(this::remove);
    return List.copyOf(released);
  }

  private static boolean addFitting(Account account, Set<String> released) {
    QuotaUse planned = account.used;
    boolean any = false;
    for (Map.Entry<Kind, Set<String>> queue : account.held.entrySet()) {
      for (String taskId : queue.getValue()) {
        if (planned.rejection(account.team, queue.getKey().need).isPresent()) {
          break;
        }
        planned = planned.plus(queue.getKey().need);
        released.add(taskId);
        any = true;
      }
    }
    return any;
  }
}
