package io.swarmd.model.service;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.model.container.NodeRequirement;
import io.swarmd.model.engine.EngineNeed;
import io.swarmd.model.resource.Available;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.schedule.ExecJob;
import java.util.List;

/** Decides for which services clients ask the managers for advice after storing them. */
public final class AdviceRule {

  /** A label for a helper that managers take the place of. */
  private static final String SWARM_CRONJOB = "swarm.cronjob.enable";

  /** Labels by which a new version waits for its promotion. */
  private static final List<String> ROLLOUT_LABELS = List.of("swarmd.canary", "swarmd.update");

  private AdviceRule() {}

  /** Whether the service uses features that nodes may lack or not understand. */
  public static boolean concerns(ServiceSpec spec) {
    TaskSpec task = spec.getTask();
    return task.getNetworksCount() + spec.getNetworksCount() + spec.getEndpoint().getPortsCount()
        + task.getPlacement().getPreferencesCount() + task.getPlacement().getConstraintsCount() > 0
        || task.getContainer().getMountsList().stream().anyMatch(mount -> mount.getType() == Mount.Type.CLUSTER)
        || spec.getAnnotations().containsLabels(SWARM_CRONJOB) || EngineNeed.of(task).isPresent()
        || ExecJob.isEnabled(spec) || Scaling.isSet(spec.getAnnotations())
        || NodeRequirement.of(spec.getAnnotations()).isPresent()
        || ROLLOUT_LABELS.stream().anyMatch(spec.getAnnotations()::containsLabels)
        || Available.asksForAny(Available.reservedBy(task));
  }
}
