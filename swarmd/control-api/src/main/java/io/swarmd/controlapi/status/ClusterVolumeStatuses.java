package io.swarmd.controlapi.status;

import io.swarmd.api.Annotations;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.model.service.Stack;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusRules;
import io.swarmd.model.volume.ShownVolume;
import java.util.function.UnaryOperator;

/** The status of a cluster volume. Pure. */
public final class ClusterVolumeStatuses {

  private ClusterVolumeStatuses() {}

  public static ObjectStatus of(Volume volume, UnaryOperator<String> nodeName) {
    ShownVolume shown = ShownVolume.of(volume, nodeName);
    Annotations labels = volume.getSpec().getAnnotations();
    // It has a reason only while something does not work.
    ObjectStatus.Builder status = shown.reason().isEmpty() ? healthy(volume)
        : StateName.UNAVAILABLE.with(Level.WARNING, shown.toString())
            .setNextStep(NextStep.CHECK_PLUGIN.text(volume.getSpec().getDriver().getName()));
    status.setKind(StatusRules.VOLUME).setId(volume.getId()).setName(labels.getName()).setStack(Stack.of(labels));
    return (StatusRules.isProblem(status) ? status.addAlerts(StatusRules.alert(status, "is " + shown)) : status).build();
  }

  private static ObjectStatus.Builder healthy(Volume volume) {
    if (volume.getPendingDelete()) {
      return StateName.REMOVING.with(Level.PROGRESS, "");
    }
    if (volume.getVolumeInfo().getVolumeId().isEmpty()) {
      return StateName.PENDING.with(Level.PROGRESS, "its plugin is creating it");
    }
    return volume.getPublishStatusCount() == 0 ? StateName.UNUSED.with(Level.IDLE, "") : StateName.IN_USE.with(Level.OK, "");
  }
}
