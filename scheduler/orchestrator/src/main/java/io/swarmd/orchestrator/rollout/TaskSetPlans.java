package io.swarmd.orchestrator.rollout;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Rollout;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.global.GlobalPlan;
import io.swarmd.orchestrator.replicated.ReplicatedPlan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies the usual service plans to each group of slots that has its own version (docs/reference/orchestration/rollouts.md,
 * 23.2). Pure.
 */
public final class TaskSetPlans {

  /** Plans these tasks as if they were all of the service's tasks. */
  @FunctionalInterface
  public interface Planner {
    ReplicatedPlan of(long replicas, Collection<Task> tasks);
  }

  private TaskSetPlans() {}

  /** The plan for each set of a replicated service, by its number. No two sets share a slot. */
  public static Map<Long, ReplicatedPlan> replicated(Service service, Collection<Task> tasks, Planner planner) {
    long replicas = service.getSpec().getReplicated().getReplicas();
    if (!service.hasRollout()) {
      return Map.of(0L, planner.of(replicas, tasks));
    }
    Rollout rollout = service.getRollout();
    Map<Long, List<Task>> sets = tasks.stream().filter(task -> !TaskStates.leaving(task))
        .collect(Collectors.groupingBy(Task::getTaskSet, TreeMap::new, Collectors.toList()));
    Set<Long> taken = sets.values().stream().flatMap(List::stream).map(Task::getSlot)
        .collect(Collectors.toCollection(HashSet::new));
    Map<Long, ReplicatedPlan> plans = new LinkedHashMap<>();
    Stream.concat(Stream.of(rollout.getServingSet(), rollout.getNextSet(), rollout.getKept().getSet()), sets.keySet().stream())
        .distinct().forEach(set -> {
          List<Task> own = sets.getOrDefault(set, List.of());
          ReplicatedPlan plan = TaskRole.ofSet(rollout, set) == TaskRole.DROPPED ? planner.of(0, own)
              : keepingCanaries(service, own, planner);
          plans.put(set, inFreeSlots(plan, own, taken));
        });
    return plans;
  }

  private static ReplicatedPlan keepingCanaries(Service service, List<Task> tasks, Planner planner) {
    long replicas = service.getSpec().getReplicated().getReplicas();
    Rollout rollout = service.getRollout();
    ReplicatedPlan defaultPlan = planner.of(replicas, tasks);
    // Sticky slot numbers identify data, so they alone decide which slots stay.
    if (rollout.getTrial().getCanarySlotsCount() == 0 || defaultPlan.remove().isEmpty() || !defaultPlan.create().isEmpty()
        || Sticky.isOn(service.getSpec())) {
      return defaultPlan;
    }
    Map<Boolean, List<Task>> canary =
        tasks.stream().collect(Collectors.partitioningBy(task -> TaskRole.isCanary(rollout, Slot.of(task))));
    long share = RolloutPolicy.of(service.getSpec()).flatMap(RolloutPolicy::canaries).map(it -> it.of(replicas)).orElse(0);
    long stay = Math.min(Math.max(share, replicas - slots(canary.get(false), planner)), slots(canary.get(true), planner));
    ReplicatedPlan canaries = planner.of(stay, canary.get(true));
    ReplicatedPlan others = planner.of(replicas - stay, canary.get(false));
    return new ReplicatedPlan(List.of(), merge(canaries.keep(), others.keep()), merge(canaries.remove(), others.remove()));
  }

  /** How many slots of these tasks count as replicas. */
  private static int slots(List<Task> tasks, Planner planner) {
    return planner.of(tasks.size(), tasks).keep().size();
  }

  /** @param taken the slots of all sets; the slots that this set fills are added */
  private static ReplicatedPlan inFreeSlots(ReplicatedPlan plan, List<Task> own, Set<Long> taken) {
    Set<Long> ownSlots = own.stream().map(Task::getSlot).collect(Collectors.toSet());
    List<Long> create = new ArrayList<>();
    for (long number : plan.create()) {
      if (taken.add(number) || ownSlots.contains(number)) {
        create.add(number);
      }
    }
    for (long number = 1; create.size() < plan.create().size(); number++) {
      if (taken.add(number)) {
        create.add(number);
      }
    }
    return new ReplicatedPlan(create, plan.keep(), plan.remove());
  }

  /** The plan for a global service. Each node has to meet the constraints of its own version. */
  public static GlobalPlan global(Service service, Collection<Node> nodes, Collection<Task> tasks,
      UnaryOperator<List<Task>> updatable) {
    if (!SlotVersions.differ(service)) {
      return GlobalPlan.of(nodes, tasks, ServiceConstraints.of(service.getSpec().getTask()), updatable);
    }
    Predicate<String> canary = node -> TaskRole.isCanary(service.getRollout(), Slot.onNode(service.getId(), node));
    GlobalPlan canaries = global(service, canary, nodes, tasks, updatable);
    GlobalPlan others = global(SlotVersions.previous(service, 0), canary.negate(), nodes, tasks, updatable);
    return new GlobalPlan(merge(canaries.create(), others.create()), merge(canaries.update(), others.update()),
        merge(canaries.shutDown(), others.shutDown()));
  }

  private static GlobalPlan global(Service version, Predicate<String> nodeIds, Collection<Node> nodes, Collection<Task> tasks,
      UnaryOperator<List<Task>> updatable) {
    return GlobalPlan.of(nodes.stream().filter(node -> nodeIds.test(node.getId())).toList(),
        tasks.stream().filter(task -> nodeIds.test(task.getNodeId())).toList(),
        ServiceConstraints.of(version.getSpec().getTask()), updatable);
  }

  private static <T> List<T> merge(List<T> one, List<T> other) {
    return Stream.concat(one.stream(), other.stream()).toList();
  }

  private static <K, V> Map<K, V> merge(Map<K, V> one, Map<K, V> other) {
    Map<K, V> all = new LinkedHashMap<>(one);
    all.putAll(other);
    return all;
  }
}
