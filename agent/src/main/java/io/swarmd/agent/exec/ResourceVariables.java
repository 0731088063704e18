package io.swarmd.agent.exec;

import io.swarmd.api.GenericResource;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.container.NodeDevices;
import io.swarmd.model.container.TaskGpus;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Environment variables that name the generic resources assigned to a task (dispatch sheet, 5.1.3). */
public final class ResourceVariables {

  private static final String PREFIX = "DOCKER_RESOURCE_";

  private ResourceVariables() {}

  /** One variable for each kind of resource, with its values joined by commas. */
  public static Map<String, String> environment(Task task) {
    Map<String, String> variables = new TreeMap<>();
    for (GenericResource resource : task.getAssignedGenericResourcesList()) {
      switch (resource.getResourceCase()) {
        case NAMED_RESOURCE_SPEC -> add(
            variables, resource.getNamedResourceSpec().getKind(), resource.getNamedResourceSpec().getValue());
        case DISCRETE_RESOURCE_SPEC -> add(
            variables,
            resource.getDiscreteResourceSpec().getKind(),
            Long.toString(resource.getDiscreteResourceSpec().getValue()));
        case RESOURCE_NOT_SET -> { } // nothing was assigned
      }
    }
    return variables;
  }

  /** The variables by which the libraries of NVIDIA and AMD keep a process to its GPUs (dispatch sheet, 5.10). */
  public static Map<String, String> ofGpus(Task task, NodeDescription node) {
    Stream<String> shared =
        ContainerSetting.GPUS.in(task.getServiceAnnotations()).orElse(List.of()).stream().flatMap(gpus -> gpus.ids().stream());
    List<String> ids = Stream.concat(TaskGpus.asDevices(task, () -> NodeDevices.of(node)).stream(), shared).distinct().toList();
    if (ids.isEmpty() || ids.contains("all")) {
      return Map.of();
    }
    String value = String.join(",", ids);
    // AMD's libraries read CUDA's variable too, and would count within those that their own has left.
    return NodeDevices.of(node).gpus().stream().anyMatch(gpu -> gpu.vendor().equals(NodeDevices.Gpu.AMD))
        ? Map.of("ROCR_VISIBLE_DEVICES", value)
        : new TreeMap<>(
            Map.of("CUDA_VISIBLE_DEVICES", value, "NVIDIA_VISIBLE_DEVICES", value, "CUDA_DEVICE_ORDER", "PCI_BUS_ID"));
  }

  private static void add(Map<String, String> variables, String kind, String value) {
    variables.merge(PREFIX + kind.toUpperCase(Locale.ROOT), value, (earlier, later) -> earlier + "," + later);
  }
}
