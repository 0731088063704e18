package io.swarmd.controlapi.extension;

import io.swarmd.api.CreateExtensionRequest;
import io.swarmd.api.CreateExtensionResponse;
import io.swarmd.api.Extension;
import io.swarmd.api.GetExtensionRequest;
import io.swarmd.api.GetExtensionResponse;
import io.swarmd.api.RemoveExtensionRequest;
import io.swarmd.api.RemoveExtensionResponse;
import io.swarmd.api.Resource;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.named.NamedObjects;
import io.swarmd.loop.Environment;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.id.ObjectId;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The calls for extensions: kinds of objects that users define once by name. Each checks its request and returns the rule to run.
 */
public final class Extensions {

  /** Limit of resources that the error message for an extension in use names. */
  private static final int MAX_NAMED = 10;

  private final Environment environment;

  public Extensions(Environment environment) {
    this.environment = environment;
  }

  public Function<StoreView, GetExtensionResponse> get(GetExtensionRequest request) {
    NamedObjects.checkId(Table.EXTENSION, request.getExtensionId());
    return view -> GetExtensionResponse.newBuilder()
        .setExtension(NamedObjects.find(view, Table.EXTENSION, request.getExtensionId())).build();
  }

  public Function<Transaction, CreateExtensionResponse> create(CreateExtensionRequest request) {
    if (request.getAnnotations().getName().isEmpty()) {
      throw Refusal.invalidArgument("extension name must be provided");
    }
    Resources.refuseReserved(request.getAnnotations().getName());
    Extension extension = Extension.newBuilder().setId(ObjectId.next(environment.random()))
        .setAnnotations(request.getAnnotations()).setDescription(request.getDescription()).build();
    return tx -> CreateExtensionResponse.newBuilder()
        .setExtension(NamedObjects.store(tx, Table.EXTENSION, extension)).build();
  }

  public Function<Transaction, RemoveExtensionResponse> remove(RemoveExtensionRequest request) {
    NamedObjects.checkId(Table.EXTENSION, request.getExtensionId());
    Refusal.ifInternal(request.getExtensionId(), InternalRecord.withKey(request.getExtensionId()));
    return tx -> {
      NamedObjects.remove(tx, Table.EXTENSION, request.getExtensionId(), Table.RESOURCE,
          extension -> resources(tx, extension).limit(MAX_NAMED));
      return RemoveExtensionResponse.getDefaultInstance();
    };
  }

  private static Stream<Resource> resources(StoreView view, Extension extension) {
    return view.find(Index.RESOURCE_BY_KIND, Index.kindKey(extension.getAnnotations().getName())).stream();
  }
}
