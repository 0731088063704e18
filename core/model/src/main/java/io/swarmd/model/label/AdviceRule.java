package io.swarmd.model.label;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.model.container.NodeRequirement;
import io.swarmd.model.engine.EngineNeed;
import io.swarmd.model.resource.Available;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.schedule.ExecJob;

/** Decides which services get advice. Advice reads all nodes, so plain services get none. */
public final class AdviceRule {

  /** The label of swarm-cronjob, whose work managers do themselves. */
  private static final String SWARM_CRONJOB = "swarm.cronjob.enable";

  private AdviceRule() {}

  /** Whether the service uses features that nodes may lack or not understand. */
  public static boolean concerns(ServiceSpec spec) {
    TaskSpec task = spec.getTask();
    return task.getNetworksCount() + spec.getNetworksCount() + spec.getEndpoint().getPortsCount()
        + task.getPlacement().getPreferencesCount() + task.getPlacement().getConstraintsCount() > 0
        || task.getContainer().getMountsList().stream().anyMatch(mount -> mount.getType() == Mount.Type.CLUSTER)
        || spec.getAnnotations().containsLabels(SWARM_CRONJOB) || EngineNeed.of(task).isPresent()
        || ExecJob.isEnabled(spec) || Scaling.usesHelperLabels(spec.getAnnotations())
        || NodeRequirement.of(spec.getAnnotations()).isPresent()
        || Label.anyIn(spec.getAnnotations().getLabelsMap()) && KnownLabels.in(spec.getAnnotations()).anyMatch(Label::isAdvised)
        || Available.asksForAny(Available.reservedBy(task));
  }
}
