package io.swarmd.controlapi.extension;

import io.grpc.Status;
import io.swarmd.api.CreateResourceRequest;
import io.swarmd.api.CreateResourceResponse;
import io.swarmd.api.GetResourceRequest;
import io.swarmd.api.GetResourceResponse;
import io.swarmd.api.ListResourcesRequest;
import io.swarmd.api.ListResourcesResponse;
import io.swarmd.api.RemoveResourceRequest;
import io.swarmd.api.RemoveResourceResponse;
import io.swarmd.api.Resource;
import io.swarmd.api.UpdateResourceRequest;
import io.swarmd.api.UpdateResourceResponse;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.listing.Labels;
import io.swarmd.controlapi.listing.Union;
import io.swarmd.controlapi.named.NamedObjects;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Policy;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.store.Index;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.Collection;
import java.util.Locale;
import java.util.function.Function;

/**
 * The calls for resources: objects of a kind that an extension defines, with an opaque payload. Each checks its request and
 * returns the rule to run.
 */
public final class Resources {

  private final Environment environment;

  public Resources(Environment environment) {
    this.environment = environment;
  }

  public Function<StoreView, GetResourceResponse> get(GetResourceRequest request) {
    checkId(request.getResourceId());
    return view -> GetResourceResponse.newBuilder()
        .setResource(NamedObjects.find(view, Table.RESOURCE, request.getResourceId())).build();
  }

  /** The kind can be the only filter, or narrow the results of the others. */
  public Function<StoreView, ListResourcesResponse> list(ListResourcesRequest request) {
    ListResourcesRequest.Filters filters = request.getFilters();
    return view -> ListResourcesResponse.newBuilder().addAllResources(candidates(view, filters).stream()
        .filter(resource -> filters.getKind().isEmpty() || resource.getKind().equals(filters.getKind()))
        .filter(resource -> Labels.match(filters.getLabelsMap(), resource.getAnnotations().getLabelsMap()))
        .toList()).build();
  }

  private static Collection<Resource> candidates(StoreView view, ListResourcesRequest.Filters filters) {
    boolean kindAlone = !filters.getKind().isEmpty() && filters.getNamesCount() == 0
        && filters.getNamePrefixesCount() == 0 && filters.getIdPrefixesCount() == 0;
    return kindAlone ? view.find(Index.RESOURCE_BY_KIND, Index.kindKey(filters.getKind()))
        : Union.of(view, Table.RESOURCE,
            filters.getNamesList(), filters.getNamePrefixesList(), filters.getIdPrefixesList());
  }

  public Function<Transaction, CreateResourceResponse> create(CreateResourceRequest request) {
    if (request.getAnnotations().getName().isEmpty()) {
      throw Refusal.invalidArgument("Resource must have a name");
    }
    if (request.getKind().isEmpty()) {
      throw Refusal.invalidArgument("Resource must belong to an Extension");
    }
    refuseReserved(request.getAnnotations().getName());
    refuseReserved(request.getKind());
    Resource.Builder resource = Resource.newBuilder().setId(ObjectId.next(environment.random()))
        .setAnnotations(request.getAnnotations()).setKind(request.getKind());
    if (request.hasPayload()) {
      resource.setPayload(request.getPayload());
    }
    return tx -> CreateResourceResponse.newBuilder().setResource(store(tx, resource.build())).build();
  }

  private static Resource store(Transaction tx, Resource resource) {
    try {
      return tx.create(Table.RESOURCE, resource);
    } catch (StoreException refused) {
      throw switch (refused.reason()) {
        case KIND_UNREGISTERED -> Refusal.invalidArgument("Kind " + resource.getKind() + " is not registered");
        case NAME_CONFLICT -> Refusal.alreadyExists(
            "A resource with name " + resource.getAnnotations().getName() + " already exists");
        default -> refused;
      };
    }
  }

  /** Updates the annotations or payload that the request contains, and keeps the rest. */
  public Function<Transaction, UpdateResourceResponse> update(UpdateResourceRequest request) {
    if (request.getResourceId().isEmpty() || !request.hasResourceVersion()) {
      throw Refusal.invalidArgument("must include ID and version");
    }
    return tx -> {
      Resource stored = NamedObjects.find(tx, Table.RESOURCE, request.getResourceId());
      Resource.Builder changed = stored.toBuilder();
      if (request.hasAnnotations()) {
        if (!request.getAnnotations().getName().equals(changed.getAnnotations().getName())) {
          throw Refusal.invalidArgument("cannot change resource name");
        }
        changed.setAnnotations(request.getAnnotations());
      }
      if (request.hasPayload()) {
        changed.setPayload(request.getPayload());
      }
      refuseInternal(stored);
      changed.getMetaBuilder().setVersion(request.getResourceVersion());
      return UpdateResourceResponse.newBuilder().setResource(replace(tx, changed.build())).build();
    };
  }

  private static Resource replace(Transaction tx, Resource resource) {
    try {
      return tx.update(Table.RESOURCE, resource);
    } catch (StoreException refused) {
      throw refused.reason() == StoreException.Reason.OUT_OF_SEQUENCE
          ? Refusal.of(Status.INVALID_ARGUMENT, ReasonCode.OUT_OF_SEQUENCE, refused.getMessage()) : refused;
    }
  }

  public Function<Transaction, RemoveResourceResponse> remove(RemoveResourceRequest request) {
    checkId(request.getResourceId());
    return tx -> {
      refuseInternal(NamedObjects.find(tx, Table.RESOURCE, request.getResourceId()));
      tx.delete(Table.RESOURCE, request.getResourceId());
      return RemoveResourceResponse.getDefaultInstance();
    };
  }

  /** An unreadable record can be repaired or removed, except the policy: without it everybody is an admin. */
  private static void refuseInternal(Resource stored) {
    if (stored.getId().equals(Policy.ID) || !InternalRecord.isUnreadable(stored)) {
      Refusal.ifInternal(stored.getAnnotations().getName(), InternalRecord.of(stored));
    }
  }

  static void refuseReserved(String name) {
    Refusal.ifInternal(name.toLowerCase(Locale.ROOT), InternalRecord.reserving(name));
  }

  private static void checkId(String id) {
    if (id.isEmpty()) {
      throw Refusal.invalidArgument("resource ID must be present");
    }
  }
}
