package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;

/** Builds the leader's request for the current step of an operation. Pure. */
final class StepRequests {

  private StepRequests() {}

  static VolumeStepCall of(Operation operation, Steps steps, Job job) {
    StoreView view = operation.view();
    String swarmId = BackedUpVolumes.swarmId(view);
    VolumeStepCall.Builder call = VolumeStepCall.newBuilder().setVolume(job.first().getName()).setSwarmId(swarmId)
        .setStack(operation.data().getStack()).setRun(operation.run(job.first()))
        .setNodeName(NodeName.of(view.get(Table.NODE, job.nodeId()), job.nodeId()));
    boolean writes = operation.data().getKind() == Kind.BACKUP || operation.data().getKind() == Kind.UPKEEP;
    BackedUpVolumes.target(job.first(), view).filter(target -> !writes || !target.getReadOnly()).ifPresent(call::setTarget);
    for (OperationPart.Builder part : job.parts().stream().filter(each -> !each.getName().isEmpty()).toList()) {
      call.addPartsBuilder().setVolume(part.getName()).setSwarmId(swarmId).setStack(call.getStack()).setRun(operation.run(part))
          .setClaim(BackedUpVolumes.claim(part.getName(), view))
          .putAllVolumeOptions(StackData.of(part.getName(), view).bindOptions())
          .setVersion(part.getVersion()).addAllDownloads(part.getDownloadsList());
    }
    steps.request(job, call);
    return call.build();
  }
}
