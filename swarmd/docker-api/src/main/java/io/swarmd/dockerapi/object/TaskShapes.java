package io.swarmd.dockerapi.object;

import static io.swarmd.dockerapi.object.CommonShapes.ANNOTATIONS;
import static io.swarmd.dockerapi.object.CommonShapes.GENERIC_RESOURCE;
import static io.swarmd.dockerapi.object.CommonShapes.META;
import static io.swarmd.dockerapi.object.CommonShapes.VERSION;

import io.swarmd.api.ContainerStatus;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.dockerapi.shape.Shape;

/** JSON of tasks (engine sheet, 5.7). */
public final class TaskShapes {

  private static final Shape STATUS = Shape.of(TaskStatus.getDefaultInstance())
      .always("Timestamp", "timestamp")
      .always("State", "state")
      .field("Message", "message")
      .shown("Err", (TaskStatus status) -> CommonShapes.visible(status.getErr()))
      .field("ContainerStatus", "container", Shape.of(ContainerStatus.getDefaultInstance())
          .always("ContainerID", "container_id").always("PID", "pid").always("ExitCode", "exit_code").build())
      .always("PortStatus", "port_status", Shape.of(PortStatus.getDefaultInstance())
          .field("Ports", "ports", ServiceShapes.PORT).build()).build();

  private static final Shape ATTACHMENT = Shape.of(NetworkAttachment.getDefaultInstance())
      .always("Network", "network", NetworkShapes.IN_TASK)
      .field("Addresses", "addresses").build();

  /** A complete task. */
  public static final Shape TASK = Shape.of(Task.getDefaultInstance())
      .always("ID", "id")
      .flat("meta", META)
      .flat("annotations", ANNOTATIONS)
      .always("Spec", "spec", TaskTemplateShapes.OF_TASK)
      .field("ServiceID", "service_id")
      .field("Slot", "slot")
      .field("NodeID", "node_id")
      .always("Status", "status", STATUS)
      .always("DesiredState", "desired_state")
      .field("NetworksAttachments", "networks", ATTACHMENT)
      .field("GenericResources", "assigned_generic_resources", GENERIC_RESOURCE)
      .field("JobIteration", "job_iteration", VERSION)
      .field("Volumes", "volumes", Shape.of(VolumeAttachment.getDefaultInstance())
          .field("ID", "id").field("Source", "source").field("Target", "target").build()).build();

  private TaskShapes() {}
}
