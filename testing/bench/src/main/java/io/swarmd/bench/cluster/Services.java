package io.swarmd.bench.cluster;

import com.google.protobuf.Duration;
import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ReplicatedService;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.UpdateConfig;

/** Creates small service specs, like those in SwarmKit's benchmarks. */
public final class Services {

  /** Simulated workers report the tasks of a service with this label as failed. */
  public static final String CRASHES = "crashes";

  private static final long UPDATE_MONITOR_NANOS = 1_000_000;

  private Services() {}

  /** A service with only an image and a command. */
  public static ServiceSpec replicated(String name, long replicas) {
    return ServiceSpec.newBuilder()
        .setAnnotations(Annotations.newBuilder().setName(name))
        .setTask(TaskSpec.newBuilder().setContainer(
            ContainerSpec.newBuilder().setImage("hollow:1").addCommand("run")))
        .setReplicated(ReplicatedService.newBuilder().setReplicas(replicas))
        .build();
  }

  /** The same service with a change that replaces all tasks, in the order stop-first and without delay. */
  public static ServiceSpec replaced(ServiceSpec spec, long parallelism) {
    ServiceSpec.Builder next = spec.toBuilder().setUpdate(UpdateConfig.newBuilder()
        .setParallelism(parallelism)
        .setFailureAction(UpdateConfig.FailureAction.CONTINUE)
        .setMonitor(Duration.newBuilder().setNanos((int) UPDATE_MONITOR_NANOS)));
    next.getTaskBuilder().setForceUpdate(spec.getTask().getForceUpdate() + 1);
    return next.build();
  }

  /** A service whose task fails every four seconds. With the default delay, swarmd would back off. */
  public static ServiceSpec crashing(String name) {
    ServiceSpec.Builder spec = replicated(name, 1).toBuilder();
    spec.getAnnotationsBuilder().putLabels(CRASHES, "");
    spec.getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.ANY).getDelayBuilder().setSeconds(4);
    return spec.build();
  }

  /** The same service without tasks. */
  public static ServiceSpec emptied(ServiceSpec spec) {
    ServiceSpec.Builder next = spec.toBuilder();
    next.getReplicatedBuilder().setReplicas(0);
    return next.build();
  }
}
