package io.swarmd.scheduler.placement;

import io.swarmd.api.Task;
import io.swarmd.api.v1.Team;
import io.swarmd.scheduler.host.Hosts;
import io.swarmd.scheduler.volume.Volumes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The tasks that wait for a node, in groups of equal tasks. More tasks of a service often follow, so one empty group that has
 * checked all hosts is kept for each service, until its version is replaced or removed.
 */
public final class WaitingTasks {

  /** Checked hosts of all empty groups together. The oldest group is removed first. */
  private static final int MAX_IDLE_HOSTS = 200_000;

  /** The least recently used is removed first. */
  private static final int MAX_ORDERS = 64;

  private final Hosts hosts;
  private final Volumes volumes;
  private final Function<Task, Optional<Team>> teams;
  private final Predicate<GroupKey> isCurrent;
  private final LinkedHashMap<HostsByLoad.Key, HostsByLoad> orders = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<String, Group> byTask = new HashMap<>();
  private final Map<GroupKey, Group> busy = new LinkedHashMap<>();
  /** By service id. */
  private final LinkedHashMap<String, Group> idle = new LinkedHashMap<>();
  /** Groups to check although no host has changed. */
  private final Set<Group> changed = new LinkedHashSet<>();
  private long position = -1;

  /**
   * @param teams finds a task's team; the answer must stay the same for each service
   * @param isCurrent whether the service exists and has the group's version
   */
  public WaitingTasks(Hosts hosts, Volumes volumes, Function<Task, Optional<Team>> teams, Predicate<GroupKey> isCurrent) {
    this.teams = teams;
    this.isCurrent = isCurrent;
    this.hosts = hosts;
    this.volumes = volumes;
  }

  /** Replaces an earlier version of the task. */
  public void add(Task task) {
    remove(task.getId());
    GroupKey key = GroupKey.of(task);
    Group group = busy.get(key);
    if (group == null) {
      group = idle.remove(key.serviceId());
      if (group == null || !group.key().equals(key)) {
        group = new Group(key, hosts, PlacementRequest.of(task, volumes, teams.apply(task)), this::hostsByLoad);
      }
      busy.put(key, group);
    }
    group.add(task);
    byTask.put(task.getId(), group);
    changed.add(group);
  }

  private HostsByLoad hostsByLoad(HostsByLoad.Key key) {
    HostsByLoad order = orders.computeIfAbsent(key, asked -> new HostsByLoad(hosts, asked));
    if (orders.size() > MAX_ORDERS) {
      orders.pollFirstEntry();
    }
    return order;
  }

  public void remove(String taskId) {
    Group group = byTask.remove(taskId);
    if (group != null) {
      group.remove(taskId);
      retireIfEmpty(group);
    }
  }

  /** Call this when labels of the service ask for other nodes, and its tasks are removed. */
  public void forgetGroups(String serviceId) {
    idle.remove(serviceId);
  }

  /** Call this when the service was changed or removed: the reasons that its tasks have may be outdated. */
  public void stir(String serviceId) {
    idle.computeIfPresent(serviceId, (_, group) -> isCurrent.test(group.key()) ? group : null);
    for (Group group : busy.values()) {
      if (group.key().serviceId().equals(serviceId)) {
        group.explainAgain();
        changed.add(group);
      }
    }
  }

  /**
   * The groups with new tasks, or all when a host or a volume has changed. Call {@link #retireIfEmpty} for each afterwards.
   */
  public List<Group> toDecide() {
    long now = hosts.position() + volumes.position();
    if (changed.isEmpty() && position == now) {
      return List.of();
    }
    List<Group> groups = new ArrayList<>(position == now ? changed : busy.values());
    changed.clear();
    position = now;
    return groups;
  }

  /** Call this when the task has a node. */
  public void decided(Task task) {
    byTask.remove(task.getId());
  }

  public void retireIfEmpty(Group group) {
    if (group.isEmpty() && busy.remove(group.key(), group)) {
      changed.remove(group);
      if (!group.hasCheckedHosts() || !isCurrent.test(group.key())) {
        return;
      }
      idle.putLast(group.key().serviceId(), group);
      int most = Math.max(1, MAX_IDLE_HOSTS / Math.max(1, hosts.all().size()));
      while (idle.size() > most) {
        idle.remove(idle.firstEntry().getKey());
      }
    }
  }
}
