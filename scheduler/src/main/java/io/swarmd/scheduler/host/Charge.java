package io.swarmd.scheduler.host;

import io.swarmd.api.GenericResource;
import io.swarmd.api.Resources;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.port.PortNumber;
import io.swarmd.model.resource.Available;
import io.swarmd.model.task.TaskStates;
import java.util.List;

/**
 * What a task uses of its node, from the decision to place it there until it has ended (scheduling sheet, 1.8).
 *
 * @param active whether it counts when tasks are spread. A task that shuts down does not, but still uses resources
 * @param preset whether the task was created for this node, as tasks of global services are
 */
public record Charge(String taskId, String serviceId, Resources reserved, List<GenericResource> assigned,
    List<PortNumber> hostPorts, boolean active, boolean preset, long slot, long taskSet) {

  public static Charge of(Task task, boolean preset) {
    return new Charge(task.getId(), task.getServiceId(), Available.reservedBy(task.getSpec()),
        task.getAssignedGenericResourcesList(), PortNumber.onHost(task.getEndpoint()),
        TaskStates.desired(task) <= TaskState.COMPLETE_VALUE, preset, task.getSlot(), task.getTaskSet());
  }

  /** The same for a task that is about to shut down. */
  public Charge inactive() {
    return new Charge(taskId, serviceId, reserved, assigned, hostPorts, false, preset, slot, taskSet);
  }
}
