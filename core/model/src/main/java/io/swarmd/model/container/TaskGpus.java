package io.swarmd.model.container;

import io.swarmd.api.Annotations;
import io.swarmd.api.GenericResource;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.model.container.NodeDevices.Gpu;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The GPUs assigned to a task (docs/reference/scheduling/nodes.md, 2.9): its named generic resources of the kind {@code gpu}. */
public final class TaskGpus {

  public static final String KIND = "gpu";

  private TaskGpus() {}

  /** The ids of those that the scheduler gave to the task. */
  public static List<String> of(Task task) {
    return ids(task.getAssignedGenericResourcesList());
  }

  /**
   * The ids of those that the task gets as devices. Unless the label {@code swarmd.gpus} requested them, a name that the node did
   * not detect is only for {@code DOCKER_RESOURCE_GPU}, as in SwarmKit: users may give any name.
   */
  public static List<String> asDevices(Task task, Supplier<NodeDevices> node) {
    List<String> ids = of(task);
    return ids.isEmpty() || !counted(task.getServiceAnnotations()).isEmpty() ? ids
        : ids.stream().filter(id -> node.get().gpu(id).isPresent()).toList();
  }

  /** The ids of the GPUs among generic resources. */
  public static List<String> ids(List<GenericResource> resources) {
    return resources.isEmpty() ? List.of() : resources.stream().map(GenericResource::getNamedResourceSpec)
        .filter(named -> named.getKind().equals(KIND)).map(named -> named.getValue()).toList();
  }

  /** The requests of the label {@code swarmd.gpus} that leave the choice to the scheduler. */
  public static List<GpuRequest> counted(Annotations service) {
    return service.containsLabels(ContainerSetting.GPUS.label())
        ? ContainerSetting.GPUS.in(service).orElse(List.of()).stream().filter(GpuRequest::isCounted).toList() : List.of();
  }

  /**
   * Chooses GPUs for the requests. A node that names no GPUs gives none: its Engine chooses.
   *
   * @param usable ids of the GPUs that the task may have, the best first
   * @return empty if there are too few
   */
  public static Optional<List<String>> choose(List<GpuRequest> counted, NodeDescription node, List<String> usable) {
    List<String> all = ids(node.getResources().getGenericList());
    List<Gpu> known = NodeDevices.gpusOf(node);
    List<String> chosen = new ArrayList<>();
    for (GpuRequest request : all.isEmpty() ? List.<GpuRequest>of() : counted) {
      List<String> fitting = all.stream().filter(id -> !chosen.contains(id))
          .filter(id -> known.stream().filter(gpu -> gpu.id().equals(id)).allMatch(request::fits)).toList();
      long wanted = request.count() == GpuRequest.ALL ? Math.max(1, fitting.size()) : request.count();
      List<String> taken = usable.stream().distinct().filter(fitting::contains).limit(wanted).toList();
      if (taken.size() < wanted) {
        return Optional.empty();
      }
      chosen.addAll(taken);
    }
    return Optional.of(chosen);
  }
}
