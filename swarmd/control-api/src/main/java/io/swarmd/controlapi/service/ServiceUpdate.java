package io.swarmd.controlapi.service;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.Version;
import io.swarmd.api.v1.CountSource;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.ObjectNames;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.data.DataRules;
import io.swarmd.controlapi.network.Ingress;
import io.swarmd.controlapi.route.RouteUse;
import io.swarmd.loop.Environment;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.image.RegistryLogin;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.port.HostAddresses;
import io.swarmd.model.reason.UpdateReason;
import io.swarmd.model.scaling.RequestedReplicas;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.RolloutTransitions;
import io.swarmd.model.update.SpecChange;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.route.RouteHandover;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Updates a service, or rolls it back to its previous spec (control sheet, 7.3). */
public final class ServiceUpdate {

  private final Environment environment;
  private final Optional<ServiceSpec> rollbackTarget;

  public ServiceUpdate(Environment environment) {
    this(environment, Optional.empty());
  }

  private ServiceUpdate(Environment environment, Optional<ServiceSpec> rollbackTarget) {
    this.environment = environment;
    this.rollbackTarget = rollbackTarget;
  }

  /** Rolls back to the request's spec, by the rules for a rollback to the previous one. The spec keeps its resolved image. */
  public Function<StoreView, CompletableFuture<Function<Transaction, UpdateServiceResponse>>> rollBackTo(
      UpdateServiceRequest target) {
    return new ServiceUpdate(environment, Optional.of(target.getSpec())).update(target.toBuilder()
        .setSpec(ResolvedImages.without(target.getSpec())).setRollback(UpdateServiceRequest.Rollback.PREVIOUS).build(),
        ImageLookup.NONE);
  }

  /** The service with the target as its previous spec. A rollout stays if its old tasks already run the target. */
  private Service withTarget(Service stored) {
    return rollbackTarget.filter(target -> !SlotVersions.differ(stored)
            || !ServiceHistory.versionedPart(target).equals(ServiceHistory.versionedPart(stored.getPreviousSpec())))
        .map(target -> RolloutTransitions.ended(stored.toBuilder()).setPreviousSpec(target)
            .setPreviousSpecVersion(stored.getMeta().getVersion()).build()).orElse(stored);
  }

  /** Asks nobody about the image. */
  public Function<StoreView, Function<Transaction, UpdateServiceResponse>> update(UpdateServiceRequest given) {
    return update(given, ImageLookup.NONE).andThen(CompletableFuture::join);
  }

  /** For a rollback the request's spec must be valid as well, although it is not used. */
  public Function<StoreView, CompletableFuture<Function<Transaction, UpdateServiceResponse>>> update(
      UpdateServiceRequest given, ImageLookup images) {
    Refusal.unlessGiven(given.getServiceId());
    Refusal.unlessGiven(given.hasServiceVersion());
    SpecRules.check(given.hasSpec(), given.getSpec());
    return snapshot -> {
      UpdateServiceRequest request =
          rollbackTarget.isPresent() ? given : PreservedMounts.in(Versions.resolve(given, snapshot), snapshot);
      ServiceSpec spec = request.getSpec();
      NetworkUse.checkNotIngress(snapshot, spec);
      Service seen = Services.find(snapshot, request.getServiceId());
      SpecRules.checkNewConstraints(spec, seen.getSpec());
      if (request.getRollbackTo() == 0 && !goesBack(seen, request)) {
        SpecRules.checkNewNameservers(spec, seen.getSpec());
        NetworkUse.checkCount(spec, seen.getSpec());
      }
      checkChangedPorts(snapshot, spec, seen);
      boolean ingressThere = Ingress.find(snapshot).isPresent();
      PlacementAdvice.log(snapshot, spec);
      CompletableFuture<TagResolution.Decision> image =
          new TagResolution(images).ofUpdate(request, seen, asked(snapshot, withTarget(seen), request), snapshot);
      boolean waited = !image.isDone();
      return image.thenApply(decision -> tx -> {
        if (!waited) {
          return write(tx, request, decision, ingressThere);
        }
        checkChangedPorts(tx, spec, seen);
        return write(tx, afterWait(tx, request, seen), decision, ingressThere);
      });
    };
  }

