package io.swarmd.orchestrator.rollout;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Rollout;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.restart.Completion;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.rollout.RolloutText;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.orchestrator.work.GlobalNodes;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.rules.TaskVerdict;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The slots that should run a rollout's new version, and how many of them do. Pure.
 *
 * @param trial with the canaries that it should have
 * @param all how many slots get traffic
 * @param wanted how many slots are on trial
 * @param up how many of these run the new version, or have run it to its end
 * @param onTrial the running tasks of these slots
 * @param others the running tasks that have the promoted version and get traffic
 */
record RolloutSlots(Rollout.Trial trial, long all, long wanted, long up, List<Task> onTrial, List<Task> others) {

  static RolloutSlots of(Service stored, RolloutPolicy policy, StoreView view) {
    Service present = EffectiveService.of(stored);
    List<Task> tasks = view.find(Index.TASK_BY_SERVICE, stored.getId()).stream()
        .filter(task -> !TaskStates.leaving(task) && !task.hasJobIteration()).toList();
    boolean global = ServiceMode.of(present) == ServiceMode.GLOBAL;
    List<Node> nodes = global ? GlobalNodes.of(present, view) : List.of();
    long all = global ? nodes.size() : present.getSpec().getReplicated().getReplicas();
    Rollout.Trial.Builder trial = stored.getRollout().getTrial().toBuilder();
    long wanted = all;
    if (!policy.blueGreen() && all > 0) {
      trial.setSlots(trial.getSlots() == 0 ? all : trial.getSlots());
      wanted = policy.canaries().orElseThrow().of(Math.min(all, trial.getSlots()));
      if (global) {
        wanted = chooseNodes(trial, present, nodes, tasks, wanted);
      } else {
        chooseSlots(trial, tasks.stream().filter(task -> task.getTaskSet() == stored.getRollout().getServingSet()), all, wanted);
      }
    }
    Service chosen = present.toBuilder().setRollout(present.getRollout().toBuilder().setTrial(trial)).build();
    TaskDrift drift = new TaskDrift(chosen, id -> view.get(Table.NODE, id));
    Predicate<Task> tried = task -> SlotVersions.isNewest(chosen, Slot.of(task), task.getTaskSet());
    Predicate<Task> runs = task -> TaskVerdict.asReported(task).serves() && !Slots.lostItsNode(task, view);
    List<Task> up = tasks.stream().filter(tried.and(runs.or(Completion::isFinal)).and(task -> !drift.dirty(task)))
        .toList();
    return new RolloutSlots(trial.build(), all, wanted, Math.min(wanted, up.stream().map(Slot::of).distinct().count()),
        up.stream().filter(runs).toList(),
        tasks.stream().filter(tried.negate().and(runs).and(task -> TaskRole.of(chosen, task).getsTraffic())).toList());
  }

  /**
   * A paused node gets no new task, so it stays a canary only if it no longer runs the promoted version. Nodes that have rejected
   * every task of the service come last, and the trial does not wait for them.
   *
   * @return how many canaries must run; at least one, so that no version passes untested
   */
  private static long chooseNodes(Rollout.Trial.Builder trial, Service service, List<Node> nodes, List<Task> tasks, long count) {
    Map<String, Node> byId = nodes.stream().collect(Collectors.toMap(Node::getId, node -> node));
    Map<String, List<Task>> onNode = tasks.stream().collect(Collectors.groupingBy(Task::getNodeId));
    TaskDrift fromPromoted = new TaskDrift(SlotVersions.previous(service, 0), id -> Optional.ofNullable(byId.get(id)));
    Predicate<String> active = id -> !NodeFitness.paused(byId.get(id));
    Predicate<String> changed = id -> onNode.getOrDefault(id, List.of()).stream()
        .anyMatch(task -> TaskStates.wanted(task) && TaskStates.onAgent(task) && fromPromoted.dirty(task));
    Predicate<String> refuses = id -> onNode.containsKey(id)
        && onNode.get(id).stream().allMatch(task -> TaskStates.unassigned(task) && !task.getStatus().getErr().isEmpty());
    List<String> chosen = choose(trial.getCanaryNodesList().stream().filter(byId::containsKey).filter(active.or(changed)),
        byId.keySet().stream().filter(active)
            .sorted(Comparator.<String, Boolean>comparing(refuses::test).thenComparing(Comparator.naturalOrder())).toList(),
        count);
    trial.clearCanaryNodes().addAllCanaryNodes(chosen);
    return Math.max(1, chosen.stream().filter(refuses.negate()).count());
  }

  /** While slots are still being filled, a canary without a task may get one yet. */
  private static void chooseSlots(Rollout.Trial.Builder trial, Stream<Task> serving, long replicas, long count) {
    Set<Long> slots = serving.map(Task::getSlot).collect(Collectors.toCollection(TreeSet::new));
    List<Long> chosen =
        choose(trial.getCanarySlotsList().stream().filter(slot -> slots.size() < replicas || slots.contains(slot)), slots, count);
    trial.clearCanarySlots().addAllCanarySlots(chosen);
  }

  private static <T extends Comparable<T>> List<T> choose(Stream<T> staying, Collection<T> possible, long count) {
    return Stream.concat(staying, possible.stream()).distinct().limit(count).sorted().toList();
  }

  boolean areUp() {
    return up == wanted;
  }

  String text(RolloutPolicy policy) {
    return RolloutText.running(up, all, policy.blueGreen());
  }
}
