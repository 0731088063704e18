package io.swarmd.orchestrator.data;

import io.swarmd.api.Task;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.replicated.ReplicaSlot;
import io.swarmd.orchestrator.replicated.ReplicatedPlan;
import io.swarmd.orchestrator.slot.Slots;
import io.swarmd.store.Change;
import io.swarmd.store.StoreView;
import io.swarmd.store.data.Homes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Decides the slots of a service whose replicas have their own homes. A number identifies data, whatever its tasks do. Pure. */
public final class StickyPlan {

  private StickyPlan() {}

  /** As {@link ReplicatedPlan#of}, but keeps the slots in use, then those with data, then the lowest. */
  public static ReplicatedPlan of(long replicas, Collection<Task> tasks, UnaryOperator<List<Task>> updatable,
      List<Long> withData) {
    Map<Long, List<Task>> slots = tasks.stream().collect(Collectors.groupingBy(Task::getSlot, TreeMap::new, Collectors.toList()));
    Set<Long> numbers = new TreeSet<>();
    addUpTo(replicas, numbers,
        slots.keySet().stream().filter(number -> !slots.get(number).stream().allMatch(TaskStates::leaving)));
    addUpTo(replicas, numbers, withData.stream());
    addUpTo(replicas, numbers, LongStream.rangeClosed(1, replicas).boxed());
    List<Long> create = new ArrayList<>();
    List<ReplicaSlot> keep = new ArrayList<>();
    for (long number : numbers) {
      List<Task> all = slots.getOrDefault(number, List.of());
      List<Task> standing = all.isEmpty() ? all : updatable.apply(all);
      if (standing.isEmpty()) {
        create.add(number);
      } else {
        keep.add(new ReplicaSlot(number, standing, all));
      }
    }
    return new ReplicatedPlan(create, keep, tasks.stream()
        .filter(task -> !numbers.contains(task.getSlot()) && !TaskStates.leaving(task))
        .collect(Collectors.groupingBy(Task::getSlot, TreeMap::new, Collectors.toList())));
  }

  private static void addUpTo(long replicas, Set<Long> numbers, Stream<Long> candidates) {
    candidates.takeWhile(_ -> numbers.size() < replicas).forEach(numbers::add);
  }

  /**
   * Whether the change leaves a slot with data without a task that should run. Other loops do not end such tasks, but ask them to
   * stop (docs/reference/orchestration/homes.md, 24.3.4).
   */
  public static boolean empties(Task task, Change<?> change, StoreView view) {
    return !TaskStates.wanted(task) && change instanceof Change.Updated<?> updated && updated.old() instanceof Task old
        && TaskStates.wanted(old) && Homes.keepsData(task, view)
        && Slots.tasks(Slot.of(task), view).stream().noneMatch(TaskStates::wanted);
  }
}
