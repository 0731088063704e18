package io.swarmd.scheduler;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.model.port.PortNumber;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.model.volume.RequestedVolume;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/**
 * Finds updates with the order start-first that block themselves: the old task holds a port or a volume, or counts for the most
 * per node, until the new task runs (scheduling sheet, 1.7).
 */
public final class StartFirst {

  private StartFirst() {}

  /** Advice for the user about a task that fits on no node; empty when its update does not block itself. */
  public static String advice(Task waiting, StoreView view) {
    return mayBlockItself(waiting) ? startsFirst(waiting, view).flatMap(service -> holder(waiting, view))
        .map(holder -> "task " + holder.getId() + ", which it replaces, holds the resources until this task is running: update "
            + "the service with the order stop-first").orElse("") : "";
  }

  private static boolean mayBlockItself(Task waiting) {
    return waiting.getSpec().getPlacement().getMaxReplicas() > 0
        || !PortNumber.onHost(waiting.getEndpoint()).isEmpty() || !RequestedVolume.of(waiting.getSpec()).isEmpty();
  }

  private static Optional<Service> startsFirst(Task waiting, StoreView view) {
    return view.get(Table.SERVICE, waiting.getServiceId())
        .filter(service -> UpdateRule.of(service).order() == UpdateOrder.START_FIRST);
  }

  /** The first placed task of another version of the service, on the same node if the waiting task has one. */
  private static Optional<Task> holder(Task waiting, StoreView view) {
    Collection<Task> near = waiting.getNodeId().isEmpty() ? view.find(Index.TASK_BY_SERVICE, waiting.getServiceId())
        : view.find(Index.TASK_BY_NODE, waiting.getNodeId());
    return near.stream().filter(task -> task.getServiceId().equals(waiting.getServiceId())
            && !task.getSpecVersion().equals(waiting.getSpecVersion()) && Standing.of(task) == Standing.PLACED)
        .min(Comparator.comparingLong(Task::getSlot).thenComparing(Task::getId));
  }
}
