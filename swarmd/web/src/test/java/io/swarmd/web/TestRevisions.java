package io.swarmd.web;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DiffStackResponse;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;

/** What managers say about the revisions of the stack {@code shop}. */
public final class TestRevisions {

  private TestRevisions() {}

  /** Revision 1 is good, and revision 2 has failed. */
  public static StackHistory.Builder history(String failure) {
    StackHistory.Builder history = StackHistory.newBuilder().setStack("shop");
    history.addRevisionsBuilder().setNumber(1).setState(StackRevision.State.SUCCEEDED).setGood(true).setKept(true);
    history.addRevisionsBuilder().setNumber(2).setState(StackRevision.State.FAILED).setBase(1).setKept(true).setRestored(true)
        .setChanges("web, -cron").setFailure(DeployFailure.newBuilder().setMessage(failure));
    return history;
  }

  public static DiffStackResponse diff() {
    DiffStackResponse.Builder diff = DiffStackResponse.newBuilder();
    diff.addServicesBuilder().setName("shop_cron").setBefore(spec(1));
    diff.addServicesBuilder().setName("shop_web").setBefore(spec(1)).setAfter(spec(2));
    return diff.build();
  }

  /** The plan of a rollback to revision 1. */
  public static ApplyStackResponse.Builder rollback(DeployStep.Action ofWeb) {
    ApplyStackResponse.Builder response = ApplyStackResponse.newBuilder();
    response.getRevisionBuilder().setRollbackTo(1).addStepsBuilder().setName("shop_web").setAction(ofWeb);
    return response;
  }

  private static ServiceSpec spec(int version) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getReplicatedBuilder().setReplicas(version);
    spec.getTaskBuilder().getContainerBuilder().setImage("shop:" + version).addEnv("KEY=password" + version)
        .addArgs("password" + version);
    return spec.build();
  }
}
