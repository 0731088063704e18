package io.swarmd.scheduler.data;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.api.v1.Evacuation.Cause;
import io.swarmd.model.constraint.ServiceConstraints;
import io.swarmd.model.data.AnonymousVolume;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.data.plan.ServiceMounts;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.scheduler.filter.Filters;
import io.swarmd.scheduler.filter.ReadyFilter;
import io.swarmd.scheduler.host.Host;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.MissingHome;
import io.swarmd.store.rules.TaskVerdict;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a task with files that have no home, such as those in an anonymous volume, as long as its node can run it
 * (docs/reference/orchestration/homes.md). Unlike a home, this never prevents a failover. Pure, and looks up by key.
 *
 * @param writer the task that last had the files
 */
record UnpinnedData(Task writer) {

  static Optional<UnpinnedData> of(Task task, StoreView view) {
    Optional<ServiceSpec> service = view.get(Table.SERVICE, task.getServiceId()).map(Service::getSpec)
        .filter(spec -> new ServiceMounts(spec).hasLastingSlots() && !Sticky.isOn(spec))
        .filter(spec -> !ServiceOption.REBALANCE.isOn(spec) && PlacementGroup.key(task).isEmpty());
    if (service.isEmpty()) {
      return Optional.empty();
    }
    List<VolumeWriter> data = VolumeWriter.of(task).stream()
        .filter(own -> VolumeNames.holdsData(own.mount(), service.get()) && Homes.of(task, own.mount(), view).isEmpty()).toList();
    return view.find(Index.TASK_BY_SLOT, Index.slotKey(task.getServiceId(), task.getSlot(), "")).stream()
        .filter(other -> !other.getNodeId().isEmpty())
        .max(Comparator.comparing((Task other) -> TaskVerdict.asReported(other).runs()).thenComparing(TaskTime.FIRST_MADE_FIRST))
        .filter(last -> last.getStatus().getNodeWasAway() || (hasRun(last) && !Sticky.hasSeveralSlots(service.get())))
        .filter(last -> !AnonymousVolume.of(last).isEmpty()
            || VolumeWriter.of(last).stream().anyMatch(old -> data.stream().anyMatch(old::sharesFilesWith)))
        .map(UnpinnedData::new);
  }

  private static boolean hasRun(Task task) {
    return TaskStates.observed(task) >= TaskState.RUNNING_VALUE && MissingHome.mayHaveRun(task);
  }

  /** Empty if the task has to start elsewhere. */
  Optional<PinnedTasks.Next> next(Task task, Host host, Filters filters) {
    if (filters.firstFailed(host) < 0) {
      return Optional.of(new PinnedTasks.Next.On(host));
    }
    if (isExpectedBack(host.node())) {
      return Optional.of(new PinnedTasks.Next.Wait(Optional.of(Destination.waitsFor(NodeName.of(host.node()), "has its data",
          "it " + Evacuations.describe(host.node()).orElseThrow()))));
    }
    // The old task may hold ports or reservations. Given a reason, a stop-first update stops it at once.
    boolean makesRoom = TaskStates.onAgent(writer) && (!TaskStates.wanted(writer) || task.getDesiredState() == TaskState.READY);
    if (!makesRoom || !ReadyFilter.ready(host.node()) || !ServiceConstraints.of(task.getSpec()).met(host.node())) {
      return Optional.empty();
    }
    return Optional.of(new PinnedTasks.Next.Wait(Optional.of(!TaskStates.wanted(writer) ? TaskReason.NONE
        : Destination.waitsFor(NodeName.of(host.node()), "has its data", "its old task has to stop first"))));
  }

  /** Whether a node that shuts down returns is unknown, so it gets the time of a node that fails. */
  private static boolean isExpectedBack(Node node) {
    return !NodeFitness.drained(node) && Evacuations.of(node).map(Evacuation::getCause)
        .filter(cause -> cause == Cause.REBOOT || (cause == Cause.SHUTDOWN && !NodeFitness.down(node))).isPresent();
  }
}
