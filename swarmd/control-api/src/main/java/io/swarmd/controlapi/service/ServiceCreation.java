package io.swarmd.controlapi.service;

import io.swarmd.api.Annotations;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Version;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.data.DataRules;
import io.swarmd.controlapi.network.Ingress;
import io.swarmd.controlapi.route.RouteUse;
import io.swarmd.loop.Environment;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.scaling.RequestedReplicas;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.update.RolloutTransitions;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.image.ImageLookup;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Creates services (control sheet, 7.2). Rules that need all services or networks run on a snapshot. */
public final class ServiceCreation {

  private final Environment environment;

  public ServiceCreation(Environment environment) {
    this.environment = environment;
  }

  /** Asks nobody about the image. */
  public Function<StoreView, Function<Transaction, CreateServiceResponse>> create(CreateServiceRequest request) {
    return create(request, ImageLookup.NONE).andThen(CompletableFuture::join);
  }

  public Function<StoreView, CompletableFuture<Function<Transaction, CreateServiceResponse>>> create(
      CreateServiceRequest request, ImageLookup images) {
    ServiceSpec spec = withLabelMaps(request.getSpec());
    SpecRules.check(request.hasSpec(), spec);
    SpecRules.checkNewConstraints(spec, ServiceSpec.getDefaultInstance());
    Service.Builder asked = Service.newBuilder().setId(ObjectId.next(environment.random())).setSpec(RolloutTransitions.stored(spec))
        .setSpecVersion(Version.getDefaultInstance()).setWaitsForOthers(!StartOrder.of(spec.getAnnotations()).isEmpty());
    if (ServiceMode.of(spec).job()) {
      asked.setJobStatus(JobIterations.first(environment.now()));
      if (Schedule.isSet(spec.getAnnotations())) {
        asked.getJobStatusBuilder().clearLastExecution();
      }
    }
    return snapshot -> {
      RequestedReplicas count = RequestedReplicas.first(spec, request.getCountSource());
      Service service = PreservedMounts.in(count.applyTo(EffectiveService.withRuns(asked)).build(), snapshot);
      SpecRules.checkNewNameservers(spec, Services.parentOfOneOff(spec, snapshot).orElse(ServiceSpec.getDefaultInstance()));
      NetworkUse.checkNotIngress(snapshot, spec);
      NetworkUse.checkCount(spec, ServiceSpec.getDefaultInstance());
      PortUse.check(snapshot, spec, service.getId());
      if (Ingress.neededBy(spec.getEndpoint())) {
        NetworkUse.checkIngressThere(Ingress.find(snapshot).isPresent(), spec);
      }
      PlacementAdvice.log(snapshot, spec);
      CompletableFuture<ImageLookup.Resolution> lookup = new TagResolution(images).ofNew(spec, snapshot);
      boolean waited = !lookup.isDone();
      return lookup.thenApply(resolution -> tx -> {
        if (waited) {
          PortUse.check(tx, spec, service.getId());
        }
        ServiceSpec resolved = References.withVariables(tx, service.getSpec(), Annotations.getDefaultInstance());
        References.checkExist(tx, resolved.getTask().getContainer());
        SpecRules.checkStartOrder(tx, spec);
        AddressUse.check(tx, spec, service.getId());
        Service stored = RouteUse.checkService(tx, ServiceSpec.getDefaultInstance(),
            store(tx, service.toBuilder().setSpec(ResolvedImages.with(resolved, resolution.image())).build()));
        return CreateServiceResponse.newBuilder().setService(ResolvedImages.forClients(stored)).setCountWarning(count.warning())
            .setAdvice(DataRules.check(tx, ServiceSpec.getDefaultInstance(), stored).toBuilder()
                .addAllWarnings(resolution.warning().stream().toList())).build();
      });
    };
  }

  /** A parsed message without labels allocates an empty map for each lookup, of which the loops make many. */
  private static ServiceSpec withLabelMaps(ServiceSpec parsed) {
    ServiceSpec.Builder spec = parsed.toBuilder();
    if (parsed.hasAnnotations()) {
      spec.getAnnotationsBuilder().putAllLabels(Map.of());
    }
    if (parsed.getTask().hasContainer()) {
      spec.getTaskBuilder().getContainerBuilder().putAllLabels(Map.of());
    }
    return spec.build();
  }

  private static Service store(Transaction tx, Service service) {
    try {
      return tx.create(Table.SERVICE, DataRules.heldForHandover(tx, service));
    } catch (StoreException refused) {
      if (refused.reason() == StoreException.Reason.NAME_CONFLICT) {
        throw Refusal.alreadyExists("name conflicts with an existing object: service "
            + service.getSpec().getAnnotations().getName() + " already exists");
      }
      throw refused;
    }
  }
}
