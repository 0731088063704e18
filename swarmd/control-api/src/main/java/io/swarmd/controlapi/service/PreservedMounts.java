package io.swarmd.controlapi.service;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.plan.GeneratedMounts;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;

/** Applies {@link GeneratedMounts} to every create and update, before any rule that compares mounts. Pure. */
final class PreservedMounts {

  private PreservedMounts() {}

  static Service in(Service created, StoreView view) {
    ServiceSpec spec = created.getSpec();
    return created.toBuilder().setSpec(new GeneratedMounts(spec, Optional.empty(), homes(spec, view)).preserved()).build();
  }

  /** The request's version makes the write fail if the stored spec changes meanwhile. A rollback restores its spec as it was. */
  static UpdateServiceRequest in(UpdateServiceRequest request, StoreView view) {
    Optional<ServiceSpec> stored = view.get(Table.SERVICE, request.getServiceId()).map(Service::getSpec);
    if (stored.isEmpty() || isRollback(request)) {
      return request;
    }
    GeneratedMounts mounts = new GeneratedMounts(request.getSpec(), stored, homes(request.getSpec(), view));
    boolean isEdited = request.hasKeepGeneratedMounts() && !request.getKeepGeneratedMounts().getValue();
    ServiceSpec spec = isEdited ? mounts.edited() : mounts.preserved();
    boolean isFromFile = request.getKeepGeneratedMounts().getValue();
    return request.toBuilder().setSpec(isFromFile ? KeptRestrictions.in(spec, stored.get()) : spec).build();
  }

  static boolean isRollback(UpdateServiceRequest request) {
    return request.getRollback() == UpdateServiceRequest.Rollback.PREVIOUS || request.getRollbackTo() != 0;
  }

  /** The volumes with a home whose names begin like the generated ones of this service. */
  static List<String> homes(ServiceSpec spec, StoreView view) {
    return view.byIdPrefix(Table.RESOURCE, Home.KIND + "." + spec.getAnnotations().getName() + ".").stream()
        .flatMap(resource -> Home.of(resource).stream()).map(Home::name).filter(name -> Replica.in(name).isEmpty()).toList();
  }
}
