package io.swarmd.embed;

import com.github.dockerjava.api.model.ContainerSpec;
import com.github.dockerjava.api.model.ServiceModeConfig;
import com.github.dockerjava.api.model.ServiceReplicatedModeOptions;
import com.github.dockerjava.api.model.ServiceSpec;
import com.github.dockerjava.api.model.Task;
import com.github.dockerjava.api.model.TaskSpec;
import com.github.dockerjava.api.model.TaskState;
import java.util.List;

/** Creates and watches a service with a Docker client. */
record Services(Swarm swarm, String name) {

  Services create(int replicas) {
    return create(replicas, new ContainerSpec().withImage("report:1"));
  }

  Services create(int replicas, ContainerSpec container) {
    swarm.docker().createServiceCmd(new ServiceSpec().withName(name)
        .withTaskTemplate(new TaskSpec().withContainerSpec(container)).withMode(new ServiceModeConfig()
            .withReplicated(new ServiceReplicatedModeOptions().withReplicas(replicas)))).exec();
    return this;
  }

  List<Task> tasks() {
    return swarm.docker().listTasksCmd().withServiceFilter(name).exec();
  }

  List<Task> running() {
    return tasks().stream().filter(task -> task.getStatus().getState() == TaskState.RUNNING
        && task.getDesiredState() == TaskState.RUNNING).toList();
  }
}
