package io.swarmd.scheduler.placement;

import io.swarmd.api.Annotations;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.model.container.TaskGpus;
import io.swarmd.model.port.PortNumber;
import java.util.List;

/**
 * Tasks with equal keys fit on the same nodes, so the scheduler places them together. Tasks of one service version share their
 * spec object, so comparing keys is cheap.
 *
 * @param gpuSlot the slot of a task that may have the GPUs of the one it replaces; else 0
 * @param service has the labels that ask for certain nodes; some of them change without a new version
 */
public record GroupKey(String serviceId, long specVersion, TaskSpec spec, List<PortNumber> hostPorts,
    List<String> networks, long gpuSlot, long taskSet, Annotations service) {

  public static GroupKey of(Task task) {
    List<String> networks = task.getNetworksCount() == 0 ? List.of() : task.getNetworksList().stream()
        .map(attachment -> attachment.getNetwork().getDriverState().getName()).toList();
    return new GroupKey(task.getServiceId(), task.getSpecVersion().getIndex(), task.getSpec(),
        PortNumber.onHost(task.getEndpoint()), networks,
        TaskGpus.counted(task.getServiceAnnotations()).isEmpty() ? 0 : task.getSlot(), task.getTaskSet(),
        task.getServiceAnnotations());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof GroupKey key && serviceId.equals(key.serviceId) && specVersion == key.specVersion
        && gpuSlot == key.gpuSlot && taskSet == key.taskSet && (spec == key.spec || spec.equals(key.spec))
        && hostPorts.equals(key.hostPorts) && networks.equals(key.networks) && service.equals(key.service);
  }

  @Override
  public int hashCode() {
    return 31 * (31 * serviceId.hashCode() + Long.hashCode(specVersion)) + spec.hashCode() + Long.hashCode(gpuSlot);
  }
}
