package io.swarmd.agent.docker.request;

import io.swarmd.api.Task;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.task.TaskName;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The labels of a task's container (dispatch sheet, 5.1.2). */
public final class TaskLabels {

  public static final String TASK_ID = "com.docker.swarm.task.id";

  public static final String SERVICE_NAME = "com.docker.swarm.service.name";
  public static final String NODE_ID = "com.docker.swarm.node.id";

  private TaskLabels() {}

  /** The labels of the spec and the task, and those of the swarm, which cannot be overridden. */
  static Map<String, String> of(Task task) {
    Map<String, String> labels = new TreeMap<>(task.getSpec().getContainer().getLabelsMap());
    labels.putAll(task.getAnnotations().getLabelsMap());
    labels.put("com.docker.swarm.task", "");
    labels.put(TASK_ID, task.getId());
    labels.put("com.docker.swarm.task.name", TaskName.of(task));
    labels.put(NODE_ID, task.getNodeId());
    labels.put("com.docker.swarm.service.id", task.getServiceId());
    labels.put(SERVICE_NAME, task.getServiceAnnotations().getName());
    ServiceOption.CONTAINER_NAME.value(task.getServiceAnnotations())
        .ifPresent(name -> labels.put(ServiceOption.CONTAINER_NAME.label(), name));
    Set<String> secret = SecretVariables.of(task).keySet();
    if (!secret.isEmpty()) {
      labels.put(SecretVariables.LABEL, String.join(",", secret));
    }
    return labels;
  }
}
