package io.swarmd.scheduler.host;

import io.swarmd.api.GenericResource;
import io.swarmd.api.Task;
import io.swarmd.model.container.GpuRequest;
import io.swarmd.model.container.TaskGpus;
import io.swarmd.model.resource.GenericResources;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Selects GPUs for the label {@code swarmd.gpus} (docs/reference/scheduling/nodes.md, 2.9). A task may reuse the GPUs of the
 * tasks it replaces. Otherwise a start-first update would wait forever, and with stop-first another task could take them.
 *
 * @param counted empty for tasks that need no selection
 */
public record GpuChoice(List<GpuRequest> counted, String serviceId, long slot) {

  public static GpuChoice of(Task task) {
    return new GpuChoice(TaskGpus.counted(task.getServiceAnnotations()), task.getServiceId(), task.getSlot());
  }

  /** Why the host has too few; empty if it has enough. */
  public Optional<String> rejectionReason(Host host) {
    if (counted.isEmpty() || selectOn(host, List.of()).isPresent()) {
      return Optional.empty();
    }
    List<String> all = TaskGpus.ids(host.node().getDescription().getResources().getGenericList());
    return Optional.of(TaskGpus.choose(counted, host.node().getDescription(), all).isEmpty() ? "too few GPUs of that driver"
        : counted.stream().anyMatch(request -> request.count() == GpuRequest.ALL)
            ? "GPUs are in use, and only device=all shares them" : "GPUs are in use");
  }

  /** Adds the GPUs of the label to what a task has reserved, on a host that has enough. Reserved GPUs count for the label. */
  public List<GenericResource> addTo(List<GenericResource> reserved, Host host) {
    if (counted.isEmpty()) {
      return reserved;
    }
    List<GenericResource> all = new ArrayList<>(reserved);
    selectOn(host, TaskGpus.ids(reserved)).orElseThrow().stream().map(id -> GenericResources.named(TaskGpus.KIND, id))
        .filter(gpu -> !reserved.contains(gpu)).forEach(all::add);
    return all;
  }

  private Optional<List<String>> selectOn(Host host, List<String> reserved) {
    List<String> ofOthers = held(host, false).toList();
    Stream<String> inherited = held(host, true).filter(id -> !ofOthers.contains(id)).sorted();
    return TaskGpus.choose(counted, host.node().getDescription(),
        Stream.of(reserved.stream(), TaskGpus.ids(host.available().generic()).stream(), inherited).flatMap(ids -> ids).toList());
  }

  private Stream<String> held(Host host, boolean bySlot) {
    return host.charges().stream().filter(charge -> bySlot == (charge.slot() == slot && charge.serviceId().equals(serviceId)))
        .flatMap(charge -> TaskGpus.ids(charge.assigned()).stream());
  }
}