  private static void checkChangedPorts(StoreView view, ServiceSpec spec, Service stored) {
    if (!spec.getEndpoint().equals(stored.getSpec().getEndpoint())
        || !HostAddresses.hasSameLabel(spec.getAnnotations(), stored.getSpec().getAnnotations())) {
      PortUse.check(view, spec, stored.getId());
    }
  }

  private static boolean goesBack(Service stored, UpdateServiceRequest request) {
    return request.getRollback() == UpdateServiceRequest.Rollback.PREVIOUS && stored.hasPreviousSpec();
  }

  private static ServiceSpec asked(StoreView view, Service stored, UpdateServiceRequest request) {
    return goesBack(stored, request) ? SpecChange.rollbackSpec(stored) : References.withVariables(
        view, RegistryLogin.withoutForeign(request.getSpec(), stored), stored.getSpec().getAnnotations());
  }

  /** A request that was up to date when it arrived does not fail because managers wrote a status while nodes were asked. */
  private static UpdateServiceRequest afterWait(Transaction tx, UpdateServiceRequest request, Service seen) {
    Service stored = Services.find(tx, seen.getId());
    boolean isCurrent = request.getServiceVersion().equals(seen.getMeta().getVersion())
        && stored.getSpecVersion().equals(seen.getSpecVersion()) && stored.getSpec().equals(seen.getSpec())
        && stored.getPreviousSpecVersion().equals(seen.getPreviousSpecVersion());
    return isCurrent ? request.toBuilder().setServiceVersion(stored.getMeta().getVersion()).build() : request;
  }

  private UpdateServiceResponse write(Transaction tx, UpdateServiceRequest request, TagResolution.Decision image,
      boolean ingressThere) {
    Service stored = Services.find(tx, request.getServiceId());
    Service origin = withTarget(stored);
    boolean back = goesBack(origin, request);
    ServiceSpec asked = image.applyTo(asked(tx, origin, request), stored.getSpec());
    RequestedReplicas count =
        RequestedReplicas.of(stored, asked, back ? CountSource.COUNT_BY_HAND : request.getCountSource(), environment.now());
    UpdateServiceRequest counted = request.toBuilder().setSpec(back ? request.getSpec() : count.spec())
        .setServiceVersion(seenVersion(stored, request.getServiceVersion())).build();
    Service changed = DataRules.heldForHandover(tx, count.applyTo(changed(tx, origin, counted).toBuilder()).build());
    NetworkUse.checkIngressThere(ingressThere, changed.getSpec());
    if (request.getSkipUnchanged() && withoutVersions(changed).equals(withoutVersions(stored))) {
      return response(tx, stored, stored, count, image).setSkippedAt(WireTime.timestamp(environment.now())).build();
    }
    Versions.keep(tx, stored, changed, environment.now());
    List<String> handoverWarnings = RouteHandover.release(Calls.unfiltered(tx), stored, changed.getSpec(), environment.now());
    Service written = RouteUse.checkService(tx, stored.getSpec(), tx.update(Table.SERVICE, changed));
    image.missing().flatMap(missing -> BlockedUpdate.of(stored, written, missing, environment.now())).ifPresent(blocked -> {
      Versions.keep(tx, written, blocked, environment.now());
      tx.update(Table.SERVICE, blocked);
    });
    UpdateServiceResponse.Builder response = response(tx, stored, written, count, image);
    response.getAdviceBuilder().addAllWarnings(handoverWarnings);
    return response.build();
  }

  private static Service withoutVersions(Service service) {
    return service.toBuilder().clearMeta().clearSpecVersion().clearPreviousSpecVersion().build();
  }

  private static UpdateServiceResponse.Builder response(Transaction tx, Service stored, Service written,
      RequestedReplicas count, TagResolution.Decision image) {
    return UpdateServiceResponse.newBuilder().setService(ResolvedImages.forClients(written)).setCountWarning(count.warning())
        .setAdvice(DataRules.check(tx, stored.getSpec(), written).toBuilder().addAllWarnings(image.warnings(stored.getSpec())));
  }

