package io.swarmd.controlapi.service;

import io.swarmd.api.ConfigReference;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.SecretReference;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.controlapi.call.ObjectNames;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.status.CrashLoops;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.update.UpdateOutcome;
import io.swarmd.store.Index;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.time.Instant;
import java.util.List;

/** Stores the previous versions of services, and finds the target of a rollback (docs/reference/control/api.md, 7.6). */
public final class Versions {

  private Versions() {}

  /** Stores the version that a change ends, in the transaction of the change. Writes nothing when the spec stays as it is. */
  public static void keep(Transaction tx, Service before, Service after, Instant now) {
    ServiceHistory.changed(before, after, tx.get(Table.RESOURCE, before.getId()), () -> isCrashing(tx, before, now), now)
        .ifPresent(next -> Records.put(tx, Table.RESOURCE, next));
  }

  /** Whether the update to the current version is unfinished or has failed, or its tasks keep crashing. */
  static boolean isUnproven(StoreView view, Service service, Instant now) {
    return UpdateOutcome.of(service) == UpdateOutcome.IN_PROGRESS || hasFailed(view, service) || isCrashing(view, service, now);
  }

  private static boolean isCrashing(StoreView view, Service service, Instant now) {
    return CrashLoops.affectAllReplicas(service, view.find(Index.TASK_BY_SERVICE, service.getId()), now);
  }

  /** Whether the last update to the current version was paused. The history knows that after the status is cleared. */
  private static boolean hasFailed(StoreView view, Service service) {
    return UnreadableRecordException.skipping(() -> ServiceHistory.of(service, view.get(Table.RESOURCE, service.getId())))
        .filter(versions -> UpdateOutcome.of(versions.getLast().getUpdate()) == UpdateOutcome.FAILED).isPresent();
  }

  static void deleteHistory(Transaction tx, String serviceId) {
    Records.delete(tx, Table.RESOURCE, serviceId);
  }

  /** If the request names or implies a version to roll back to, returns the request with that version's spec. */
  static UpdateServiceRequest resolve(UpdateServiceRequest request, StoreView view) {
    if (request.getRollbackTo() == 0) {
      return request.getRollback() != UpdateServiceRequest.Rollback.PREVIOUS ? request
          : RepeatedDeploy.rollbackTarget(Services.find(view, request.getServiceId()), view)
              .map(number -> resolve(request.toBuilder().clearRollback().setRollbackTo(number).build(), view)).orElse(request);
    }
    if (request.getRollback() != UpdateServiceRequest.Rollback.NONE) {
      throw Refusal.invalidArgument("a rollback goes either to the previous spec or to a version, not to both");
    }
    Service service = Services.find(view, request.getServiceId());
    List<ServiceVersion> versions = ServiceHistory.of(service, view.get(Table.RESOURCE, service.getId()));
    ServiceVersion present = versions.getLast();
    if (present.getNumber() == request.getRollbackTo()) {
      throw Refusal.failedPrecondition(
          "service " + ObjectNames.of(service) + " is already at version " + present.getNumber() + "");
    }
    ServiceSpec wanted = versions.stream().filter(version -> version.getNumber() == request.getRollbackTo()).findFirst()
        .map(ServiceVersion::getSpec).orElseThrow(() -> Refusal.failedPrecondition("service " + ObjectNames.of(service)
            + " has no version " + Long.toUnsignedString(request.getRollbackTo()) + ": available versions are "
            + numbers(versions)));
    ServiceSpec.Builder back = ServiceHistory.rollbackSpec(service.getSpec(), wanted).toBuilder();
    if (back.getTask().hasContainer()) {
      renew(back.getTaskBuilder().getContainerBuilder(), service, view);
    }
    return request.toBuilder().setSpec(back).build();
  }

  /** The last good version may be much older than the others. */
  private static String numbers(List<ServiceVersion> versions) {
    long first = versions.getFirst().getNumber();
    boolean hasGap = versions.size() > 1 && versions.get(1).getNumber() > first + 1;
    return first + (hasGap ? " and " + versions.get(1).getNumber() : "") + " to " + versions.getLast().getNumber();
  }

  /**
   * Configs and mounted files keep the data they had, unless that is gone. Other secrets are taken by their names, except those
   * that the service still refers to.
   */
  public static void renew(ContainerSpec.Builder container, Service service, StoreView view) {
    List<String> held = Index.SERVICE_BY_DEPENDENCY.keys().apply(service);
    for (SecretReference.Builder secret : container.getSecretsBuilderList()) {
      if (view.get(Table.SECRET, secret.getSecretId())
          .filter(old -> held.contains(old.getId()) || ServiceHistory.isRestoredByRollback(old)).isEmpty()) {
        view.byName(Table.SECRET, secret.getSecretName()).forEach(now -> secret.setSecretId(now.getId()));
      }
    }
    for (ConfigReference.Builder config : container.getConfigsBuilderList()) {
      String former = config.getConfigId();
      if (view.get(Table.CONFIG, former).isEmpty()) {
        view.byName(Table.CONFIG, config.getConfigName()).forEach(now -> config.setConfigId(now.getId()));
        if (container.getPrivileges().getCredentialSpec().getConfig().equals(former)) {
          container.getPrivilegesBuilder().getCredentialSpecBuilder().setConfig(config.getConfigId());
        }
      }
    }
  }
}
