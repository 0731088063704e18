package io.swarmd.orchestrator.rebalance;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.ranking.NodeRanking;
import io.swarmd.model.ranking.NodeRanking.Level;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.orchestrator.rebalance.RebalancePlan.Imbalance.Place;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The tasks of a replicated service to move so that it is spread evenly again. Nothing moves while replicas are missing or
 * outdated. The update parallelism of the service limits how many slots move at a time.
 *
 * @param moves the moves to start now
 */
record RebalancePlan(List<Move> moves) {

  /** Replaces a task by one on the target node. */
  record Move(Task old, String target) {}

  /** How many moves of a service start at a time, even if its updates have no limit. */
  static final int MAX_MOVES = 100;

  private static final RebalancePlan NONE = new RebalancePlan(List.of());

  /**
   * @param tasks all tasks of the service
   * @param canRun accepts the nodes that can run a task of the service
   */
  static RebalancePlan of(Service service, Collection<Task> tasks, Collection<Node> nodes, TaskDrift drift,
      Predicate<Node> canRun) {
    Map<Long, List<Task>> slots = tasks.stream().filter(TaskStates::wanted)
        .collect(Collectors.groupingBy(Task::getSlot, TreeMap::new, Collectors.toList()));
    boolean asAsked = slots.size() == service.getSpec().getReplicated().getReplicas()
        && slots.values().stream().flatMap(List::stream).noneMatch(drift::dirty);
    if (!asAsked) {
      return NONE;
    }
    List<Task> resting = slots.values().stream().flatMap(slot -> resting(slot).stream())
        .collect(Collectors.toCollection(ArrayList::new));
    int room = Math.min(UpdateRule.of(service).parallelism(), MAX_MOVES) - (slots.size() - resting.size());
    NodeRanking ranking = NodeRanking.of(service);
    return room <= 0 ? NONE
        : new RebalancePlan(moves(room, resting, places(ranking, slots.values(), nodes, canRun), ranking.levels()));
  }

  /** The task of a slot that is not changing. */
  private static Optional<Task> resting(List<Task> slot) {
    return slot.size() == 1 && TaskStates.observed(slot.getFirst()) == TaskState.RUNNING_VALUE
        ? Optional.of(slot.getFirst()) : Optional.empty();
  }

  private static List<Move> moves(int room, List<Task> resting, Map<String, Place> places, List<Level> levels) {
    List<Move> moves = new ArrayList<>();
    while (moves.size() < room) {
      Optional<Move> next = Imbalance.find(places.values(), levels).flatMap(shift -> resting.stream()
          .filter(task -> task.getNodeId().equals(shift.from())).max(Comparator.comparingLong(Task::getSlot))
          .map(task -> new Move(task, shift.to())));
      if (next.isEmpty()) {
        break;
      }
      Move move = next.get();
      moves.add(move);
      resting.remove(move.old());
      places.computeIfPresent(move.old().getNodeId(), (id, place) -> counting(place, -1));
      places.computeIfPresent(move.target(), (id, place) -> counting(place, 1));
    }
    return moves;
  }

  private static Place counting(Place place, int more) {
    return new Place(place.nodeId(), place.tasks() + more, place.open(), place.values());
  }

  /** The nodes that may take a task or have one. A moving slot counts on its target node. */
  private static Map<String, Place> places(NodeRanking ranking, Collection<List<Task>> slots, Collection<Node> nodes,
      Predicate<Node> canRun) {
    Map<String, Integer> counts = new HashMap<>();
    slots.forEach(slot -> counts.merge(MovingSlot.newest(slot).getNodeId(), 1, Integer::sum));
    long most = ranking.placement().getMaxReplicas();
    Map<String, Place> places = new TreeMap<>();
    for (Node node : nodes) {
      int count = counts.getOrDefault(node.getId(), 0);
      boolean open = NodeFitness.takesTasks(node) && canRun.test(node) && (most == 0 || Long.compareUnsigned(count, most) < 0)
          && ranking.levels().stream().noneMatch(level -> level.isLast(level.branchOf(node)));
      if (open || count > 0) {
        places.put(node.getId(), new Place(node.getId(), count, open,
            ranking.levels().stream().map(level -> level.branchOf(node)).toList()));
      }
    }
    return places;
  }

  /**
   * Finds nodes with too many and too few tasks of a service. It uses the same ranking as the scheduler: first the branches of
   * each level, then nodes. A task moves only if that reduces the difference, so the moves come to an end.
   */
  static final class Imbalance {

    /** The smallest difference in tasks at which a move helps. */
    private static final int LEAST = 2;

    /** Moves one task between two nodes. */
    record Shift(String from, String to) {}

    /**
     * A node with its tasks and labels.
     *
     * @param tasks how many tasks of the service it has or will have
     * @param open whether it may take another
     * @param values its branch on each level, outermost first
     */
    record Place(String nodeId, int tasks, boolean open, List<String> values) {}

    /** The nodes of one branch; on the last level, a single node. */
    private record Branch(List<Place> places, int fullness) {

      boolean open() {
        return places.stream().anyMatch(Place::open);
      }
    }

    private final List<Level> levels;

    private Imbalance(List<Level> levels) {
      this.levels = levels;
    }

    /** The move that helps most; empty when the tasks are spread as evenly as possible. */
    static Optional<Shift> find(Collection<Place> places, List<Level> levels) {
      return new Imbalance(levels).find(places, 0);
    }

    private Optional<Shift> find(Collection<Place> places, int level) {
      List<Branch> branches = branches(places, level);
      Optional<Branch> emptiest = emptiest(branches);
      Optional<Branch> fullest = fullest(branches);
      if (emptiest.isPresent() && fullest.orElseThrow().fullness - emptiest.get().fullness >= LEAST) {
        return Optional.of(new Shift(fullestNode(fullest.get(), level + 1), emptiestNode(emptiest.get(), level + 1)));
      }
      return level >= levels.size() ? Optional.empty()
          : branches.stream().flatMap(branch -> find(branch.places, level + 1).stream()).findFirst();
    }

    private List<Branch> branches(Collection<Place> places, int level) {
      boolean nodes = level >= levels.size();
      return places.stream().collect(Collectors.groupingBy(
              place -> nodes ? place.nodeId() : place.values().get(level), TreeMap::new, Collectors.toList()))
          .entrySet().stream().map(entry -> {
            int tasks = entry.getValue().stream().mapToInt(Place::tasks).sum();
            return new Branch(entry.getValue(), nodes ? tasks : levels.get(level).fullness(entry.getKey(), tasks));
          }).toList();
    }

    private static Optional<Branch> fullest(List<Branch> branches) {
      return branches.stream().max(Comparator.comparingInt(Branch::fullness));
    }

    private static Optional<Branch> emptiest(List<Branch> branches) {
      return branches.stream().filter(Branch::open).min(Comparator.comparingInt(Branch::fullness));
    }

    private String fullestNode(Branch branch, int level) {
      return level > levels.size() ? branch.places.getFirst().nodeId()
          : fullestNode(fullest(branches(branch.places, level)).orElseThrow(), level + 1);
    }

    private String emptiestNode(Branch branch, int level) {
      return level > levels.size() ? branch.places.getFirst().nodeId()
          : emptiestNode(emptiest(branches(branch.places, level)).orElseThrow(), level + 1);
    }
  }
}
