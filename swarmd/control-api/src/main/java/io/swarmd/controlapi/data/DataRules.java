package io.swarmd.controlapi.data;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.AdviseOnServiceResponse;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.text.VisibleText;
import io.swarmd.store.Transaction;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.data.MountedVolumes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Applies docs/reference/orchestration/data-safety.md within the transaction of a service write. */
public final class DataRules {

  private DataRules() {}

  /** The service, marked to wait if it takes a database over from a task that has not ended. */
  public static Service heldForHandover(Transaction tx, Service service) {
    boolean waits = hasMounts(service.getSpec()) && VolumeWriter.isActive(service.getSpec())
        && MountedVolumes.awaitingHandover(service, Calls.unfiltered(tx)).isPresent();
    return waits ? service.toBuilder().setWaitsForOthers(true).build() : service;
  }

  /**
   * Returns the warnings, or throws if the write would destroy data. Call this after the write, so that nobody learns about a
   * volume that they may not mount.
   *
   * @param before the default instance for a new service
   */
  public static AdviseOnServiceResponse check(Transaction tx, ServiceSpec before, Service written) {
    requireNoRestore(tx, before, written);
    if (!hasMounts(before) && !hasMounts(written.getSpec())) {
      return AdviseOnServiceResponse.getDefaultInstance();
    }
    if (written.getUpdateStatus().getState() != UpdateStatus.UpdateState.ROLLBACK_STARTED) {
      new MovedDirectories(tx, before, written.getSpec()).check();
    }
    List<String> writers = new SecondWriters(Calls.unfiltered(tx), tx, before, written).check();
    return advice(Stream.concat(writers.stream(), new AbandonedData(tx, written).afterWrite(before)));
  }

  /** A new version or a job could convert the files that the restore then replaces. */
  private static void requireNoRestore(Transaction tx, ServiceSpec before, Service written) {
    ServiceSpec spec = written.getSpec();
    Optional<BackupOperation> restore = VolumeRuns.excluding(written, Calls.unfiltered(tx));
    if (restore.isEmpty() || OneOff.is(spec)) {
      return;
    }
    if (ServiceMode.of(spec).job() || !ServiceHistory.versionedPart(before).equals(ServiceHistory.versionedPart(spec))) {
      throw Refusal.failedPrecondition("the data of service " + spec.getAnnotations().getName()
          + " is being restored: wait until "
          + "\"swarmctl status\" no longer shows that, or cancel the restore with \"swarmctl volume cancel NAME\"");
    }
  }

  /** Call this after the removal. */
  public static AdviseOnServiceResponse ofRemoval(Transaction tx, Service removed) {
    return advice(new AbandonedData(tx, removed).afterRemoval());
  }

  private static boolean hasMounts(ServiceSpec spec) {
    return spec.getTask().getContainer().getMountsCount() > 0;
  }

  private static AdviseOnServiceResponse advice(Stream<String> warnings) {
    return AdviseOnServiceResponse.newBuilder().addAllWarnings(warnings.distinct().map(VisibleText::message).toList()).build();
  }

  static boolean mayRunOn(ServiceSpec spec, Node node) {
    return Constraint.allMatch(Constraint.parseOrNone(spec.getTask().getPlacement().getConstraintsList()), node);
  }
}