  /**
   * Each run of a schedule writes its service. That is no change by somebody, so any version counts as the present one if it is
   * later than the last change of the spec.
   */
  private static Version seenVersion(Service stored, Version seen) {
    long lastChange = Math.max(stored.getSpecVersion().getIndex(), stored.getPreviousSpecVersion().getIndex());
    Version present = stored.getMeta().getVersion();
    return EffectiveService.isScheduled(stored) && seen.getIndex() > lastChange && seen.getIndex() < present.getIndex()
        ? present : seen;
  }

  private Service changed(Transaction tx, Service stored, UpdateServiceRequest request) {
    ServiceSpec spec = request.getSpec();
    NetworkUse.checkMigrated(stored, spec);
    References.checkExist(tx, spec.getTask().getContainer());
    SpecRules.checkStartOrder(tx, spec);
    AddressUse.check(tx, spec, stored.getId());
    if (spec.getModeCase() != stored.getSpec().getModeCase()) {
      throw Refusal.unimplemented("service mode change is not allowed");
    }
    if (!spec.getAnnotations().getName().equals(stored.getSpec().getAnnotations().getName())) {
      throw Refusal.unimplemented("renaming services is not supported");
    }
    Service.Builder changed = request.getRollback() == UpdateServiceRequest.Rollback.PREVIOUS
        ? RolloutTransitions.rolledBack(stored, rolledBack(stored))
        : SpecChange.requested(stored, spec, request.getServiceVersion());
    if (isRepeated(stored, changed) && Versions.isUnproven(tx, stored, environment.now())) {
      // A retried deploy must not make the failed version its own rollback target.
      changed.setPreviousSpec(stored.getPreviousSpec()).setPreviousSpecVersion(stored.getPreviousSpecVersion());
    }
    EffectiveService.withRuns(changed);
    if (ServiceMode.of(stored).job() && !EffectiveService.isScheduled(changed.build())) {
      // A job starts a new iteration. It has no update status, as nothing would ever complete it.
      changed.clearUpdateStatus().setJobStatus(JobIterations.next(stored.getJobStatus(), environment.now()))
          .setWaitsForOthers(!StartOrder.of(changed.getSpec().getAnnotations()).isEmpty());
    }
    if (request.getRollbackTo() != 0 && !ServiceMode.of(stored).job() && !changed.getRollout().hasTrial()) {
      changed.setUpdateStatus(rollback("manually requested rollback to version " + request.getRollbackTo()));
    }
    if (request.getRollbackTo() != 0 || goesBack(stored, request)) {
      // A failed dependency is often the reason for the rollback. The wait for a volume's handover is decided afterwards.
      changed.setWaitsForOthers(false);
    }
    changed.getMetaBuilder().setVersion(request.getServiceVersion());
    return changed.build();
  }

  private static boolean isRepeated(Service stored, Service.Builder changed) {
    return stored.hasPreviousSpec() && changed.getSpec().equals(stored.getSpec())
        && changed.getPreviousSpec().equals(stored.getSpec());
  }

  /** Swaps the current and the previous spec, so that a second rollback reverts the first. */
  private Service.Builder rolledBack(Service stored) {
    if (!stored.hasPreviousSpec()) {
      throw Refusal.failedPrecondition("service " + ObjectNames.of(stored) + " does not have a previous spec");
    }
    return stored.toBuilder()
        .setSpec(SpecChange.rollbackSpec(stored))
        // The runs of a schedule have their own version. So this one shows when the spec changed.
        .setSpecVersion(EffectiveService.isScheduled(stored) ? stored.getMeta().getVersion() : stored.getPreviousSpecVersion())
        .setPreviousSpec(stored.getSpec())
        .setPreviousSpecVersion(stored.getSpecVersion())
        .setUpdateStatus(rollback("manually requested rollback"));
  }

  private UpdateStatus.Builder rollback(String message) {
    return UpdateReason.ROLLBACK_REQUESTED.writeTo(UpdateStatus.newBuilder(), message)
        .setState(UpdateStatus.UpdateState.ROLLBACK_STARTED).setStartedAt(WireTime.timestamp(environment.now()));
  }
}
